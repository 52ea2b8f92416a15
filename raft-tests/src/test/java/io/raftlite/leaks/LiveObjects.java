package io.raftlite.leaks;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The numbers of strongly reachable objects, by class, and again by class and the nearest field of Raft Lite that holds them. The
 * second count names a leak, and shows a few leaked strings among all that come and go.
 *
 * <p>A class histogram would not do: to allow for a bounded table, it would have to ignore all strings, arrays and entries of maps.
 */
final class LiveObjects {
    /** Weak references and their lists, what the JVM adds as it loads and compiles code, and earlier counts. */
    private static final Pattern NEVER_FOLLOWED = Pattern.compile(String.join(
            "|",
            "java.lang.ref.Reference.(referent|discovered)",
            "jdk.internal.ref.*",
            "java.lang.invoke.*",
            "java.lang.ClassLoader.*",
            ".*<resolved_references>",
            LiveObjects.class.getName() + ".counts"));

    private final Map<String, Integer> counts = new TreeMap<>();

    private LiveObjects() {}

    /** Counts all objects, except those that are reachable only through the {@code ignored} fields. */
    static LiveObjects count(HeapDump heap, Set<String> ignored) {
        Map<List<String>, Integer> byHolder = new HashMap<>();
        Map<String, Boolean> isIgnored = new HashMap<>();
        Set<Long> seen = new HashSet<>();
        Predicate<HeapDump.Reference> visit = reference -> heap.isObject(reference.target())
                && !isIgnored.computeIfAbsent(
                        reference.field(),
                        field -> ignored.contains(field)
                                || NEVER_FOLLOWED.matcher(field).matches())
                && seen.add(reference.target());
        // Static fields come first, so that the holder of an object rarely depends on what a thread is doing.
        for (List<HeapDump.Reference> roots : List.of(heap.statics(), heap.otherRoots())) {
            Queue<HeapDump.Reference> open =
                    new ArrayDeque<>(roots.stream().filter(visit).toList());
            while (!open.isEmpty()) {
                HeapDump.Reference held = open.remove();
                byHolder.merge(List.of(held.field(), heap.className(held.target())), 1, Integer::sum);
                for (HeapDump.Reference next : heap.references(held.target())) {
                    if (visit.test(next)) {
                        open.add(
                                next.field().startsWith("io.raftlite.")
                                        ? next
                                        : new HeapDump.Reference(held.field(), next.target()));
                    }
                }
            }
        }
        LiveObjects live = new LiveObjects();
        byHolder.forEach((key, count) -> {
            live.counts.put(String.join(" holds ", key), count);
            live.counts.merge("the heap holds " + key.get(1), count, Integer::sum);
        });
        return live;
    }

    /** Returns those of these counts that exceed one of {@code earlier} by at least {@code least}. */
    LiveObjects grownSince(LiveObjects earlier, int least) {
        LiveObjects grown = new LiveObjects();
        earlier.counts.forEach((key, before) -> {
            int now = counts.getOrDefault(key, 0);
            if (now - before >= least) {
                grown.counts.put(key, now);
            }
        });
        return grown;
    }

    List<String> lines() {
        return counts.entrySet().stream()
                .map(count -> count.getKey() + ": " + count.getValue())
                .toList();
    }
}
