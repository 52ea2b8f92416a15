package io.raftlite.node.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts reads of keys by their prefix up to the first slash. */
final class KeyReadCounts {
    /** The label for all prefixes that are too long, or beyond the maximum number. */
    static final String OTHERS = "(others)";

    private static final int MAX_PREFIXES = 1_000;
    private static final int MAX_BYTES = 128;

    private final Map<ByteBuffer, LongAdder> counts = new ConcurrentHashMap<>();
    private final LongAdder others = new LongAdder();

    /** Counts a read without retaining the buffer. Called for each read, so it decodes no string. */
    void count(ByteBuffer key) {
        ByteBuffer prefix = key.slice(key.position(), prefixBytes(key));
        LongAdder known = counts.get(prefix);
        if (known != null) {
            known.increment();
        } else if (counts.size() >= MAX_PREFIXES || prefix.remaining() > MAX_BYTES) {
            others.increment();
        } else {
            ByteBuffer copy =
                    ByteBuffer.allocate(prefix.remaining()).put(prefix).flip();
            counts.computeIfAbsent(copy, _ -> new LongAdder()).increment();
        }
    }

    private static int prefixBytes(ByteBuffer key) {
        for (int position = key.position(); position < key.limit(); position++) {
            if (key.get(position) == '/') {
                return position + 1 - key.position();
            }
        }
        return 0;
    }

    /** Returns the counts since the start; keys without a slash have the empty prefix. */
    Map<String, Long> all() {
        Map<String, Long> all = new TreeMap<>();
        counts.forEach((prefix, count) ->
                all.put(StandardCharsets.UTF_8.decode(prefix.duplicate()).toString(), count.sum()));
        if (others.sum() > 0) {
            all.put(OTHERS, others.sum());
        }
        return all;
    }
}
