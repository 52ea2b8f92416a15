package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.DatabaseHarness.Commit;
import io.raftlite.sim.DatabaseHarness.State;
import io.raftlite.version.SnapshotOutput;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The rules of {@link StateMachineContract} that only a {@link DurableStateMachine} has, for the commands of one seed. Each
 * compares a database with a model that commits after every command, and relies on the rules before it.
 */
final class DatabaseChecks {
    private static final int CRASHES = 3;
    private static final int TRICKLE_BYTES = 3;

    private final Supplier<? extends StateMachine> factory;
    private final ResourceTracker resources;
    private final List<MachineHarness.Step> steps;
    private final List<byte[]> queries;
    private final long queryMillis;
    private final Lots random;

    /** The state of the model after each number of commands. */
    private final List<State> states = new ArrayList<>();

    private final List<Optional<ScheduledCommand<ByteBuffer>>> timers = new ArrayList<>();
    private final List<ByteBuffer> results = new ArrayList<>();

    DatabaseChecks(
            Supplier<? extends StateMachine> factory,
            ResourceTracker resources,
            List<MachineHarness.Step> steps,
            List<byte[]> queries,
            long queryMillis,
            Lots random) {
        this.factory = factory;
        this.resources = resources;
        this.steps = steps;
        this.queries = queries;
        this.queryMillis = queryMillis;
        this.random = random;
    }

    List<Runnable> rules() {
        return List.of(
                this::digestsDistinguishStates,
                this::commitStoresBatchAndRecord,
                this::viewsDoNotChange,
                this::anotherDirectoryHasNothingOfTheOld,
                this::closeDropsTheOpenBatch,
                this::aCrashLeavesOneCommit,
                this::aPeerGetsTheSameState);
    }

    private DatabaseHarness open(Path directory) {
        return new DatabaseHarness((DurableStateMachine) factory.get(), resources, steps, random, directory);
    }

    private DatabaseHarness open() {
        return open(resources.directories().create());
    }

    /** Returns a database that has committed a random number of the commands, and has no open batch. */
    private DatabaseHarness used() {
        DatabaseHarness database = open();
        database.runTo((int) random.between(0, steps.size()));
        return database;
    }

    private void digestsDistinguishStates() {
        AutoCommitMachine model = (AutoCommitMachine) resources.standalone(factory.get());
        states.add(DatabaseHarness.state(model.database(), queries, queryMillis));
        MachineHarness harness = new MachineHarness(model, false);
        timers.add(harness.timer());
        for (MachineHarness.Step step : steps) {
            results.add(ByteBuffer.wrap(harness.apply(step)));
            State state = DatabaseHarness.state(model.database(), queries, queryMillis);
            SafetyChecker.require(
                    states.stream().allMatch(other -> !other.digest().equals(state.digest()) || other.equals(state)),
                    () -> "digests differ for different states: a query gets a new result after " + step
                            + ", but the digest is that of an earlier state");
            states.add(state);
            timers.add(harness.timer());
        }
    }

    private void commitStoresBatchAndRecord() {
        DatabaseHarness database = open();
        SafetyChecker.require(database.records().isEmpty(), "a new database has no records: it has some");
        do {
            database.call();
            requireResults(database, "apply sees the earlier commands of its batch");
            if (!database.isInBatch()) {
                Commit commit = database.lastCommit();
                requireRecords(database, commit, "records returns what was committed, without the obsolete ones");
                State state = DatabaseHarness.state(database.machine(), queries, queryMillis);
                State expected = states.get(commit.commands());
                SafetyChecker.require(
                        state.results().equals(expected.results()),
                        "a commit has all commands of its batch: a query gets another result than with a commit after"
                                + " each command (the buffer of a command is valid only during apply)");
                requireState(state, commit, "digests are equal for equal states, whatever the batches and records");
                requireTimer(database, commit, "a timer does not depend on the batches");
            }
        } while (!database.isDone());
    }

    /**
     * Reads the view for the first time only after later commands, because some databases begin a read transaction only
     * at its first read.
     */
    private void viewsDoNotChange() {
        String rule = "a view keeps the state of its commit while commands are applied";
        DatabaseHarness database = used();
        Commit commit = database.lastCommit();
        DurableStateMachine.View view = MachineCalls.call("view", database.machine()::view);
        resources.add(view::close);
        database.apply();
        if (random.happens(0.5)) {
            requireState(DatabaseHarness.state(view, queries, queryMillis), commit, rule);
        }
        database.runTo(steps.size());
        requireState(database, database.lastCommit(), "a view has the last commit, while an older view is open");
        requireState(DatabaseHarness.state(view, queries, queryMillis), commit, rule);
    }

    private void anotherDirectoryHasNothingOfTheOld() {
        String rule = "a machine that is opened again in an empty directory has nothing of the old one";
        DatabaseHarness database = used();
        database.apply();
        database.open(resources.directories().create());
        requireRecords(database, database.lastCommit(), rule);
        database.commit();
        requireState(database, database.lastCommit(), rule);
        requireSameFuture(database, rule);
    }

    /** Reopens the database under another path, because a node renames the directory. */
    private void closeDropsTheOpenBatch() {
        String rule = "close drops the commands since the last commit, and keeps what was synced";
        DatabaseHarness database = used();
        database.sync();
        Commit commit = database.lastCommit();
        database.apply();
        database.close();
        Path old = database.directory();
        Path moved = resources.directories().copy(old);
        resources.directories().delete(old);
        database.open(moved);
        requireCommit(database, commit, rule);
        requireSameFuture(database, rule);
    }

