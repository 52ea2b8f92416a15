package io.raftlite.protocol;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;

/**
 * A query for the keys that begin with {@code prefix} and follow {@code after}. Its result is a {@link Page}.
 *
 * <pre>
 *   u8 for each {@link Option}, 1 if it is set; u32 limit; then prefix and after as {@link BinaryFields}
 * </pre>
 *
 * @param limit the most items of the page
 */
public record Scan(String prefix, String after, int limit, Set<Option> options) {
    public static final int MAX_LIMIT = 1_000;

    private static final Option[] OPTIONS = Option.values();

    /** Changes what a scan returns. The order is that of their bytes. */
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
        /** The result is {@link Page#TOO_LONG} if it has more than a few values, or takes long to find. */
        SHORT
    }

    public Scan {
        options = Set.copyOf(options);
    }

    /** Reads one key. */
    public static Scan of(String key) {
        return new Scan(key, "", 1, Set.of(Option.EXACT));
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    public Scan with(Option option) {
        Set<Option> more = EnumSet.of(option);
        more.addAll(options);
        return new Scan(prefix, after, limit, more);
    }

    public ByteBuffer encoded() {
        return BinaryFields.of(out -> {
            for (Option option : OPTIONS) {
                out.writeBoolean(has(option));
            }
            out.writeInt(limit);
            BinaryFields.writeText(prefix, out);
            BinaryFields.writeText(after, out);
        });
    }

    /** Reads a scan without moving the buffer's position, or throws an {@link IllegalArgumentException}. */
    public static Scan decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.duplicate();
        try {
            Set<Option> options = EnumSet.noneOf(Option.class);
            for (Option option : OPTIONS) {
                if (in.get() != 0) {
                    options.add(option);
                }
            }
            int limit = in.getInt();
            Scan scan = new Scan(BinaryFields.readText(in), BinaryFields.readText(in), limit, options);
            BinaryFields.requireEnd(in);
            return scan;
        } catch (BufferUnderflowException incomplete) {
            throw new IllegalArgumentException("a scan is incomplete", incomplete);
        }
    }
}
