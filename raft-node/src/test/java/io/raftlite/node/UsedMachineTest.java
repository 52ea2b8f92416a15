package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlite.ports.FreePorts;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives one object of a typed machine to several members. */
class UsedMachineTest {
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);

    static final class Sum extends TypedMachine<Long, Long, Long> {
        private long total;

        @Override
        protected Long apply(Long amount) {
            total += amount;
            return total;
        }

        @Override
        protected Long state() {
            return total;
        }

        @Override
        protected void restore(Long state) {
            total = state;
        }
    }

    @TempDir
    Path directory;

    private final Sum sum = new Sum();
    private final URI address = address();

    private static URI address() {
        return URI.create("http://localhost:" + FreePorts.next());
    }

    private NodeConfig.Builder config() {
        return NodeConfig.builder("sums", "A", Map.of("A", address))
                .data(directory)
                .retryTimeout(RETRY_TIMEOUT);
    }

    private long add(NodeConfig.Builder config, Sum machine, long amount) throws NodeException {
        try (RaftNode node = RaftNode.start(config.build(), machine)) {
            return node.submit(machine, amount).join();
        }
    }

    @Test
    void a_restart_with_the_same_object_is_refused_and_one_with_a_new_object_has_the_data() throws Exception {
        add(config(), sum, 100);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> add(config(), sum, 1))
                .withMessageContainingAll("Sum still has the state", "give each start a new one");

        assertThat(add(config(), new Sum(), 1)).isEqualTo(101);
    }

    @Test
    void a_machine_that_a_check_has_replayed_is_refused() throws Exception {
        add(config(), new Sum(), 100);
        var _ = RaftNode.check(config().build(), sum);

        assertThatIllegalArgumentException().isThrownBy(() -> add(config(), sum, 1));
    }

    @Test
    void of_members_that_start_in_parallel_only_one_gets_the_machine() {
        CyclicBarrier together = new CyclicBarrier(3);
        List<CompletableFuture<Optional<RaftNode>>> starts = Stream.of("A", "B", "C")
                .map(id -> NodeConfig.builder("sums", id, Map.of(id, address()))
                        .inMemory()
                        .build())
                .map(config -> CompletableFuture.supplyAsync(
                        () -> tryStart(config, together), task -> new Thread(task).start()))
                .toList();

        List<RaftNode> started =
                starts.stream().flatMap(start -> start.join().stream()).toList();
        started.forEach(RaftNode::close);

        assertThat(started).hasSize(1);
    }

    private Optional<RaftNode> tryStart(NodeConfig config, CyclicBarrier together) {
        try {
            together.await();
            return Optional.of(RaftNode.start(config, sum));
        } catch (IllegalArgumentException refused) {
            return Optional.empty();
        } catch (NodeException | InterruptedException | BrokenBarrierException failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void a_machine_that_was_reset_can_be_used_again() throws Exception {
        sum.total = 7;
        for (int start = 1; start <= 3; start++) {
            assertThat(add(config(), sum, 100)).isEqualTo(7 + 100 * start);
            sum.total = 7;
        }
    }

    @Test
    void a_machine_that_a_snapshot_restores_can_be_used_again() throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), sum)) {
            node.submit(sum, 100L).join();
            node.takeSnapshot().join();
            node.submit(sum, 10L).join();
        }

        assertThat(add(config(), sum, 1)).isEqualTo(111);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 1_000})
    void a_used_machine_begins_no_other_log(long firstIndex) throws Exception {
        add(config().inMemory(), sum, 100);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> add(config().firstIndex(firstIndex), sum, 1))
                .withMessageContaining("Sum still has the state");
        assertThat(add(config().firstIndex(firstIndex), new Sum(), 1)).isEqualTo(1);
    }

    @Test
    void two_running_members_cannot_share_a_machine() throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), sum)) {
            NodeConfig other =
                    NodeConfig.joining("B", address(), address).inMemory().build();

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftNode.start(other, sum))
                    .withMessageContaining("already the state machine of the running member A");

            assertThat(node.submit(sum, 1L).join()).isEqualTo(1);
        }
    }

    @Test
    void a_used_machine_joins_no_cluster() throws Exception {
        add(config(), sum, 100);

        try (RaftNode leader = RaftNode.start(config().build(), new Sum())) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftNode.start(
                            NodeConfig.joining("B", address(), address)
                                    .inMemory()
                                    .build(),
                            sum))
                    .withMessageContaining("Sum still has the state");
            assertThat(leader.status().configuration().members()).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_group_that_is_created_again_never_has_the_data_of_the_first(boolean isTyped) throws Exception {
        StateMachine singleton = isTyped ? sum : new io.raftlite.node.Sum();
        ByteBuffer command = isTyped ? sum.commands().encode(100L) : io.raftlite.node.Sum.number(100);
        Semaphore calls = new Semaphore(0);
        RaftGroups.Builder groups = RaftGroups.builder(config().build()).kind("sum", name -> {
            calls.release();
            return singleton;
        });
        try (RaftGroups node = groups.start()) {
            assertThat(node.create("tenant", "sum", Set.of(), RETRY_TIMEOUT).join())
                    .isTrue();
            node.find("tenant").orElseThrow().submit(command).join();
            assertThat(node.deleteGroup("tenant", RETRY_TIMEOUT).join()).isTrue();
            calls.drainPermits();

            node.create("tenant", "sum", Set.of(), Duration.ZERO).join();

            // The second call shows that the first start has failed.
            assertThat(calls.tryAcquire(2, 1, TimeUnit.MINUTES)).isTrue();
            assertThat(node.find("tenant")).isEmpty();
        }
    }
}
