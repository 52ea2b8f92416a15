package io.raftlite.node.kv;

import static io.raftlite.node.kv.PackedItem.KEY_AT;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Sorts the keys of {@linkplain PackedItem items} like {@link String#compareTo}, because every release refuses a snapshot in another order.
 *
 * <p>That is the order of UTF-16, whose surrogates come before U+E000. So the lead bytes EE and EF of UTF-8 rank after F0 to F4.
 */
final class KeyOrder {
    private static final int FIRST_LATE = 0xEE;
    private static final int LATE_BYTES = 2;

    private KeyOrder() {}

    static int compare(byte[] one, byte[] other) {
        int common = commonLength(one, other);
        int oneLength = PackedItem.keyLength(one);
        int otherLength = PackedItem.keyLength(other);
        return common == oneLength || common == otherLength
                ? oneLength - otherLength
                : rank(one[KEY_AT + common]) - rank(other[KEY_AT + common]);
    }

    /** Returns a probe that follows all keys with a prefix, and precedes all later ones. UTF-8 never has its last byte twice in a row. */
    static byte[] afterAllWith(String prefix) {
        byte[] text = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(text, text.length + 2);
        Arrays.fill(key, text.length, key.length, (byte) (FIRST_LATE + LATE_BYTES - 1));
        return PackedItem.of(key, new byte[0], 0, 0);
    }

    /** Returns the length of the prefix that two keys have in common. */
    static int commonLength(byte[] one, byte[] other) {
        int length = Math.min(PackedItem.keyLength(one), PackedItem.keyLength(other));
        int mismatch = Arrays.mismatch(one, KEY_AT, KEY_AT + length, other, KEY_AT, KEY_AT + length);
        return mismatch < 0 ? length : mismatch;
    }

    /** Returns a number from the four bytes after a prefix. Of two keys with that prefix, the one with the lower number comes first. */
    static int slice(byte[] item, int prefixLength) {
        int length = PackedItem.keyLength(item);
        int slice = 0;
        for (int position = prefixLength; position < prefixLength + Integer.BYTES; position++) {
            slice = slice << Byte.SIZE | (position < length ? rank(item[KEY_AT + position]) : 0);
        }
        return slice ^ Integer.MIN_VALUE;
    }

    private static int rank(byte letter) {
        int unsigned = Byte.toUnsignedInt(letter);
        if (unsigned < FIRST_LATE) {
            return unsigned;
        }
        return unsigned < FIRST_LATE + LATE_BYTES ? unsigned - FIRST_LATE + 256 - LATE_BYTES : unsigned - LATE_BYTES;
    }
}
