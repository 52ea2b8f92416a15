package io.raftlite.sim;

import io.raftlite.node.kv.Reply;
import io.raftlite.node.kv.TreeSizes;
import io.raftlite.node.store.SimulatedStore;
import io.raftlite.node.store.SimulatedStore.Change;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.replica.ApplyContext;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What each command of one cluster has changed, by the {@link StoreModel}. The checker's own replica applies a command as soon as
 * it is committed, before any server does; every server must then have the model's changes and results at the same index.
 */
final class StoreChangeLog implements SimulatedStore.Listener {
    /** @param changes in the order of the first replica: the model leaves the order of different keys open */
    private record CommandEffect(StoreModel.Effect predicted, List<Change> changes) {}

    private final TreeMap<Long, CommandEffect> effects = new TreeMap<>();
    private final Consumer<Change> whenCommitted;

    StoreChangeLog() {
        this(change -> {});
    }

    /** @param whenCommitted is called once for every change, when it is committed */
    StoreChangeLog(Consumer<Change> whenCommitted) {
        this.whenCommitted = whenCommitted;
    }

    @Override
    public void applied(ApplyContext entry, ByteBuffer command, ByteBuffer result, List<Change> seen) {
        long index = entry.index();
        if (!effects.containsKey(index)) {
            add(entry, command, seen);
        }
        CommandEffect right = effects.get(index);
        SafetyChecker.require(
                seen.equals(right.changes),
                () -> "a command changes the same keys everywhere: at index " + index + " it was " + seen + ", and not "
                        + right.changes);
        Record decoded = StoreTransactionResult.isTransactionResult(result)
                ? StoreTransactionResult.decode(result)
                : Reply.decode(result);
        SafetyChecker.require(
                decoded.equals(right.predicted.result()),
                () -> "a command has the result of the model: at index " + index + " it was " + decoded + ", and not "
                        + right.predicted.result());
    }

    private void add(ApplyContext entry, ByteBuffer command, List<Change> seen) {
        StoreModel.Effect predicted = at(entry.index()).apply(entry.index(), entry.timeMillis(), command);
        SafetyChecker.require(
                byKey(seen).equals(byKey(predicted.changes())),
                () -> "a command has the changes of the model: at index " + entry.index() + " it was " + seen
                        + ", and not " + predicted.changes());
        effects.put(entry.index(), new CommandEffect(predicted, seen));
        seen.forEach(whenCommitted);
    }

    /** The changes of one key keep their order. */
    private static List<Change> byKey(List<Change> changes) {
        return changes.stream().sorted(Comparator.comparing(Change::key)).toList();
    }

    @Override
    public void queried(long index, long timeMillis, ByteBuffer query, ByteBuffer result) {
        new StoreQueryModel(at(index), timeMillis).require(index, query, result);
    }

    private StoreModel at(long index) {
        Map.Entry<Long, CommandEffect> last = effects.floorEntry(index);
        return last == null ? StoreModel.EMPTY : last.getValue().predicted.after();
    }

    @Override
    public void remembered(long after, long last, List<Change> changes) {
        List<Change> all = effects.subMap(after, false, last, true).values().stream()
                .flatMap(effect -> effect.changes.stream())
                .toList();
        SafetyChecker.require(
                changes.equals(all),
                () -> "a history has each change once and in order: after " + after + " and up to " + last + " it has "
                        + changes + ", and not " + all);
    }

    /** Returns how many keys have expired, by their lease or their own TTL. */
    long expired() {
        return effects.values().stream()
                .mapToLong(effect -> effect.predicted.expired())
                .sum();
    }

    /** Returns how often the store's tree has split into three leaves or more, and has then merged into one. */
    long treeCycles() {
        long cycles = 0;
        boolean isSplit = false;
        for (CommandEffect effect : effects.values()) {
            int keys = effect.predicted.after().keys().size();
            if (keys > TreeSizes.MAX_KEYS_OF_TWO_LEAVES) {
                isSplit = true;
            } else if (isSplit && keys < TreeSizes.MIN_KEYS_OF_TWO_LEAVES) {
                isSplit = false;
                cycles++;
            }
        }
        return cycles;
    }
}
