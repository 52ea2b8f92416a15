package io.raftlite.protocol;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * What a client asks about the queue of a lock. The result is a sequence of u64.
 *
 * <pre>
 *   u8 the code of the question, text name, u64 token, u64 lease, text
 * </pre>
 *
 * @param name the name of the lock; its waiters are keys below it
 */
public record QueueQuery(Question question, String name, long token, long lease, String text) {
    /** What follows the name of a semaphore or a read-write lock in the queue of those who hold a permit. */
    public static final String HELD_BY = "/held-by";

    /** The end of the text of a waiter that wants a permit, and no exclusive lock. */
    public static final String SHARED = " (shared)";

    private static final Question[] QUESTIONS = Question.values();

    /** What is asked. The first two fail with {@code lease-expired} if the key of the token does not exist. */
    public enum Question {
        /** How many waiters are before the token? With the parameter {@code wait}, the node responds as soon as there is none. */
        WAITERS_AHEAD('a'),
        /** The token is among the holders of permits: did an exclusive waiter come before it? The result is 0 if none did. */
        WRITERS_AHEAD('w'),
        /** Which are the next tokens after this one whose waiters have the lease and the text? There is none after the last. */
        OWN_TOKENS('o');

        private final char code;

        Question(char code) {
            this.code = code;
        }
    }

    /** Returns the key that the token has in the queue. */
    public String key() {
        return StoreTransaction.appendedKey(name + "/", token);
    }

    public ByteBuffer encoded() {
        return BinaryFields.of(out -> {
            out.writeByte(question.code);
            BinaryFields.writeText(name, out);
            out.writeLong(token);
            out.writeLong(lease);
            BinaryFields.writeText(text, out);
        });
    }

    /**
     * Decodes the result of {@link #encoded}.
     *
     * @throws IllegalArgumentException if it is damaged
     */
    public static QueueQuery decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.duplicate();
        try {
            QueueQuery query = new QueueQuery(
                    StoreTransaction.of(in.get(), QUESTIONS, known -> known.code),
                    BinaryFields.readText(in),
                    in.getLong(),
                    in.getLong(),
                    BinaryFields.readText(in));
            BinaryFields.requireEnd(in);
            if (query.token < 0) {
                throw new IllegalArgumentException("no waiter has the token " + query.token);
            }
            return query;
        } catch (BufferUnderflowException damaged) {
            throw new IllegalArgumentException("the query for a lock is incomplete", damaged);
        }
    }

    /** Returns the result with these numbers. */
    public static ByteBuffer result(long... numbers) {
        ByteBuffer out = ByteBuffer.allocate(numbers.length * Long.BYTES);
        out.asLongBuffer().put(numbers);
        return out;
    }
}
