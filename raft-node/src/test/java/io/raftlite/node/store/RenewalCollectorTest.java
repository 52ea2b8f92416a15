package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RenewalCollectorTest {
    private final List<ByteBuffer> log = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final KeyValueMachine store = new KeyValueMachine();

    private RenewalCollector beside(long leases) {
        store.apply(1, LeaseCommand.open(1, 10_000));
        return new RenewalCollector(
                command -> {
                    log.add(command.duplicate());
                    return CompletableFuture.completedFuture(
                            new Applied(store.apply(log.size() + 1, command), log.size() + 1, 1, false));
                },
                () -> leases,
                (pause, task) -> timers.add(task));
    }

    @Test
    void the_renewal_of_a_lone_client_does_not_wait() {
        assertThat(beside(1).renew(List.of(1L))).isCompleted();
    }

    @Test
    void the_renewals_of_many_clients_share_an_entry_as_long_as_they_fit() {
        RenewalCollector collector = beside(1_000);
        List<Long> many = Collections.nCopies(RenewalCollector.MAX_PER_ENTRY, 1L);
        List<CompletableFuture<Applied>> expired =
                Stream.of(List.of(1L), List.of(2L), many).map(collector::renew).toList();

        timers.forEach(Runnable::run);

        assertThat(log).containsExactly(LeaseCommand.renew(List.of(1L, 2L)), LeaseCommand.renew(many));
        assertThat(expired)
                .map(result -> LeaseCommand.expired(result.join().result()))
                .containsExactly(List.of(2L), List.of(2L), List.of());
        assertThat(collector.renew(List.of(1L))).isNotDone();
    }

    @Test
    void the_largest_renewal_consists_of_commands_that_a_busy_leader_admits() {
        List<Long> leases = new ArrayList<>(Collections.nCopies(LeaseCommand.MAX_RENEWED, 1L));
        leases.set(999, 2L);
        leases.set(1_000, 3L);
        leases.set(leases.size() - 1, 4L);

        CompletableFuture<Applied> result = beside(1_000).renew(leases);
        timers.forEach(Runnable::run);

        assertThat(log).allMatch(command -> command.remaining() < 8 << 10);
        assertThat(LeaseCommand.expired(result.join().result())).containsExactly(2L, 3L, 4L);
        assertThat(result.join().index()).isEqualTo(log.size() + 1);
    }

    @Test
    void a_renewal_joins_an_entry_with_all_its_leases() {
        RenewalCollector collector = beside(1_000);
        var _ = Stream.of(List.of(1L, 2L), List.of(3L, 4L))
                .map(collector::renew)
                .toList();

        timers.forEach(Runnable::run);

        assertThat(log).containsExactly(LeaseCommand.renew(List.of(1L, 2L, 3L, 4L)));
    }

    @Test
    void a_renewal_fails_if_its_entry_cannot_be_submitted() {
        RenewalCollector collector = new RenewalCollector(
                command -> {
                    throw new IllegalStateException();
                },
                () -> 1_000,
                (pause, task) -> task.run());

        assertThat(collector.renew(List.of(1L))).isCompletedExceptionally();
    }
}
