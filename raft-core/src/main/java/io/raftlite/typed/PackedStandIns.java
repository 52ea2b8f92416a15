package io.raftlite.typed;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Many {@linkplain ValueFormat#capture stand-ins} in few arrays. A garbage collection takes time for each live object, and with several
 * objects for each of a million records, its pause would depose a leader. So each stand-in is flattened, and {@link #get} builds it again:
 *
 * <pre>
 *   [null, [a, b], record]   becomes   Header(3) null Header(2) a b record
 * </pre>
 *
 * <p>One thread adds all stand-ins; then any thread may read them.
 */
final class PackedStandIns extends AbstractList<Object> {
    /** A smaller collection is not packed by itself, but by the large one that contains it. */
    static final int MIN_SIZE = 32;

    private static final int BLOCK_SIZE = 256;

    /** @param shape null for an array */
    private record Header(@Nullable CollectionShape shape, int size, boolean isMap) {}

    private final Map<Header, Header> headers = new HashMap<>();
    private final List<ArrayList<Object>> blocks = new ArrayList<>();

    /** The position of each stand-in in its block. */
    private final int[] starts;

    private int size;

    PackedStandIns(int capacity) {
        this.starts = new int[capacity];
    }

    @Override
    public boolean add(Object standIn) {
        if (size % BLOCK_SIZE == 0) {
            blocks.add(new ArrayList<>());
        }
        ArrayList<Object> block = blocks.get(size / BLOCK_SIZE);
        starts[size++] = block.size();
        flatten(standIn, block);
        if (size % BLOCK_SIZE == 0 || size == starts.length) {
            block.trimToSize();
        }
        return true;
    }

    private void flatten(Object standIn, List<Object> block) {
        if (standIn instanceof Object[] parts) {
            block.add(headers.computeIfAbsent(new Header(null, parts.length, false), same -> same));
            for (Object part : parts) {
                flatten(part, block);
            }
        } else if (standIn instanceof CapturedCollection small && small.size() < MIN_SIZE) {
            block.add(headers.computeIfAbsent(
                    new Header(small.shape(), small.size(), !small.values().isEmpty()), same -> same));
            small.elements().forEach(element -> flatten(element, block));
            small.values().forEach(value -> flatten(value, block));
        } else {
            block.add(standIn);
        }
    }

    @Override
    public Object get(int index) {
        return next(blocks.get(index / BLOCK_SIZE).listIterator(starts[index]));
    }

    private static Object next(Iterator<Object> block) {
        Object first = block.next();
        if (!(first instanceof Header header)) {
            return first;
        }
        Object[] parts = next(block, header.size);
        return header.shape == null
                ? parts
                : new CapturedCollection(
                        header.shape,
                        Arrays.asList(parts),
                        header.isMap ? Arrays.asList(next(block, header.size)) : List.of());
    }

    private static Object[] next(Iterator<Object> block, int count) {
        Object[] parts = new Object[count];
        for (int i = 0; i < count; i++) {
            parts[i] = next(block);
        }
        return parts;
    }

    @Override
    public int size() {
        return size;
    }
}
