package io.raftlite.protocol;

/**
 * Estimates memory, for a 64-bit JVM with a heap below 32 GiB.
 *
 * <p>The <i>footprint</i> of a key and its value is what they took in release 1.5, as strings. It depends only on the texts, and
 * decides inside {@code apply} whether a restore fits. So it must never change: members of two releases would decide differently.
 */
public final class MemoryFootprint {
    /** A lease with its entries in the tables and the queue. A key with its own TTL has one. */
    public static final int LEASE_BYTES = 288;

    /** A key in the set of its lease. */
    public static final int LEASED_KEY_BYTES = 48;

    /** The fields before the key in the array that holds a key and its value. */
    public static final int ITEM_HEADER_BYTES = 20;

    private static final int RESERVED_PART = 10;

    private static final int ITEM_BYTES = 168;

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int STRING_BYTES = 24;

    /** How many characters of a string are sampled. Not all are checked, because this runs for every command. */
    private static final int SAMPLES = 16;

    private static final int LAST_OF_LATIN = 0xFF;

    /** Some garbage collectors give a large array whole regions, of 1 MiB each if the heap is small. */
    private static final int REGION_BYTES = 1 << 20;

    private MemoryFootprint() {}

    /** Returns the footprint of a key without its value. */
    public static long ofKey(String key) {
        return ITEM_BYTES + of(key);
    }

    /** Returns the footprint of a string's characters: two bytes each, unless all are in Latin-1. */
    public static long of(String text) {
        return inRegions(isWide(text) ? 2L * text.length() : text.length());
    }

    public static long of(Content value) {
        return value.isBinary() ? inRegions(value.length()) : of(value.text());
    }

    /** Returns the footprint of a key and a value in ASCII. */
    public static long ofAscii(int keyLength, int valueLength) {
        return ITEM_BYTES + inRegions(keyLength) + inRegions(valueLength);
    }

    /** Returns the heap that a string really takes. */
    public static long ofString(String text) {
        return STRING_BYTES + ARRAY_HEADER_BYTES + of(text);
    }

    /** Returns the heap that an array with a {@link #paddedLength} really takes. */
    public static long ofArray(byte[] array) {
        return inRegions((long) ARRAY_HEADER_BYTES + array.length);
    }

    /** Returns the heap that the array of a key and its value takes, without padding. */
    public static long ofItem(int keyBytes, int valueBytes) {
        return inRegions((long) ARRAY_HEADER_BYTES + ITEM_HEADER_BYTES + keyBytes + valueBytes);
    }

    /** Returns how much of a store's limit any client may fill. The last tenth is reserved for clients with few keys. */
    public static long unreservedBytes(long limitBytes) {
        return limitBytes - limitBytes / RESERVED_PART;
    }

    /** Returns the length of the longest array that takes no more heap than one of this length. */
    public static int paddedLength(int length) {
        return (length + Long.BYTES - 1) & -Long.BYTES;
    }

    /** Returns the heap that an object of this size takes. */
    private static long inRegions(long bytes) {
        return bytes <= REGION_BYTES / 2 ? bytes : (bytes + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES;
    }

    /** Samples a string for characters beyond Latin-1. It may miss a few. */
    private static boolean isWide(String text) {
        int step = text.length() / SAMPLES + 1;
        for (int i = 0; i < text.length(); i += step) {
            if (text.charAt(i) > LAST_OF_LATIN) {
                return true;
            }
        }
        return false;
    }
}
