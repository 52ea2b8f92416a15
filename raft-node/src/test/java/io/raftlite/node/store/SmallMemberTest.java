package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The voter A holds more than the limit of D, which joins it. */
class SmallMemberTest {
    private static final long LARGE_BYTES = 1_000_000;
    private static final long SMALL_BYTES = 10_000;
    private static final NodeId D = NodeId.of("D");

    private final StoreMachine large = machine("A", LARGE_BYTES);
    private final StoreMachine small = machine("D", SMALL_BYTES);
    private RaftNode leader;
    private RaftNode joiner;

    private static StoreMachine machine(String name, long limitBytes) {
        return Machines.of(
                new StoreCapacity(name, () -> limitBytes, new AtomicLong()), new ChangeHistory(HistoryBudget.ofHeap()));
    }

    @BeforeEach
    void start() throws Exception {
        URI first = URI.create("http://localhost:" + FreePorts.next());
        leader = OneNode.startNode(
                NodeConfig.builder("raft", "A", Map.of("A", first)).inMemory().build(), large);
        submit("SET big=" + "x".repeat(50_000));
        URI second = URI.create("http://localhost:" + FreePorts.next());
        joiner = OneNode.startNode(
                NodeConfig.joining("D", second, first).inMemory().build(), small);
        joiner.ready().join();
    }

    @AfterEach
    void stop() {
        joiner.close();
        leader.close();
    }

    private void submit(String command) {
        leader.submit(StandardCharsets.UTF_8.encode(command)).join();
    }

    /** Lets the log grow, so that the leader keeps asking for the limits. */
    private void deleteUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            submit("DEL none");
            leader.await(status -> condition.getAsBoolean(), Duration.ofMillis(100))
                    .join();
        }
    }

    private boolean votes() {
        return leader.status().configuration().isVoter(D);
    }

    @Test
    void a_member_without_a_vote_does_not_lower_the_limit_even_after_it_has_died() {
        PeerStoreLimits others = new PeerStoreLimits(leader.served().peers());
        others.ask(leader.status(), 0);
        assertThat(others.limitBytes(leader.status().configuration())).isEqualTo(Long.MAX_VALUE);

        joiner.close();
        others.ask(leader.status(), 0);

        assertThat(others.limitBytes(leader.status().configuration())).isEqualTo(Long.MAX_VALUE);
        submit("SET more=1");
    }

    @Test
    @Tag("long")
    void a_small_member_votes_only_once_the_store_fits_and_sets_the_limit_from_then_on() {
        leader.change(ConfigurationChange.of(new ConfigurationChange.Promote(D)))
                .join();
        deleteUntil(() -> votes() || small.capacity().limitBytes() == LARGE_BYTES);
        assertThat(votes()).isFalse();
        assertThat(small.isTooSmall()).isTrue();
        assertThat(small.capacity().isFull()).isFalse();

        submit("DEL big");

        deleteUntil(() -> large.capacity().limitBytes() == SMALL_BYTES);
        assertThat(votes()).isTrue();
    }
}
