package io.raftlite.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of a {@link StoreTransaction}: one item for each step, or for each condition that did not hold.
 *
 * <pre>
 *   'T', u8 outcome, u16 number of items; for each: text key, u64 version, u8 1 and the text, or u8 0
 * </pre>
 */
public record StoreTransactionResult(Outcome outcome, List<Item> items) {
    /** The first byte of an encoded result, with which no other result of the store begins. */
    private static final char CODE = 'T';

    private static final Outcome[] OUTCOMES = Outcome.values();

    /** Whether the transaction was executed, or why not. */
    public enum Outcome {
        DONE('d'),
        /** A condition did not hold. Nothing has changed, as with the following outcomes. */
        COMPARE_FAILED('c'),
        /** A lease does not exist, or has expired; the item has its id as the version. */
        LEASE_EXPIRED('l'),
        /** The values to read exceed 1 MiB together. */
        TOO_LARGE('s'),
        /** A step reads a text, and the value is binary; the item has its key. */
        NOT_TEXT('b');

        private final char code;

        Outcome(char code) {
            this.code = code;
        }
    }

    /**
     * A key, and what is known of it.
     *
     * @param version of a key that was read or compared: the index of its last change, 0 if it has no value; of a
     *     removed key or prefix: the number of keys that it had; of any other: the index of the transaction
     * @param value the value of a key that was read or compared; of an appended key: the last one before it with the same
     *     prefix, if there is one
     */
    public record Item(String key, long version, Optional<Content> value) {}

    public StoreTransactionResult {
        items = List.copyOf(items);
    }

    public ByteBuffer encode() {
        return BinaryFields.of(out -> {
            out.writeByte(CODE);
            out.writeByte(outcome.code);
            out.writeShort(items.size());
            for (Item item : items) {
                BinaryFields.writeText(item.key, out);
                out.writeLong(item.version);
                out.writeBoolean(item.value.isPresent());
                if (item.value.isPresent()) {
                    BinaryFields.writeContent(item.value.get(), out);
                }
            }
        });
    }

    /** Returns whether a result of the store belongs to a transaction. */
    public static boolean isTransactionResult(ByteBuffer result) {
        return result.get(result.position()) == CODE;
    }

    /** Returns whether a result is that of a transaction which was executed, without decoding it. */
    public static boolean isDone(ByteBuffer result) {
        return isTransactionResult(result) && result.get(result.position() + 1) == Outcome.DONE.code;
    }

    /**
     * Decodes the result of the store for a transaction.
     *
     * @throws IllegalArgumentException if it belongs to another command, because a client has used its idempotency key
     *     twice
     */
    public static StoreTransactionResult decode(ByteBuffer result) {
        if (!isTransactionResult(result)) {
            throw new IllegalArgumentException("this is not the result of a transaction");
        }
        ByteBuffer in = result.duplicate();
        in.get();
        Outcome outcome = StoreTransaction.of(in.get(), OUTCOMES, known -> known.code);
        List<Item> items = new ArrayList<>();
        for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
            String key = BinaryFields.readText(in);
            long version = in.getLong();
            boolean hasValue = in.get() != 0;
            items.add(new Item(key, version, hasValue ? Optional.of(BinaryFields.readContent(in)) : Optional.empty()));
        }
        return new StoreTransactionResult(outcome, items);
    }
}
