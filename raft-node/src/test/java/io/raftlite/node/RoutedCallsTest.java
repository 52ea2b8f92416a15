package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.RaftException;
import io.raftlite.ports.LocalNodes;
import io.raftlite.replica.Consistency;
import io.raftlite.typed.Codec;
import io.raftlite.typed.Indexed;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Typed calls to fixed groups on three nodes, while members start and stop. */
class RoutedCallsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Codec<Long> LONGS = Codec.of(Long.class);

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, Gated> machines = new ConcurrentHashMap<>();

    /** Applies a command only when its gate is open. */
    private static final class Gated extends TypedGroupTest.Counter {
        final CompletableFuture<Void> entered = new CompletableFuture<>();
        volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

        @Override
        protected Long apply(Long amount) {
            entered.complete(null);
            gate.join();
            return super.apply(amount);
        }
    }

    @BeforeEach
    void start() throws NodeException {
        nodes.reserve("A", "B", "C");
        for (String id : nodes.addresses().keySet()) {
            RaftGroups node = nodes.put(
                    id,
                    RaftGroups.start(NodeConfig.builder("routes", id, nodes.addresses())
                            .retryTimeout(LIMIT)
                            .inMemory()
                            .build()));
            machines.put(id, new Gated());
            node.group("sums", machines.get(id));
        }
        nodes.addresses().keySet().forEach(id -> assertThat(member(id).ready()).succeedsWithin(LIMIT));
    }

    @AfterEach
    void stop() {
        machines.values().forEach(machine -> machine.gate.complete(null));
        nodes.close();
    }

    private RaftNode member(String id) {
        return nodes.get(id).find("sums").orElseThrow();
    }

    @Test
    @Tag("long")
    void a_command_whose_local_member_stops_gets_its_result_from_another_node_and_is_applied_once() {
        String follower = member("A").status().isLeader() ? "B" : "A";
        machines.forEach(
                (id, machine) -> machine.gate = id.equals(follower) ? machine.gate : new CompletableFuture<>());
        TypedGroup<Long, Long> sums = nodes.get(follower).typed("sums", LONGS, LONGS);
        CompletableFuture<Long> numbered = sums.submit(5L);
        assertThat(machines.get(follower).entered).succeedsWithin(LIMIT);
        CompletableFuture<Long> keyed = sums.submit(2L, "once");

        member(follower).close();
        machines.values().forEach(machine -> machine.gate.complete(null));

        assertThat(numbered).succeedsWithin(LIMIT).isEqualTo(5L);
        assertThat(keyed).succeedsWithin(LIMIT).isEqualTo(7L);
        assertThat(sums.read(0L)).succeedsWithin(LIMIT).isEqualTo(7L);
    }

    @Test
    @Tag("long")
    void a_refusal_of_another_node_does_not_promise_that_the_local_member_did_nothing() throws NodeException {
        Gated machine = new Gated();
        machine.gate = new CompletableFuture<>();
        machines.put("solo", machine);
        RaftNode local = nodes.get("A").group("solo", Set.of("A"), machine);
        RaftNode namesake = nodes.get("B").group("solo", Set.of("B"), new Gated());
        assertThat(CompletableFuture.allOf(local.ready(), namesake.ready())).succeedsWithin(LIMIT);
        CompletableFuture<Long> applied =
                nodes.get("A").typed("solo", LONGS, LONGS).submit(5L);
        assertThat(machine.entered).succeedsWithin(LIMIT);

        local.close();

        assertThat(applied)
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(RaftException.OutcomeUnknown.class);
    }

    @Test
    void a_stale_read_waits_for_its_index() {
        Gated machine = machines.get("A");
        RaftNode member = member("A");
        long next = member.submitIndexed(machine, 4L).join().index() + 1;
        CompletableFuture<Indexed<Long>> read = member.readIndexed(machine, 0L, Consistency.STALE, next);

        member.submit(machine, 1L).join();

        assertThat(read.join().index()).isGreaterThanOrEqualTo(next);
    }

    @Test
    void a_call_finds_a_fixed_group_that_starts_later_at_another_node() throws NodeException {
        CompletableFuture<Long> early =
                nodes.get("A").typed("late", LONGS, LONGS).submit(3L);

        nodes.get("C").group("late", Set.of("C"), new Gated());

        assertThat(early).succeedsWithin(LIMIT).isEqualTo(3L);
    }

    @Test
    void a_wait_fails_at_its_timeout_also_at_another_node() throws NodeException {
        nodes.get("C").group("far", Set.of("C"), new Gated());

        assertThat(nodes.get("A").typed("far", LONGS, LONGS).awaitState(0L, sum -> sum > 0, Duration.ofMillis(50)))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        RaftException.Rejected.class,
                        unmet -> assertThat(unmet.isConditionUnmet()).isTrue());
    }

    @Test
    void a_member_without_a_quorum_serves_stale_typed_reads() {
        Gated machine = machines.get("A");
        RaftNode member = member("A");
        Indexed<Long> first = member.submitIndexed(machine, 4L, "once").join();
        assertThat(member("B").submit(machine, 4L, "once").join()).isEqualTo(4L);
        assertThat(member.readIndexed(machine, 0L, Consistency.STALE, first.index())
                        .join())
                .isEqualTo(first);

        member("B").close();
        member("C").close();
        await().atMost(LIMIT).until(() -> member.status().leader().isNone());

        assertThat(member.read(machine, 0L, Consistency.STALE))
                .succeedsWithin(LIMIT)
                .isEqualTo(4L);
        assertThat(member.read(() -> machine.query(0L), Consistency.STALE))
                .succeedsWithin(LIMIT)
                .isEqualTo(4L);
    }
}
