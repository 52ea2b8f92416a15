package io.raftlite.node.bootstrap;

import io.raftlite.RaftConfig;
import io.raftlite.driver.MemberAssembly;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.backup.LogReplay;
import io.raftlite.node.backup.NodeStateMachine;
import io.raftlite.node.backup.RestorableMachine;
import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.state.KnownVersions;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import io.raftlite.version.Program;
import io.raftlite.version.ProgramGuard;
import io.raftlite.version.TypedProgram;
import io.raftlite.version.VersionEntry;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds out whether a program would halt at the data of a stopped member, and changes nothing. Every entry counts, because a member
 * cannot know by itself that one is not committed.
 *
 * @param machine a new one; empty for the store, and for a program that does not pass its machine
 */
public record StartCheck(Optional<StateMachine> machine) {
    public static final StartCheck WITHOUT_MACHINE = new StartCheck(Optional.empty());

    /** Throws if the snapshot or the log has a version that the program lacks. */
    public void requireVersions(OfflineData data) throws IOException {
        for (int version : data.versions()) {
            requireVersion("the group", version);
        }
    }

    /** See {@link KnownVersions#require}. */
    void requireVersion(String subject, int risenTo) throws IOException {
        boolean isRiseOfStore = risenTo > CommandKind.VERSIONS.existing() && risenTo <= CommandKind.VERSIONS.latest();
        if (machine.isPresent()) {
            KnownVersions.of(machine.get()).require(subject, risenTo);
        } else if (risenTo != VersionEntry.NONE && !isRiseOfStore) {
            throw new IOException(
                    subject + " has risen to version " + risenTo
                            + ", which no store of this release does; the data is intact: use a release that knows that version. A program with its own state machine passes that to RaftNode.check");
        }
    }

    /**
     * Compares the program with its last release. A machine in memory then reads the snapshot, applies the log, and runs the pending
     * migrations; a database would be changed by that.
     */
    void replay(NodeConfig config, OfflineData data) throws IOException, NodeException {
        if (machine.isEmpty()) {
            return;
        }
        Program program =
                MemberAssembly.programOf(machine.get(), config.settings().acceptsChangedProgram());
        ProgramGuard.Start start = NodeBootstrap.readProgram(config, program, 0);
        if (machine.get() instanceof DurableStateMachine) {
            return;
        }
        // The replay changes the machine, so a node must refuse it afterwards.
        program.state().ifPresent(typed -> {
            typed.use().claimForReplay(data.state().orElseThrow());
            typed.monitor(config.name(), System::nanoTime);
        });
        RaftConfig member = RaftConfig.builder(data.birth().self(), data.birth().cluster())
                .name(config.name())
                .incarnation(data.incarnation())
                .hidesCommands(config.settings().hidesCommands())
                .build();
        ProgramGuard guard = new ProgramGuard(start, member, data.state().orElseThrow(), false);
        guard.ignore(NodeStateMachine::isReserved);
        // A closed guard compares, and stores nothing.
        guard.close();
        RestorableMachine restorable =
                new RestorableMachine(config.name(), machine.get(), config.spoolDirectory(), false);
        try {
            AtomicLong timeMillis =
                    new AtomicLong(data.state().orElseThrow().base().timeMillis());
            LogReplay.applyLog(
                    data, member, restorable, guard, Long.MAX_VALUE, entry -> timeMillis.set(entry.timeMillis()));
            tryMigrations(machine.get(), program, data, timeMillis.get());
            if (program.state().isPresent()) {
                requireFaithful(machine.get(), program.state().get());
            }
        } catch (IOException refusal) {
            throw refusal;
        } catch (Exception halt) {
            throw new IOException("the node would halt: " + halt.getMessage(), halt);
        } finally {
            restorable.close();
        }
    }

    /** A finding of the replay counts too: the program has the fault even while its state does not show it. */
    private static void requireFaithful(StateMachine replayed, TypedProgram program) throws IOException {
        try {
            replayed.snapshot().release();
        } catch (Exception noState) {
            // A machine may have no state before its first command.
        }
        Optional<String> fault = program.snapshotFault();
        if (fault.isPresent()) {
            throw new IOException("the node would start, but write no snapshot and no backup, so its log would grow"
                    + " (state-unfaithful): " + fault.get());
        }
    }

    /** Migrates as if the group rose to the latest version right after the last entry. */
    private static void tryMigrations(StateMachine replayed, Program program, OfflineData data, long timeMillis)
            throws IOException {
        int inForce = data.versions().stream().reduce(program.existing(), Math::max);
        long index = data.state().orElseThrow().lastIndex();
        for (int from = inForce; from < program.latest(); from++) {
            try {
                replayed.migrate(new ApplyContext(++index, timeMillis, from + 1));
            } catch (Throwable failure) {
                throw new IOException(
                        "the migration to version " + (from + 1) + " fails on this data, so the rise would halt every"
                                + " member: " + failure + ". The data is intact; correct the migration",
                        failure);
            }
        }
    }
}
