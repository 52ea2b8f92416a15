package io.raftlite.node.state;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.DurableSum;
import io.raftlite.node.Sum;
import io.raftlite.node.VersionedSum;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.DiskReservation;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableState;
import io.raftlite.version.UnknownVersionException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that stops waits only some seconds for its state machine. Then it interrupts it, and frees the data directory. */
class NodeDatabaseTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> isBusy = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    @TempDir
    Path data;

    private final class SlowSum extends DurableSum {
        SlowSum() {
            super(true);
        }

        /** Ignores interrupts, as native code does. */
        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            isBusy.complete(true);
            mayEnd.join();
            var _ = Thread.interrupted();
            return super.apply(index, command);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            isBusy.complete(true);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException stopping) {
                throw new InterruptedIOException();
            }
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    @AfterEach
    void endThreads() throws InterruptedException {
        threads.shutdown();
        assertThat(threads.awaitTermination(30, SECONDS)).isTrue();
    }

    private NodeDatabase open(DurableSum machine) throws IOException {
        return open(machine, data);
    }

    private NodeDatabase open(DurableSum machine, Path directory) throws IOException {
        NodeDatabase database = new NodeDatabase("A", machine, directory, threads, threads);
        database.directory().recover();
        database.state().open(1, 0, 10);
        return database;
    }

    private static long add(DurableState state, long index) {
        var _ = state.apply(index, 0, ByteBuffer.allocate(Long.BYTES).putLong(0, 1));
        return state.commitIndex();
    }

    private void stopDuring(NodeDatabase database, Callable<Long> work) throws Exception {
        database.applier().execute(new FutureTask<>(work));
        isBusy.get(30, SECONDS);
        database.close();
        database.applier().close(Duration.ZERO);
        mayEnd.complete(true);
        endThreads();
    }

    @Test
    void a_machine_that_outlasts_the_stop_is_closed_when_it_returns() throws Exception {
        NodeDatabase database = open(new SlowSum());

        stopDuring(database, () -> add(database.state(), 1));

        assertThat(closed.getCount()).isZero();
    }

    @Test
    void a_machine_that_outlasts_the_stop_commits_nothing_beside_the_next_node() throws Exception {
        NodeDatabase database = open(new SlowSum());

        stopDuring(database, () -> add(database.state(), 1));

        assertThat(open(new DurableSum(true)).state().commitIndex()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_received_state_that_is_ahead_of_a_rise_has_its_version(boolean hasFiles, @TempDir Path peer)
            throws Exception {
        NodeDatabase leader = open(new VersionedSum(hasFiles, 2));
        add(leader.state(), 1);
        leader.state().migrate(new ApplyContext(2, 0, 2));
        NodeDatabase older = open(new VersionedSum(hasFiles, 1), peer);
        Path copy = older.directory().temporary();
        try (DiskReservation space = DiskBudget.UNLIMITED.open(DiskBudget.Work.BACKUP, copy)) {
            leader.exportTo(copy, 1, space);
        }
        older.directory().keep(copy, 1);
        assertThatThrownBy(() -> older.state().resume(1)).isInstanceOf(UnknownVersionException.class);
        VersionedSum sum = new VersionedSum(hasFiles, 2);
        DurableState upgraded = open(sum, peer).state();

        upgraded.resume(1);
        upgraded.migrate(new ApplyContext(2, 0, 2));

        assertThat(sum.query(Sum.number(0))).isEqualTo(Sum.number(12));
        assertThat(upgraded.stateVersion()).isEqualTo(2);
        assertThat(sum.restored).isEqualTo(hasFiles ? List.of() : List.of(2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_backup_fails_if_the_version_rises_after_its_header(boolean hasFiles) throws Exception {
        NodeDatabase database = open(new VersionedSum(hasFiles, 2));

        database.state().migrate(new ApplyContext(1, 0, 2));

        assertThatThrownBy(() -> database.backUpTo(OutputStream.nullOutputStream(), DiskBudget.UNLIMITED, 1))
                .hasMessageContaining("has risen");
    }

    @Test
    void a_backup_whose_migration_fails_leaves_the_old_database() throws Exception {
        DurableState state = open(new VersionedSum(true, 2)).state();
        state.migrate(new ApplyContext(1, 0, 2));

        assertThatThrownBy(() -> state.replace(
                        new ApplyContext(2, 0, 2),
                        1,
                        new ByteArrayInputStream(Sum.number(-1).array())))
                .hasMessage("a negative sum");

        assertThat(open(new VersionedSum(true, 2)).state().query(Sum.number(0))).isEqualTo(Sum.number(2));
    }

    @Test
    void a_database_is_synced_before_a_backup_closes_it() throws Exception {
        List<String> calls = new ArrayList<>();
        DurableState state = open(new DurableSum(true) {
                    @Override
                    public void sync() {
                        calls.add("sync");
                    }

                    @Override
                    public void close() {
                        calls.add("close");
                    }
                })
                .state();
        add(state, 1);

        assertThatThrownBy(() -> state.replace(new ApplyContext(2, 0, 1), 1, InputStream.nullInputStream()))
                .isInstanceOf(IOException.class);

        assertThat(calls).startsWith("sync", "close");
    }

    @Test
    void a_restore_that_the_stop_interrupts_is_repeated_at_the_next_start() throws Exception {
        NodeDatabase database = open(new SlowSum());

        stopDuring(database, () -> {
            try {
                database.state().replace(new ApplyContext(1, 0, 1), 1, InputStream.nullInputStream());
            } catch (IOException refused) {
                // The applier continues after a refused backup.
            }
            return add(database.state(), 2);
        });

        DurableState next = open(new DurableSum(true)).state();
        next.replace(new ApplyContext(1, 0, 1), 1, new ByteArrayInputStream(new byte[Long.BYTES]));
        assertThat(next.commitIndex()).isEqualTo(1);
    }
}
