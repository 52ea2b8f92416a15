package io.raftlite.node.kv;

import io.raftlite.protocol.BinaryFields;
import io.raftlite.protocol.Content;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A query for the keys that begin with {@code prefix} and follow {@code after}. Its result is a {@link Page}.
 *
 * @param limit the most items of the page
 */
public record Scan(String prefix, String after, int limit, Set<Option> options) {
    /** Changes what a scan returns. */
    public enum Option {
        /** Only the key that equals the prefix. */
        EXACT,
        /** Only the keys that belong to the lease of a client. */
        LEASED,
        /** The keys with a further slash after the prefix are one folder, whose name ends with that slash. */
        CHILDREN,
        /** No values. */
        KEYS,
        /** No items, but their number, without a limit. */
        COUNT,
        /** The page ends after a few values, and is empty if its first one is large. */
        SHORT
    }

    private static final int SHORT_BYTES = 32 << 10;

    public Scan {
        options = Set.copyOf(options);
    }

    /** Reads one key. */
    public static Scan of(String key) {
        return new Scan(key, "", 1, Set.of(Option.EXACT));
    }

    public Scan with(Option option) {
        Set<Option> more = EnumSet.of(option);
        more.addAll(options);
        return new Scan(prefix, after, limit, more);
    }

    public ByteBuffer encoded() {
        return BinaryFields.of(out -> {
            out.writeByte(Query.SCAN);
            for (Option option : Option.values()) {
                out.writeBoolean(options.contains(option));
            }
            out.writeInt(limit);
            BinaryFields.writeText(prefix, out);
            BinaryFields.writeText(after, out);
        });
    }

    /** Decodes what follows the first byte. */
    static Scan decode(ByteBuffer in) {
        Set<Option> options = EnumSet.noneOf(Option.class);
        for (Option option : Option.values()) {
            if (in.get() != 0) {
                options.add(option);
            }
        }
        int limit = in.getInt();
        return new Scan(BinaryFields.readText(in), BinaryFields.readText(in), limit, options);
    }

    /** @param nowMillis the log time */
    Page execute(Keyspace keys, long nowMillis) {
        if (options.contains(Option.COUNT)) {
            return new Page(List.of(), false, count(keys));
        }
        List<Page.Item> items = new ArrayList<>();
        long length = 0;
        Walk walk = new Walk(keys);
        for (byte[] found = walk.next(); found != null; found = walk.next()) {
            if (items.size() == limit) {
                return new Page(items, true, 0);
            }
            Page.Item item = walk.folder.isEmpty() ? describe(found, keys, nowMillis) : Page.Item.folder(walk.folder);
            length += item.key().length() + item.value().length();
            if (options.contains(Option.SHORT)
                    ? length > SHORT_BYTES
                    : length > KeyValueMachine.MAX_LISTING_BYTES && !items.isEmpty()) {
                return new Page(items, true, 0);
            }
            items.add(item);
        }
        return new Page(items, false, 0);
    }

    private Page.Item describe(byte[] item, Keyspace keys, long nowMillis) {
        Content value = options.contains(Option.KEYS) ? Content.EMPTY : PackedItem.content(item);
        Leases.Lease lease = PackedItem.lease(item) == 0 ? null : keys.leases().get(PackedItem.lease(item));
        return new Page.Item(Leases.Lease.describe(item, value, lease, nowMillis), PackedItem.version(item), false);
    }

    private long count(Keyspace keys) {
        if (!options.contains(Option.CHILDREN) && !options.contains(Option.LEASED)) {
            return keys.count(first(), KeyOrder.afterAllWith(prefix));
        }
        long count = 0;
        for (Walk walk = new Walk(keys); walk.next() != null; ) {
            count++;
        }
        return count;
    }

    /** Returns a probe for the lowest key that may be part of the result. */
    private byte[] first() {
        if (after.isEmpty() || after.compareTo(prefix) < 0) {
            return PackedItem.probe(prefix);
        }
        String folder = after.startsWith(prefix) ? folderOf(after) : "";
        return folder.isEmpty() ? PackedItem.probe(after + '\0') : KeyOrder.afterAllWith(folder);
    }

    /** Returns the folder that stands for a key with the prefix; empty if there is none. */
    private String folderOf(String key) {
        return key.substring(0, options.contains(Option.CHILDREN) ? key.indexOf('/', prefix.length()) + 1 : 0);
    }

    /** Visits the keys, and the first key of each folder. It then searches for the end of the folder, which may have millions. */
    private final class Walk {
        private final Keyspace keys;
        private final byte[] wanted = PackedItem.probe(prefix);
        private Iterator<byte[]> items;

        /** The folder of the last item, or empty. */
        private String folder = "";

        Walk(Keyspace keys) {
            this.keys = keys;
            this.items = keys.from(first());
        }

        byte @Nullable [] next() {
            if (!folder.isEmpty()) {
                items = keys.from(KeyOrder.afterAllWith(folder));
            }
            while (items.hasNext()) {
                byte[] item = items.next();
                if (options.contains(Option.EXACT)
                        ? KeyOrder.compare(item, wanted) != 0
                        : !PackedItem.startsWith(item, wanted)) {
                    return null;
                }
                if (!options.contains(Option.LEASED) || PackedItem.isOfLease(item)) {
                    folder = options.contains(Option.CHILDREN) ? folderOf(PackedItem.key(item)) : "";
                    return item;
                }
            }
            return null;
        }
    }
}
