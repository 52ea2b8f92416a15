package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ports.FreePorts;
import io.raftlite.typed.TypedMachine;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
        var unused = RaftNode.check(config().build(), sum);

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

    @Test
    void a_used_machine_can_begin_another_log() throws Exception {
        add(config().inMemory(), sum, 100);

        assertThat(add(config().inMemory(), sum, 1)).isEqualTo(101);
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
    void a_new_member_halts_before_it_applies_the_same_log_to_a_used_machine() throws Exception {
        add(config(), sum, 100);
        try (RaftNode leader = RaftNode.start(config().build(), new Sum());
                RaftNode other = RaftNode.start(
                        NodeConfig.joining("B", address(), address).inMemory().build(), sum)) {
            assertThatThrownBy(() -> other.ready().join()).hasStackTraceContaining("Sum still has the state");

            assertThat(sum.total).isEqualTo(100);
            assertThat(leader.isStopping()).isFalse();
        }
    }
}
