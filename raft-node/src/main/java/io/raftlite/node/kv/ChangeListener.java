package io.raftlite.node.kv;

import io.raftlite.protocol.Content;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Receives every change of a store, in the order of the log, on the state machine's thread. Called for each command, so
 * it must be fast.
 */
public interface ChangeListener {
    /** Ignores all changes. */
    ChangeListener NONE = (index, key, value) -> {};

    /**
     * A key got a value, or lost it.
     *
     * @param index the index of the command, which may change several keys
     * @param value null if the key was removed
     */
    void changed(long index, String key, @Nullable Content value);

    /**
     * A key was set by a plain {@code SET k=v}, the most common command, whose bytes a listener can copy.
     *
     * @param keyAt the position of the key in {@code command}
     * @param equalsAt the position of the {@code =}; the value is the rest after it
     */
    default void set(long index, ByteBuffer command, int keyAt, int equalsAt) {
        changed(index, text(command, keyAt, equalsAt), Content.of(text(command, equalsAt + 1, command.limit())));
    }

    private static String text(ByteBuffer command, int start, int end) {
        return StandardCharsets.UTF_8.decode(command.slice(start, end - start)).toString();
    }

    /** Returns false once the listener has given up on the current command, whose other changes may then be {@link #skipped}. */
    default boolean wantsMore() {
        return true;
    }

    /** A command may have changed further keys with this prefix, which are not reported. */
    default void skipped(String prefix) {}

    /** The whole store was replaced by another one, which has all changes up to {@code index}. */
    default void replaced(long index) {}
}
