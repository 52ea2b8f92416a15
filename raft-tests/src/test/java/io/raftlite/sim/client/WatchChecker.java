package io.raftlite.sim.client;

import io.raftlite.client.KeyChange;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The listener of one watch, which compares its events with the {@link StoreLedger}. Each change must come once, in the order of the log.
 * The exception is a read of all keys, at the beginning or after a node has said {@code history-gone}: it may merge and reorder the
 * changes before it.
 */
final class WatchChecker implements Consumer<KeyChange> {
    private final ClientProgram program;
    private final StoreLedger store;
    private final String prefix;

    /** The last event of each key. */
    private final Map<String, KeyChange> seen = new HashMap<>();

    /** The changes up to this index need no event. */
    private long startIndex;

    /** The first position of a watch from now. It is before {@link #startIndex} if the watch has joined one that lags. */
    private long firstIndex;

    /** If the watch is from a saved position, the index of the last change before it had read the keys; else 0. */
    private long readIndex;

    /** The changes up to this index may be merged. */
    private long mergedIndex;

    private long gaps;
    private long lastIndex;
    private boolean isRunning;

    /** @param after the position of the watch, which then reads no keys; 0 for all keys, -1 for now */
    WatchChecker(ClientProgram program, StoreLedger store, String prefix, long after) {
        this.program = program;
        this.store = store;
        this.prefix = prefix;
        this.startIndex = after < 0 ? Long.MAX_VALUE : after;
        this.mergedIndex = after <= 0 ? Long.MAX_VALUE : 0;
        this.gaps = program.host.gaps();
    }

    /** Records that the call which begins the watch has returned. */
    void begun(long position) {
        boolean isFromNow = startIndex == Long.MAX_VALUE;
        readIndex = isFromNow || startIndex == 0 ? 0 : store.index();
        firstIndex = isFromNow ? position : startIndex;
        startIndex = isFromNow ? store.index() : startIndex;
        mergedIndex = Math.min(mergedIndex, store.index());
        if (isFromNow && program.host.isBeforeLastGap(store, position)) {
            // It has joined a watch whose gap is older than this checker, and gets the merged changes with that one.
            gaps = Math.min(gaps, program.host.gaps() - 1);
        }
    }

    /** Returns whether the watch may end at this position: it has met a gap before it had caught up. */
    boolean mayEndAt(long position) {
        return readIndex > 0
                && gaps < program.host.gaps()
                && !store.anyStateSince(readIndex, at -> at > readIndex && at <= position);
    }

    @Override
    public void accept(KeyChange event) {
        require(!isRunning, "a listener runs twice at a time", event);
        KeyChange last = seen.put(event.key(), event);
        require(event.key().startsWith(prefix), "a watch reports another key", event);
        require(
                isInLedger(event, last == null ? 0 : last.index()),
                "a watch reports a change that never happened",
                event);
        require(last == null || last.index() < event.index(), "a watch repeats or reorders a change", event);
        require(event.index() >= lastIndex || mayMerge(event.index()), "a watch reorders keys", event);
        requireNoneMissed(event.key(), last, event.index() - 1);
        lastIndex = Math.max(lastIndex, event.index());
        if (program.random.happens(0.02)) {
            isRunning = true;
            SimJvm.current().sleep(program.random.between(0, SimRun.SECOND / 4));
            isRunning = false;
        }
    }

    /** A read of all keys gives a deletion the index at which its stream has begun. */
    private boolean isInLedger(KeyChange event, long after) {
        List<StoreLedger.Change> changes = store.changesOf(event.key()).stream()
                .filter(change -> Objects.equals(change.value(), event.value().orElse(null)))
                .toList();
        return changes.stream().anyMatch(change -> change.index() == event.index())
                || (event.value().isEmpty()
                        && store.anyStateSince(
                                event.index(),
                                at -> store.valueAt(event.key(), at).isEmpty())
                        && changes.stream().anyMatch(change -> change.index() > after && mayMerge(change.index())));
    }

    private void requireNoneMissed(String key, KeyChange last, long upTo) {
        long after = Math.max(startIndex, last == null ? 0 : last.index());
        for (StoreLedger.Change change : store.changesOf(key)) {
            boolean isReported = !change.isRestore() || !Objects.equals(change.value(), change.before());
            if (isReported && change.index() > after && change.index() <= upTo) {
                require(mayMerge(change.index()), "a watch misses a change", change);
            }
        }
    }

    private boolean mayMerge(long index) {
        if (index > mergedIndex && gaps < program.host.gaps()) {
            program.run.count(ClientSituation.WATCH_MERGED_CHANGES, true);
            gaps = program.host.gaps();
            mergedIndex = store.index();
        }
        return index <= mergedIndex;
    }

    /** Checks the claim of a watch that its listener has received everything up to an index. Merged changes must have had their effect. */
    void requireComplete(long index) {
        for (String key : store.keys(prefix)) {
            KeyChange last = seen.get(key);
            requireNoneMissed(key, last, index);
            boolean hasChanged = store.changesOf(key).stream()
                    .anyMatch(change -> change.index() > startIndex && change.index() <= index);
            if (hasChanged) {
                List<Optional<String>> known = last == null
                        ? List.of(store.valueAt(key, firstIndex), store.valueAt(key, startIndex))
                        : List.of(last.value());
                require(
                        store.anyStateSince(index, at -> known.contains(store.valueAt(key, at))),
                        "a watch has an outdated value",
                        key + "=" + known + " at " + index);
            }
        }
    }

    private void require(boolean holds, String violation, Object detail) {
        program.require(ClientRule.WATCHES, holds, () -> violation + ": " + detail + ", at the watch of " + prefix);
    }
}
