package io.raftlite.sim;

import io.raftlite.replica.DurableStateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Drives a {@link DurableStateMachine} under test: calls apply, commit and sync in a random order that a node could
 * use, and remembers each commit.
 */
final class DatabaseHarness {
    /** The digest of a database's view, and its results for the test queries. */
    record State(ByteBuffer digest, List<ByteBuffer> results) {}

    /** A commit: how many commands it includes, and all records after it. */
    record Commit(int commands, SortedMap<Long, ByteBuffer> records) {}

    /**
     * The size of an occasional large record: more than a page, and than a 16-bit length. A real record holds the
     * results of a whole batch.
     */
    private static final int LARGE_RECORD_BYTES = 70_000;

    private final DurableStateMachine machine;
    private final ResourceTracker resources;
    private final List<MachineHarness.Step> steps;
    private final Lots random;

    /** The last commit that was synced, and all later ones. */
    private final List<Commit> commits = new ArrayList<>();

    private final Map<Integer, ByteBuffer> results = new TreeMap<>();
    private ResourceTracker.Handle opened = () -> {};
    private Path directory;
    private int applied;

    /** Opens a machine in a directory whose database has no records. */
    DatabaseHarness(
            DurableStateMachine machine,
            ResourceTracker resources,
            List<MachineHarness.Step> steps,
            Lots random,
            Path directory) {
        this.machine = machine;
        this.resources = resources;
        this.steps = steps;
        this.random = random;
        this.directory = directory;
        open(directory);
    }

    DurableStateMachine machine() {
        return machine;
    }

    Path directory() {
        return directory;
    }

    /** Opens the machine in a directory, after closing it if it is open. */
    void open(Path next) {
        close();
        MachineCalls.run("open", () -> machine.open(next));
        opened = resources.add(machine::close);
        directory = next;
        continueFrom(new Commit(0, new TreeMap<>()));
    }

    void close() {
        opened.close();
    }

    /** Sets the commit that the database is known to be at, and forgets all others. */
    void continueFrom(Commit commit) {
        commits.clear();
        commits.add(commit);
        applied = commit.commands;
    }

    /** Returns the commits that a crash may leave. */
    List<Commit> commitsSinceSync() {
        return List.copyOf(commits);
    }

    Commit lastCommit() {
        return commits.get(commits.size() - 1);
    }

    /** Returns the latest result of each command, by its position. */
    Map<Integer, ByteBuffer> results() {
        return results;
    }

    boolean isInBatch() {
        return applied > lastCommit().commands;
    }

    boolean isDone() {
        return lastCommit().commands == steps.size();
    }

    /** Calls one of apply, commit and sync, chosen at random. */
    void call() {
        if (lastCommit().records.isEmpty()) {
            commit();
        } else if (!isInBatch() && random.happens(0.15)) {
            sync();
        } else if (applied == steps.size() || random.happens(isInBatch() ? 0.4 : 0.1)) {
            commit();
        } else {
            apply();
        }
    }

    /** Makes calls until a commit includes at least this many commands. */
    void runTo(int commands) {
        while (lastCommit().records.isEmpty() || lastCommit().commands < commands) {
            call();
        }
    }

    /** Applies the next command, if there is one, and overwrites its buffer before the commit. */
    void apply() {
        if (applied < steps.size()) {
            results.put(applied, ByteBuffer.wrap(new MachineHarness(machine, true).apply(steps.get(applied))));
            applied++;
        }
    }

    /**
     * Commits the open batch with a random record. Without new commands, the record has the same key as the last one
     * and replaces it, as after a snapshot download.
     */
    void commit() {
        long key = applied == 0 ? 0 : steps.get(applied - 1).index();
        TreeMap<Long, ByteBuffer> records = new TreeMap<>(lastCommit().records);
        long obsoleteUpTo = records.containsKey(key) ? key : random.happens(0.3) ? random.between(0, key) : -1;
        List<Long> obsolete = List.copyOf(records.headMap(obsoleteUpTo + 1).keySet());
        byte[] record = new byte[random.happens(0.02) ? LARGE_RECORD_BYTES : (int) random.between(18, 200)];
        for (int i = 0; i < record.length; i++) {
            record[i] = (byte) random.next();
        }
        MachineCalls.run("commit", () -> machine.commit(key, record.clone(), obsolete));
        obsolete.forEach(records::remove);
        records.put(key, ByteBuffer.wrap(record));
        commits.add(new Commit(applied, records));
        // A leader asks now, which may leave a read transaction open for the next call.
        var _ = new MachineHarness(machine, false)
                .after(steps.subList(0, applied))
                .timer();
    }

    void sync() {
        MachineCalls.run("sync", machine::sync);
        continueFrom(lastCommit());
    }

    SortedMap<Long, ByteBuffer> records() {
        TreeMap<Long, ByteBuffer> records = new TreeMap<>();
        MachineCalls.run(
                "records", () -> machine.records((key, record) -> records.put(key, ByteBuffer.wrap(record.clone()))));
        return records;
    }

    /** Returns the digest and the query results of a new view. */
    static State state(DurableStateMachine machine, List<byte[]> queries, long timeMillis) {
        DurableStateMachine.View view = MachineCalls.call("view", machine::view);
        try {
            return state(view, queries, timeMillis);
        } finally {
            MachineCalls.run("close of a view", view::close);
        }
    }

    static State state(DurableStateMachine.View view, List<byte[]> queries, long timeMillis) {
        List<ByteBuffer> results = new ArrayList<>();
        for (byte[] query : queries) {
            try {
                results.add(ByteBuffer.wrap(MachineHarness.bytes(
                        view.query(timeMillis, ByteBuffer.wrap(query).asReadOnlyBuffer()))));
            } catch (SimulationException broken) {
                throw broken;
            } catch (Exception allowed) {
                results.add(StandardCharsets.UTF_8.encode(allowed.getClass().getName()));
            }
        }
        return new State(
                ByteBuffer.wrap(MachineCalls.call("digest", view::digest).clone()), results);
    }
}
