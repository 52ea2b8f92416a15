package io.raftlite.node.kv;

import io.raftlite.protocol.StoreTransactionResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The store's result for a command or a {@code GET}.
 *
 * @param outcome whether the command succeeded
 * @param text the text for people: {@code OK}, a value, a number, a count
 * @param version the index of the command that last changed the key, 0 if there is none
 */
public record Reply(Outcome outcome, String text, long version) {
    /** Whether a command succeeded, or why not. */
    public enum Outcome {
        /** It was applied, or the value was found. */
        OK('o'),
        /** The key has no value. If the reply has a version, the key has a binary value, which is no text. */
        NOT_FOUND('f'),
        /** The key has another value than expected; nothing has changed. */
        NOT_EQUAL('e'),
        /** The value is not a number, or the sum exceeds the range of 64 bits; nothing has changed. */
        NOT_A_NUMBER('n');

        private static final Outcome[] ALL = values();

        private final char code;

        Outcome(char code) {
            this.code = code;
        }

        private static Outcome of(char code) {
            for (Outcome outcome : ALL) {
                if (outcome.code == code) {
                    return outcome;
                }
            }
            throw new IllegalArgumentException("no outcome has the code " + (int) code);
        }
    }

    private static final int HEADER_BYTES = 9;

    /** Decodes the result of {@link KeyValueMachine} for a command or a {@code GET}. */
    public static Reply decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.duplicate();
        if (StoreTransactionResult.isTransactionResult(in)) {
            // A client has used the idempotency key of a transaction for another command.
            boolean isDone = StoreTransactionResult.decode(bytes).outcome() == StoreTransactionResult.Outcome.DONE;
            return isDone ? new Reply(Outcome.OK, "OK", 0) : new Reply(Outcome.NOT_EQUAL, "NO", 0);
        }
        Outcome outcome = Outcome.of((char) in.get());
        long version = in.getLong();
        byte[] text = new byte[in.remaining()];
        in.get(text);
        return new Reply(outcome, new String(text, StandardCharsets.UTF_8), version);
    }

    /** Returns the bytes for {@link #decode}. */
    public ByteBuffer encode() {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + bytes.length);
        return out.put((byte) outcome.code).putLong(version).put(bytes).flip();
    }
}
