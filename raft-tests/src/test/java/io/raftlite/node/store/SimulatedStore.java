package io.raftlite.node.store;

import io.raftlite.node.kv.Query;
import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.Scan;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The production {@link StoreMachine}, with all that it keeps beside the replicated state. */
public class SimulatedStore implements StateMachine {
    private static final int PAGE_BYTES = 500;
    private static final int MAX_WATCH_LAG = 32;

    /** A change of one key; without a value, it was removed. */
    public record Change(long index, String key, Optional<Content> value) {}

    /** Learns what each command has done, and what each query has found. */
    public interface Listener {
        /** A command was applied, and has made these changes. */
        void applied(ApplyContext entry, ByteBuffer command, ByteBuffer result, List<Change> changes);

        /** The history has claimed that these are all changes after one index, and up to another. */
        void remembered(long after, long last, List<Change> changes);

        /** A query has read the state at this index. */
        void queried(long index, long timeMillis, ByteBuffer query, ByteBuffer result);
    }

    private final Listener listener;
    private final ChangeHistory history;
    private final StoreMachine machine;
    private long lastApplied;

    /** @param historyBytes how much of the changes is kept */
    public SimulatedStore(long historyBytes, Listener listener) {
        this.listener = listener;
        this.history = new ChangeHistory(new HistoryBudget(historyBytes, PAGE_BYTES));
        this.machine = new StoreMachine(
                new StoreCapacity("simulated", MemoryPlan.ofProcess()::storeBytes, new AtomicLong()),
                history,
                new StoreBudgets(),
                MemoryBudgets.ofHeap());
    }

    @Override
    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand(ApplyContext last) {
        return machine.scheduledCommand(last);
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        ByteBuffer result = machine.apply(entry, command.duplicate());
        lastApplied = entry.index();
        List<Change> changes = new ArrayList<>();
        readHistory(lastApplied - 1, changes);
        listener.applied(entry, command, result, changes);
        resumeWatch(lastApplied - lastApplied % MAX_WATCH_LAG);
        return result;
    }

    @Override
    public Optional<Versions> declaredVersions() {
        // Like a store that release 1.6 has founded, so that the rise falls among commands and faults.
        return machine.declaredVersions().map(own -> new Versions(own.existing(), own.latest(), false));
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        return machine.versionNeededBy(command);
    }

    @Override
    public void migrate(ApplyContext entry) {
        machine.migrate(entry);
    }

    /** Reads the history as a watch does that comes from another member. */
    private void resumeWatch(long after) {
        List<Change> changes = new ArrayList<>();
        long last = readHistory(after, changes);
        if (last != ChangeHistory.FORGOTTEN) {
            listener.remembered(after, last, changes);
        }
    }

    private long readHistory(long after, List<Change> to) {
        return history.read(
                after,
                history.lastIndex(),
                key -> true,
                (index, key, value) -> to.add(new Change(index, key, Optional.ofNullable(value))));
    }

    @Override
    public ByteBuffer query(long timeMillis, ByteBuffer query) {
        ByteBuffer result = machine.query(timeMillis, query.duplicate());
        listener.queried(lastApplied, timeMillis, query, result);
        return result;
    }

    @Override
    public void validate(ByteBuffer command) {
        machine.validate(command);
    }

    @Override
    public Snapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        throw new UnsupportedOperationException("the model needs the index of a snapshot");
    }

    /** Reads all keys afterwards, so that the listener sees at once what a snapshot has lost. */
    @Override
    public void restore(ApplyContext last, InputStream snapshot) throws IOException {
        machine.restore(last, snapshot);
        lastApplied = last.index();
        var _ = query(last.timeMillis(), Query.scan(new Scan("", "", Integer.MAX_VALUE, Set.of())));
    }
}
