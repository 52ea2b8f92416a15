package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import io.raftlite.protocol.Page;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.Scan.Option;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs one {@link Scan}. It visits the keys, and the first key of each folder. It then searches for the end of the folder, which may have millions. */
final class KeyScanner {
    private static final int SHORT_BYTES = 32 << 10;

    /** A short scan may share its batch with a thousand others, so it may visit only so many keys. */
    private static final int SHORT_STEPS = Scan.MAX_LIMIT + 1;

    private final Scan scan;
    private final Keyspace keys;
    private final byte[] wanted;
    private Iterator<byte[]> items;
    private long stepsLeft;

    /** The folder of the last item, or empty. */
    private String folder = "";

    private KeyScanner(Scan scan, Keyspace keys) {
        this.scan = scan;
        this.keys = keys;
        this.wanted = PackedItem.probe(scan.prefix());
        this.items = keys.from(first());
        this.stepsLeft = scan.has(Option.SHORT) ? SHORT_STEPS : Long.MAX_VALUE;
    }

    /** @param nowMillis the log time */
    static Page run(Scan scan, Keyspace keys, long nowMillis) {
        KeyScanner scanner = new KeyScanner(scan, keys);
        Page page = scan.has(Option.COUNT) ? new Page(List.of(), false, scanner.count()) : scanner.page(nowMillis);
        return scanner.stepsLeft < 0 ? Page.TOO_LONG : page;
    }

    private Page page(long nowMillis) {
        List<Page.Item> page = new ArrayList<>();
        long length = 0;
        for (byte[] found = next(); found != null; found = next()) {
            if (page.size() == scan.limit()) {
                return new Page(page, true, 0);
            }
            Page.Item item = folder.isEmpty() ? describe(found, nowMillis) : Page.Item.folder(folder);
            length += item.key().length() + item.value().length();
            if (length > SHORT_BYTES && scan.has(Option.SHORT)) {
                return Page.TOO_LONG;
            }
            if (length > KeyValueMachine.MAX_LISTING_BYTES && !page.isEmpty()) {
                return new Page(page, true, 0);
            }
            page.add(item);
        }
        return new Page(page, false, 0);
    }

    private Page.Item describe(byte[] item, long nowMillis) {
        Content value = scan.has(Option.KEYS) ? Content.EMPTY : PackedItem.content(item);
        Leases.Lease lease = PackedItem.lease(item) == 0 ? null : keys.leases().get(PackedItem.lease(item));
        return new Page.Item(Leases.Lease.describe(item, value, lease, nowMillis), PackedItem.version(item), false);
    }

    private long count() {
        if (!scan.has(Option.CHILDREN) && !scan.has(Option.LEASED)) {
            return keys.count(first(), KeyOrder.afterAllWith(scan.prefix()));
        }
        long count = 0;
        while (next() != null) {
            count++;
        }
        return count;
    }

    /** Returns a probe for the lowest key that may be part of the result. */
    private byte[] first() {
        String after = scan.after();
        if (after.isEmpty() || after.compareTo(scan.prefix()) < 0) {
            return wanted;
        }
        String itsFolder = after.startsWith(scan.prefix()) ? folderOf(after) : "";
        return itsFolder.isEmpty() ? PackedItem.probe(after + '\0') : KeyOrder.afterAllWith(itsFolder);
    }

    /** Returns the folder that stands for a key with the prefix; empty if there is none. */
    private String folderOf(String key) {
        return key.substring(
                0, scan.has(Option.CHILDREN) ? key.indexOf('/', scan.prefix().length()) + 1 : 0);
    }

    private byte @Nullable [] next() {
        if (!folder.isEmpty()) {
            items = keys.from(KeyOrder.afterAllWith(folder));
        }
        while (items.hasNext() && stepsLeft-- > 0) {
            byte[] item = items.next();
            if (scan.has(Option.EXACT) ? KeyOrder.compare(item, wanted) != 0 : !PackedItem.startsWith(item, wanted)) {
                return null;
            }
            if (!scan.has(Option.LEASED) || PackedItem.isOfLease(item)) {
                folder = scan.has(Option.CHILDREN) ? folderOf(PackedItem.key(item)) : "";
                return item;
            }
        }
        return null;
    }
}
