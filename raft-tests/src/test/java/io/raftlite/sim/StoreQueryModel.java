package io.raftlite.sim;

import io.raftlite.node.kv.Reply;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.Page;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.Scan.Option;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Predicts the results of queries from a {@link StoreModel}, at one log time. */
record StoreQueryModel(StoreModel store, long timeMillis) {
    private static final byte GET = 1;
    private static final byte WAITER = 4;
    private static final byte SCAN = 11;

    /** Requires that a query has the predicted result. */
    void require(long index, ByteBuffer query, ByteBuffer result) {
        ByteBuffer in = query.duplicate();
        byte kind = in.get();
        switch (kind) {
            case GET -> require(index, "get", store.get(rest(in)), Reply.decode(result));
            case WAITER -> {
                QueueQuery waiter = QueueQuery.decode(in);
                require(index, waiter, position(waiter.name() + "/", waiter.key()), Reply.decode(result));
            }
            case SCAN -> {
                Scan scan = decodeScan(in);
                require(index, scan, scan(scan), Page.decode(result));
            }
            default -> throw new IllegalArgumentException("the model lacks the query " + kind);
        }
    }

    private static void require(long index, Object query, Record predicted, Record seen) {
        SafetyChecker.require(
                seen.equals(predicted),
                () -> "a query has the result of the model: at index " + index + ", " + query + " was " + seen
                        + ", and not " + predicted);
    }

    private Page scan(Scan scan) {
        Set<Option> options = scan.options();
        TreeMap<String, Page.Item> found = new TreeMap<>();
        store.keys().forEach((name, key) -> {
            boolean matches =
                    options.contains(Option.EXACT) ? name.equals(scan.prefix()) : name.startsWith(scan.prefix());
            if (!matches || (options.contains(Option.LEASED) && key.lease() == 0)) {
                return;
            }
            int slash = name.indexOf('/', scan.prefix().length());
            Page.Item item = options.contains(Option.CHILDREN) && slash >= 0
                    ? folder(name.substring(0, slash + 1))
                    : item(name, key, options.contains(Option.KEYS));
            found.put(item.key(), item);
        });
        List<Page.Item> items = List.copyOf(found.tailMap(scan.after(), false).values());
        return options.contains(Option.COUNT)
                ? new Page(List.of(), false, items.size())
                : new Page(items.stream().limit(scan.limit()).toList(), items.size() > scan.limit(), 0);
    }

    private static Page.Item folder(String name) {
        return new Page.Item(new ExportWriter.Item(name, Content.EMPTY, OptionalLong.empty(), false), 0, true);
    }

    /** A key whose TTL is over stays until the next command removes it. */
    private Page.Item item(String name, StoreModel.Key key, boolean isKeyAlone) {
        long endMillis = store.endMillis(key);
        OptionalLong left = endMillis == StoreModel.NEVER
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, endMillis - timeMillis));
        Content value = isKeyAlone ? Content.EMPTY : key.value();
        return new Page.Item(new ExportWriter.Item(name, value, left, key.lease() != 0), key.version(), false);
    }

    private Reply position(String prefix, String waiter) {
        if (!store.keys().containsKey(waiter) || store.keys().get(waiter).lease() == 0) {
            return new Reply(Reply.Outcome.NOT_FOUND, "", 0);
        }
        List<String> ahead = store.appendedBefore(prefix, waiter).stream()
                .filter(name -> store.keys().get(name).lease() != 0)
                .toList();
        return new Reply(Reply.Outcome.OK, ahead.isEmpty() ? "" : ahead.get(0), ahead.size());
    }

    private static Scan decodeScan(ByteBuffer in) {
        Set<Option> options = EnumSet.noneOf(Option.class);
        for (Option option : Option.values()) {
            if (in.get() != 0) {
                options.add(option);
            }
        }
        int limit = in.getInt();
        return new Scan(text(in), text(in), limit, options);
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static String rest(ByteBuffer in) {
        return StandardCharsets.UTF_8.decode(in).toString();
    }
}
