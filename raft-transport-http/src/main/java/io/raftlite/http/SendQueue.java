package io.raftlite.http;

import io.raftlite.Entry;
import io.raftlite.Message;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The bounded queue of the messages that wait to be sent to a peer. A control message replaces an older one of its type. Not
 * thread-safe.
 */
final class SendQueue {
    /** The maximum number of waiting appends; the core's default window is smaller. */
    static final int MAX_MESSAGES = 256;

    /** The maximum bytes of entries that wait; a single append may exceed it. */
    private static final long MAX_BYTES = 32 << 20;

    private final ArrayDeque<Message> messages = new ArrayDeque<>(0);
    private long bytes;

    /** Returns the size of the entries in a message. */
    static long bytes(Message message) {
        long bytes = 0;
        if (message instanceof Message.AppendRequest append) {
            for (Entry entry : append.entries()) {
                bytes += entry.sizeBytes();
            }
        }
        return bytes;
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /** Adds a message, unless too many wait. */
    void add(Message message) {
        long more = bytes(message);
        if (Lane.of(message) == Lane.CONTROL) {
            messages.removeIf(older -> older.getClass() == message.getClass());
        }
        // On a slow link, each heartbeat causes an append without entries. Those must leave room for the others.
        int maxMessages = more == 0 ? MAX_MESSAGES / 2 : MAX_MESSAGES;
        if (messages.isEmpty() || (messages.size() < maxMessages && bytes + more <= MAX_BYTES)) {
            messages.add(message);
            bytes += more;
        }
    }

    Message first() {
        return messages.element();
    }

    Message remove() {
        Message first = messages.remove();
        bytes -= bytes(first);
        return first;
    }

    List<Message> removeAll() {
        List<Message> all = List.copyOf(messages);
        messages.clear();
        bytes = 0;
        return all;
    }
}
