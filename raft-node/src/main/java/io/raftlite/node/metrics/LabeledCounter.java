package io.raftlite.node.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjLongConsumer;

/** Counts events by a label, which is one of a fixed set. Thread-safe. */
final class LabeledCounter {
    private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

    /** @param shown the labels that are exported with the count 0 before their first event */
    LabeledCounter(String... shown) {
        for (String label : shown) {
            counts.put(label, new LongAdder());
        }
    }

    void add(String label) {
        LongAdder known = counts.get(label);
        (known == null ? counts.computeIfAbsent(label, _ -> new LongAdder()) : known).increment();
    }

    void forEach(ObjLongConsumer<String> reader) {
        counts.forEach((label, count) -> reader.accept(label, count.sum()));
    }
}
