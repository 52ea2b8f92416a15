package io.raftlite.typed;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * The copy of a state, as one flat sequence of references. Commands wait while it is made. Live objects would make each garbage collection
 * long, and garbage would make them many, so it creates no object for a record or a small collection:
 *
 * <pre>
 *   Order(id, [a, b])   becomes   Header(2) order Header(2) a b
 * </pre>
 *
 * <p>The thread that writes the copy builds a <em>stand-in</em> for one value after the other. {@link ValueFormat#write} and {@link
 * ValueFormat#isDefault} take it, in the formats of its type for every {@link EncodingPurpose}. One thread fills a copy; then any may read it.
 */
final class StateCopy {
    /** Stands for the value that is built of the next values. */
    record Header(int size, Function<Object[], Object> build) {}

    /** The elements of a collection, or the entries of a map. */
    record CapturedCollection(CollectionShape shape, List<Object> elements) {}

    private static final int BLOCK_SIZE = 1024;
    private static final int MIN_LARGE_SIZE = 32;
    private static final List<Header> SMALL_COLLECTIONS = smallCollections();

    private final ByteArrayCapture arrays;
    private final List<Object[]> blocks = new ArrayList<>();
    private int size;

    StateCopy(ByteArrayCapture arrays) {
        this.arrays = arrays;
    }

    private static List<Header> smallCollections() {
        List<Header> headers = new ArrayList<>();
        for (CollectionShape shape : CollectionShape.values()) {
            for (int count = 0; count < MIN_LARGE_SIZE; count++) {
                headers.add(new Header(count, all -> new CapturedCollection(shape, Arrays.asList(all))));
            }
        }
        return headers;
    }

    /** Adds a header, or a value that cannot change. */
    void add(Object reference) {
        if (size / BLOCK_SIZE == blocks.size()) {
            blocks.add(new Object[BLOCK_SIZE]);
        }
        blocks.get(size / BLOCK_SIZE)[size % BLOCK_SIZE] = reference;
        size++;
    }

    /** Adds any value, and returns whether the copy shares it. An immutable one is not touched, because that would be a cache miss. */
    boolean add(ValueFormat format, Object value) {
        int start = size;
        boolean isShared = format.isImmutable() || format.capture(value, this);
        if (isShared) {
            size = start;
            add(value);
        }
        return isShared;
    }

    void addBytes(byte[] bytes) {
        add(arrays.capture(bytes));
    }

    @SuppressWarnings("EnumOrdinal") // The headers are in that order.
    void addAll(CollectionFormat format, CollectionShape shape, Collection<?> all) {
        int count = all.size();
        if (count >= MIN_LARGE_SIZE) {
            new LargeCollection(shape, count).fill(format, all);
            return;
        }
        add(SMALL_COLLECTIONS.get(shape.ordinal() * MIN_LARGE_SIZE + count));
        if (all instanceof ArrayList<?> list) {
            for (int i = 0; i < count; i++) {
                format.captureElement(list.get(i), this);
            }
        } else {
            all.forEach(one -> format.captureElement(one, this));
        }
    }

    /** Returns the stand-in of the first value. */
    Object standIn() {
        return new Cursor(0).next();
    }

    /** Builds its elements one at a time, in any order. */
    private final class LargeCollection extends AbstractList<Object> {
        private final CollectionShape shape;
        private final int count;

        /** In blocks, because one huge array would start a collection of the whole heap. */
        private final List<int[]> starts = new ArrayList<>(1);

        private int end;

        LargeCollection(CollectionShape shape, int count) {
            this.shape = shape;
            this.count = count;
        }

        void fill(CollectionFormat format, Collection<?> all) {
            StateCopy.this.add(this);
            int index = 0;
            for (Object one : all) {
                if (index % BLOCK_SIZE == 0) {
                    starts.add(new int[Math.min(BLOCK_SIZE, count - index)]);
                }
                starts.get(index / BLOCK_SIZE)[index % BLOCK_SIZE] = size;
                format.captureElement(one, StateCopy.this);
                index++;
            }
            end = size;
        }

        @Override
        public Object get(int index) {
            return new Cursor(starts.get(index / BLOCK_SIZE)[index % BLOCK_SIZE]).next();
        }

        @Override
        public int size() {
            return count;
        }
    }

    private final class Cursor {
        private int position;

        Cursor(int position) {
            this.position = position;
        }

        Object next() {
            Object first = blocks.get(position / BLOCK_SIZE)[position % BLOCK_SIZE];
            position++;
            if (first instanceof LargeCollection large) {
                position = large.end;
                return new CapturedCollection(large.shape, large);
            }
            if (!(first instanceof Header header)) {
                return first;
            }
            Object[] parts = new Object[header.size];
            for (int i = 0; i < parts.length; i++) {
                parts[i] = next();
            }
            return header.build.apply(parts);
        }
    }
}
