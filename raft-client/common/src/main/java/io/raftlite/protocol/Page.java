package io.raftlite.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The result of a {@link Scan}. All numbers are big-endian, and texts and values are {@link BinaryFields}:
 *
 * <pre>
 *   u8 more, u64 count, then for each item: key, value, i64 TTL in milliseconds or -1, u8 is leased, u64 version, u8 is a folder
 * </pre>
 *
 * @param more whether further keys follow the last item
 * @param count the result of a scan that only counts
 */
public record Page(List<Item> items, boolean more, long count) {
    /** The result of a {@linkplain Scan.Option#SHORT short} scan that would be long. No other page has no items, and yet more. */
    public static final Page TOO_LONG = new Page(List.of(), true, 0);

    private static final long NO_TTL = -1;

    /**
     * A key, or a folder.
     *
     * @param stored has the empty value if the scan wants keys alone, and for a folder
     * @param version 0 for a folder
     */
    public record Item(ExportWriter.Item stored, long version, boolean isFolder) {
        public static Item folder(String name) {
            return new Item(new ExportWriter.Item(name, Content.EMPTY, OptionalLong.empty(), false), 0, true);
        }

        public String key() {
            return stored.key();
        }

        public Content value() {
            return stored.value();
        }
    }

    public Page {
        items = List.copyOf(items);
    }

    /** Returns the length of all keys and values. */
    public long length() {
        return items.stream()
                .mapToLong(item -> item.key().length() + item.value().length())
                .sum();
    }

    /** Returns whether these are the bytes of {@link #TOO_LONG}. */
    public static boolean isTooLong(ByteBuffer bytes) {
        return bytes.remaining() == 1 + Long.BYTES && bytes.get(bytes.position()) != 0;
    }

    public static Page decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.duplicate();
        boolean more = in.get() != 0;
        long count = in.getLong();
        List<Item> items = new ArrayList<>();
        while (in.hasRemaining()) {
            String key = BinaryFields.readText(in);
            Content value = BinaryFields.readContent(in);
            long ttlMillis = in.getLong();
            OptionalLong ttl = ttlMillis == NO_TTL ? OptionalLong.empty() : OptionalLong.of(ttlMillis);
            items.add(new Item(new ExportWriter.Item(key, value, ttl, in.get() != 0), in.getLong(), in.get() != 0));
        }
        return new Page(items, more, count);
    }

    public ByteBuffer encode() {
        return BinaryFields.of(out -> {
            out.writeBoolean(more);
            out.writeLong(count);
            for (Item item : items) {
                BinaryFields.writeText(item.key(), out);
                BinaryFields.writeContent(item.value(), out);
                out.writeLong(item.stored.ttlMillis().orElse(NO_TTL));
                out.writeBoolean(item.stored.isLeased());
                out.writeLong(item.version);
                out.writeBoolean(item.isFolder);
            }
        });
    }
}
