package io.raftlite.node.store;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A command that has changed too much for one event. Only some prefixes are kept, which together cover its keys, so that the watches of
 * other keys continue. Not changed any more once it is published.
 */
final class HistoryGap {
    private static final int MAX_PREFIXES = 256;
    private static final int MAX_LENGTH = 128;

    private final long index;
    private Set<String> prefixes = new HashSet<>();
    private int length = MAX_LENGTH;

    HistoryGap(long index) {
        this.index = index;
    }

    long index() {
        return index;
    }

    /** Adds a key, or all keys with a prefix. */
    void add(String prefix) {
        prefixes.add(shortened(prefix));
        while (prefixes.size() > MAX_PREFIXES) {
            length--;
            prefixes = prefixes.stream().map(this::shortened).collect(Collectors.toCollection(HashSet::new));
        }
    }

    private String shortened(String prefix) {
        return prefix.substring(0, Math.min(length, prefix.length()));
    }

    boolean mayConcern(WatchScope scope) {
        return prefixes.stream().anyMatch(prefix -> scope.text().startsWith(prefix) || scope.covers(prefix));
    }
}
