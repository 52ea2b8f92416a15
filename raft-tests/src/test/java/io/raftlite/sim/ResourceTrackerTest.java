package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test kit closes each machine and view, and releases each snapshot, exactly once; also if a check fails. */
class ResourceTrackerTest {
    /** How often each resource was closed. */
    private final List<AtomicInteger> closings = new ArrayList<>();

    private final List<Path> directories = new ArrayList<>();
    private int commandsUntilFailure = Integer.MAX_VALUE;

    private AtomicInteger opened() {
        closings.add(new AtomicInteger());
        return closings.get(closings.size() - 1);
    }

    private Snapshot counted(Snapshot content) {
        AtomicInteger releases = opened();
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                assertThat(releases).hasValue(0);
                content.writeTo(out);
            }

            @Override
            public void release() {
                releases.incrementAndGet();
            }
        };
    }

    private void mayFail() {
        if (--commandsUntilFailure < 0) {
            throw new IllegalStateException("a planned failure");
        }
    }

    private final class InMemory extends WordListMachine implements AutoCloseable {
        private final AtomicInteger closed = opened();

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            assertThat(closed).hasValue(0);
            mayFail();
            return super.apply(index, command);
        }

        @Override
        public Snapshot snapshot() {
            return counted(super.snapshot());
        }

        @Override
        public void close() {
            closed.incrementAndGet();
        }
    }

    private final class OnDisk extends DurableWordListMachine implements AutoCloseable {
        private AtomicInteger closed;
        private int views;

        OnDisk() {
            super(false);
        }

        @Override
        public void open(Path directory) throws IOException {
            closed = opened();
            directories.add(directory);
            super.open(directory);
        }

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            mayFail();
            return super.apply(index, command);
        }

        @Override
        public View view() {
            views++;
            return super.view();
        }

        @Override
        void viewClosed() {
            views--;
        }

        @Override
        public Snapshot snapshot() {
            return counted(super.snapshot());
        }

        @Override
        public void close() {
            assertThat(views).isZero();
            closed.incrementAndGet();
        }
    }

    private Supplier<StateMachine> machine(boolean isDurable) {
        return isDurable ? OnDisk::new : InMemory::new;
    }

    private void assertAllClosedOnce() {
        assertThat(closings.stream().map(AtomicInteger::get).distinct()).containsExactly(1);
        assertThat(directories)
                .allSatisfy(directory -> assertThat(directory.getParent()).doesNotExist());
    }

    /** Runs a check once without a failure, and then with a failure at each of several commands. */
    private void assertClosesEverything(Runnable check, int failures) {
        check.run();
        assertAllClosedOnce();
        int commands = Integer.MAX_VALUE - commandsUntilFailure;
        for (int i = 0; i < failures; i++) {
            commandsUntilFailure = commands * i / failures;
            assertThatExceptionOfType(SimulationException.class).isThrownBy(check::run);
            assertAllClosedOnce();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void the_contract_closes_everything(boolean isDurable) {
        StateMachineContract contract = StateMachineContract.of(machine(isDurable))
                .commands(WordListMachine::drawn)
                .queries(WordListMachine::randomQuery)
                .seeds(1, 1);

        assertClosesEverything(contract::check, 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void a_simulated_cluster_closes_everything(boolean isDurable) {
        ClusterSimulation simulation = ClusterSimulation.of(machine(isDurable))
                .upgradedFrom(InMemory::new)
                .commands(WordListMachine::drawn)
                .seeds(1, 1);

        assertClosesEverything(simulation::run, 2);
    }

    @Test
    void a_crash_releases_the_snapshot_that_is_being_saved_and_closes_the_machine() {
        Simulation cluster = Simulation.of(1).machine(InMemory::new).start();
        SimServer server = cluster.awaitLeader();
        InMemory machine = (InMemory) server.machine();
        cluster.await(server.submit(WordListMachine.bytes("one")));
        server.storage().fill(0);
        server.storage().snapshots().hold();
        var _ = server.takeSnapshot();
        cluster.awaitUntil("a snapshot is being saved", server.storage().snapshots()::isSaving);
        AtomicInteger releases = closings.get(closings.size() - 1);
        assertThat(releases).hasValue(0);

        server.crash();

        assertThat(releases).hasValue(1);
        assertThat(machine.closed).hasValue(1);
        cluster.close();
        assertAllClosedOnce();
    }
}
