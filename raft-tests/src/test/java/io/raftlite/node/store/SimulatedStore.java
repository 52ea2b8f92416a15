package io.raftlite.node.store;

import io.raftlite.node.http.MemoryBudgets;
import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.protocol.Content;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** The production {@link StoreMachine}, with all that it keeps beside the replicated state. */
public class SimulatedStore implements StateMachine {
    private static final int VERSION = CommandKind.VERSIONS.existing();

    /** The result of {@link #read} if changes are forgotten. */
    public static final long FORGOTTEN = ChangeHistory.FORGOTTEN;

    private static final int PAGE_BYTES = 500;

    /** A change of one key; without a value, it was removed. */
    public record Change(long index, String key, Optional<String> value) {}

    /** Learns what each command has done. */
    public interface Listener {
        /** A command was applied, and has made these changes. */
        void applied(long index, long timeMillis, ByteBuffer command, List<Change> changes);
    }

    private final Listener listener;
    private final ChangeHistory history;
    private final StoreMachine machine;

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
    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand() {
        return machine.scheduledCommand(new ApplyContext(0, 0, VERSION));
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        return apply(index, 0, command);
    }

    @Override
    public ByteBuffer apply(long index, long timeMillis, ByteBuffer command) {
        ByteBuffer answer = machine.apply(new ApplyContext(index, timeMillis, VERSION), command.duplicate());
        List<Change> changes = new ArrayList<>();
        readHistory(index - 1, key -> true, changes);
        listener.applied(index, timeMillis, command, changes);
        return answer;
    }

    private long readHistory(long after, Predicate<String> wanted, List<Change> to) {
        return history.read(
                after,
                history.lastIndex(),
                wanted,
                (index, key, value) ->
                        to.add(new Change(index, key, Optional.ofNullable(value).map(Content::text))));
    }

    /**
     * Adds the changes after an index to a list; see {@link ChangeHistory#read}.
     *
     * @return the index up to which they were added, or {@link #FORGOTTEN}
     */
    public long read(long after, Predicate<String> wanted, List<Change> to) {
        return readHistory(after, wanted, to);
    }

    /** Returns the first index after which all changes are known. */
    public long oldest() {
        return history.oldest();
    }

    @Override
    public ByteBuffer query(long timeMillis, ByteBuffer query) {
        return machine.query(timeMillis, query);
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
        restore(0, snapshot);
    }

    @Override
    public void restore(long index, InputStream snapshot) throws IOException {
        machine.restore(new ApplyContext(index, 0, VERSION), snapshot);
    }
}
