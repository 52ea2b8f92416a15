package io.raftlite.node.kv;

import io.raftlite.protocol.BinaryFields;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A part of the store, sorted by key.
 *
 * @param items the keys that were found
 * @param more whether there are more keys with the prefix after the last item
 */
public record Listing(List<Item> items, boolean more) {
    /** The maximum number of items in a listing. */
    public static final int MAX_ITEMS = 1_000;

    /** A key with its value; the version is the index of the command that last changed it. */
    public record Item(String key, String value, long version) {}

    public Listing {
        items = List.copyOf(items);
    }

    /** Decodes the result of {@link KeyValueMachine} for a listing. */
    public static Listing decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.duplicate();
        boolean more = in.get() != 0;
        List<Item> items = new ArrayList<>();
        while (in.hasRemaining()) {
            items.add(new Item(BinaryFields.readText(in), BinaryFields.readText(in), in.getLong()));
        }
        return new Listing(items, more);
    }

    ByteBuffer encode() {
        return BinaryFields.of(out -> {
            out.writeBoolean(more);
            for (Item item : items) {
                BinaryFields.writeText(item.key, out);
                BinaryFields.writeText(item.value, out);
                out.writeLong(item.version);
            }
        });
    }
}