    private void aCrashLeavesOneCommit() {
        DatabaseHarness database = open();
        for (int crash = 0; crash < CRASHES; crash++) {
            for (long calls = random.between(1, steps.size() + 2L); calls > 0; calls--) {
                database.call();
            }
            if (!database.isInBatch() && random.happens(0.3)) {
                database.sync();
            }
            database = crash(database);
        }
        requireSameFuture(database, "a database continues after a crash like one without");
    }

    /**
     * Simulates a crash: copies the files while the machine is open, so the copy lacks what the machine has only in
     * memory.
     */
    private DatabaseHarness crash(DatabaseHarness database) {
        Path files = resources.directories().copy(database.directory());
        database.close();
        DatabaseHarness restarted = open(files);
        SortedMap<Long, ByteBuffer> records = restarted.records();
        List<Commit> allowed = database.commitsSinceSync();
        Commit found = allowed.stream()
                .filter(commit -> commit.records().equals(records))
                .findFirst()
                .orElseThrow(() -> new SimulationException(
                        "a crash keeps the last commit that was synced, or a later one: the records " + records.keySet()
                                + " are of none of them; it had synced "
                                + allowed.get(0).records().keySet()));
        restarted.continueFrom(found);
        if (records.isEmpty()) {
            restarted.commit();
        }
        requireState(restarted, found, "a batch and its record are one transaction, of which a crash leaves no part");
        return restarted;
    }

    private void aPeerGetsTheSameState() {
        DatabaseHarness database = used();
        Commit commit = database.lastCommit();
        if (random.happens(0.5)) {
            // A node calls copyTo on another thread, so a batch may be open.
            database.apply();
        }
        Path copy = resources.directories().create();
        if (!MachineCalls.call("copyTo", () -> database.machine().copyTo(copy))) {
            aStreamHasTheSameState(database);
            return;
        }
        requireSameFuture(database, "copyTo changes nothing");
        database.sync();
        String rule = "a copy has the state and the records of the last commit before it";
        DatabaseHarness peer = open(resources.directories().copy(copy));
        requireCommit(peer, commit, rule);
        requireSameFuture(peer, rule);
    }

    private void aStreamHasTheSameState(DatabaseHarness database) {
        database.commit();
        int commands = database.lastCommit().commands();
        Snapshot snapshot = MachineCalls.call("snapshot", database.machine()::snapshot);
        resources.add(snapshot::release);
        requireSameFuture(database, "a snapshot changes nothing");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        MachineCalls.run("writeTo of a snapshot", () -> SnapshotOutput.write(snapshot::writeTo, out));

        String rule = "a stream has the state of the last commit before it, without the records";
        DatabaseHarness peer = open();
        ApplyContext last = new MachineHarness(peer.machine(), false)
                .after(steps.subList(0, commands))
                .last();
        MachineCalls.run(
                "restore, from a stream that gives a few bytes at a time,",
                () -> peer.machine().restore(last, MachineHarness.trickle(out.toByteArray(), TRICKLE_BYTES)));
        peer.continueFrom(new Commit(commands, new TreeMap<>()));
        peer.commit();
        requireCommit(peer, peer.lastCommit(), rule);
        requireSameFuture(peer, rule);
    }

    private void requireCommit(DatabaseHarness database, Commit commit, String rule) {
        requireRecords(database, commit, rule);
        requireState(database, commit, rule);
        database.continueFrom(commit);
    }

    /**
     * Applies the remaining commands and compares the results, which reveals state that neither the digest nor the
     * queries cover.
     */
    private void requireSameFuture(DatabaseHarness database, String rule) {
        database.runTo(steps.size());
        requireResults(database, rule);
        requireState(database, database.lastCommit(), rule);
    }

    private void requireResults(DatabaseHarness database, String rule) {
        database.results()
                .forEach((position, result) -> SafetyChecker.require(
                        result.equals(results.get(position)),
                        () -> rule + ": the result of " + steps.get(position) + " is "
                                + difference(result, results.get(position))));
    }

    private static void requireRecords(DatabaseHarness database, Commit commit, String rule) {
        SortedMap<Long, ByteBuffer> records = database.records();
        SafetyChecker.require(
                records.keySet().equals(commit.records().keySet()),
                () -> rule + ": the records are " + records.keySet() + " and not "
                        + commit.records().keySet());
        SafetyChecker.require(records.equals(commit.records()), rule + ": a record has other bytes than commit got");
    }

    private void requireState(DatabaseHarness database, Commit commit, String rule) {
        requireState(DatabaseHarness.state(database.machine(), queries, queryMillis), commit, rule);
        requireTimer(database, commit, rule);
    }

    private void requireTimer(DatabaseHarness database, Commit commit, String rule) {
        new MachineHarness(database.machine(), false)
                .after(steps.subList(0, commit.commands()))
                .requireTimer(
                        timers.get(commit.commands()),
                        rule + ": this database and one that has only applied the commands differ in ");
    }

    private void requireState(State state, Commit commit, String rule) {
        State expected = states.get(commit.commands());
        if (state.equals(expected)) {
            return;
        }
        int other = states.indexOf(state);
        throw new SimulationException(rule + ": the state must be that after " + commit.commands() + " commands, but "
                + (other >= 0
                        ? "is that after " + other
                        : state.digest().equals(expected.digest())
                                ? "a query gets another result"
                                : "its digest is " + difference(state.digest(), expected.digest())));
    }

    private static String difference(ByteBuffer actual, ByteBuffer expected) {
        byte[] one = MachineHarness.bytes(actual);
        byte[] other = MachineHarness.bytes(expected);
        return MachineHarness.text(one, other) + " and not " + MachineHarness.text(other, one);
    }
}
