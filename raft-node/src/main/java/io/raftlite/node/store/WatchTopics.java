package io.raftlite.node.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The index from a key to the topics that watch it. One thread changes it, and any thread may search. */
final class WatchTopics {
    private final Map<String, WatchTopic> keys = new ConcurrentHashMap<>();
    private final NavigableMap<String, WatchTopic> prefixes = new ConcurrentSkipListMap<>();
    /** Lets commands skip the search while nobody watches. */
    private volatile boolean isEmpty = true;

    boolean isEmpty() {
        return isEmpty;
    }

    private Map<String, WatchTopic> like(WatchScope scope) {
        return scope.isPrefix() ? prefixes : keys;
    }

    /** Returns the topic of a scope, which is created if there is none. */
    WatchTopic open(WatchScope scope) {
        isEmpty = false;
        return like(scope).computeIfAbsent(scope.text(), _ -> new WatchTopic(scope));
    }

    /** Removes the topic of a scope if nobody watches it any more. */
    void closeUnused(WatchScope scope) {
        like(scope).computeIfPresent(scope.text(), (text, topic) -> topic.isUnused() ? null : topic);
        isEmpty = keys.isEmpty() && prefixes.isEmpty();
    }

    List<WatchTopic> all() {
        List<WatchTopic> all = new ArrayList<>(keys.values());
        all.addAll(prefixes.values());
        return all;
    }

    /** Returns whether a key is watched. */
    boolean haveAny(String key) {
        return keys.containsKey(key) || prefixOf(key, key) != null;
    }

    void forEachOf(String key, Consumer<WatchTopic> action) {
        WatchTopic own = keys.get(key);
        if (own != null) {
            action.accept(own);
        }
        for (WatchTopic topic = prefixOf(key, key); topic != null; ) {
            action.accept(topic);
            String prefix = topic.scope().text();
            topic = prefix.isEmpty() ? null : prefixOf(key, prefix.substring(0, prefix.length() - 1));
        }
    }

    /**
     * Returns the topic with the longest watched prefix of a key, among the prefixes of {@code longest}, which is
     * itself one of the key.
     *
     * <p>In sorted order, every string between a prefix of the key and the key begins with that prefix. So if the next
     * lower entry is no prefix of the key, then no entry longer than their common part is.
     */
    private @Nullable WatchTopic prefixOf(String key, String longest) {
        String candidate = longest;
        while (true) {
            Map.Entry<String, WatchTopic> below = prefixes.floorEntry(candidate);
            if (below == null) {
                return null;
            }
            int common = common(key, below.getKey());
            if (common == below.getKey().length()) {
                return below.getValue();
            }
            candidate = key.substring(0, common);
        }
    }

    private static int common(String one, String other) {
        int length = 0;
        while (length < one.length() && length < other.length() && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }
}
