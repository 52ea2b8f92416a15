package io.raftlite.sim.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Every change of one group, as the first member has applied it. The checkers judge clients by it: the order of the log is the
 * linearization, and the state at the beginning of a call is the oldest that its result may show.
 */
final class StoreLedger {
    /**
     * @param value null if the key was removed
     * @param before the value that it has replaced; null if there was none
     */
    record Change(long index, String key, String value, String before, boolean isRestore) {}

    private final String group;
    private final List<Change> changes = new ArrayList<>();
    private final NavigableMap<String, List<Change>> byKey = new TreeMap<>();
    private final NavigableMap<String, String> current = new TreeMap<>();
    private final List<Consumer<Change>> listeners = new ArrayList<>();
    private long index;
    private long restoreIndex;
    private long begunRestoreIndex;

    /** The member that has applied {@link #index} first. A command may change several keys. */
    private Object writer;

    StoreLedger(String group) {
        this.group = group;
    }

    String group() {
        return group;
    }

    /** Returns the full name of a key. Each key begins with its group, because a store does not know its own. */
    String key(String name) {
        return group + "/" + name;
    }

    /** Returns the prefix of the keys without a lease, which a restore replaces. */
    String data() {
        return key("data/");
    }

    void listen(Consumer<Change> listener) {
        listeners.add(listener);
    }

    void record(Object member, long at, String key, String value) {
        if (at != begunRestoreIndex && (at > index || (at == index && member.equals(writer)))) {
            writer = member;
            add(new Change(at, key, value, current.get(key), false));
        }
    }

    /** Leaves the changes at an index to {@link #restore}. The store reports only those with another value, but all keys get a new version. */
    void beginRestore(long at) {
        begunRestoreIndex = Math.max(begunRestoreIndex, at);
    }

    /** @param restored returns the value of a key after the restore, or null */
    void restore(long at, UnaryOperator<String> restored) {
        if (at <= index) {
            return;
        }
        for (String key : keys(data())) {
            String value = restored.apply(key);
            if (value != null || current.containsKey(key)) {
                add(new Change(at, key, value, current.get(key), true));
            }
        }
        index = at;
        restoreIndex = at;
        writer = null;
    }

    private void add(Change change) {
        index = change.index;
        changes.add(change);
        byKey.computeIfAbsent(change.key, first -> new ArrayList<>()).add(change);
        current.compute(change.key, (key, old) -> change.value);
        listeners.forEach(listener -> listener.accept(change));
    }

    /** Returns the index of the last change. */
    long index() {
        return index;
    }

    /** Returns the index of the last restore; 0 if there was none. */
    long restoreIndex() {
        return restoreIndex;
    }

    /** Returns the keys with a prefix that have ever had a value. */
    List<String> keys(String prefix) {
        return List.copyOf(below(byKey, prefix).keySet());
    }

    List<Change> changesOf(String key) {
        return byKey.getOrDefault(key, List.of());
    }

    SortedMap<String, String> current(String prefix) {
        return below(current, prefix);
    }

    boolean has(String key) {
        return current.containsKey(key);
    }

    private static <V> SortedMap<String, V> below(NavigableMap<String, V> map, String prefix) {
        return map.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    /** Returns the change that has given a key its value at an index; empty if it had none. */
    Optional<Change> changeAt(String key, long at) {
        List<Change> all = changesOf(key);
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).index <= at) {
                return Optional.of(all.get(i)).filter(change -> change.value != null);
            }
        }
        return Optional.empty();
    }

    Optional<String> valueAt(String key, long at) {
        return changeAt(key, at).map(Change::value);
    }

    Map<String, String> valuesAt(String prefix, long at) {
        Map<String, String> values = new TreeMap<>();
        keys(prefix).forEach(key -> valueAt(key, at).ifPresent(value -> values.put(key, value)));
        return values;
    }

    /** Returns whether a condition holds for the state at {@code from}, or at any later index. */
    boolean anyStateSince(long from, LongPredicate holdsAt) {
        return Stream.concat(
                        Stream.of(from), changes.stream().map(Change::index).filter(at -> at > from))
                .anyMatch(holdsAt::test);
    }
}
