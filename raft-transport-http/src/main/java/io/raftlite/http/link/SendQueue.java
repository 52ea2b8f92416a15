package io.raftlite.http.link;

import io.raftlite.Entry;
import io.raftlite.Message;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The bounded queue of the messages that wait to be sent to a peer. A control message replaces an older one of its type. Not
 * thread-safe.
 */
public final class SendQueue {
    /** The maximum number of waiting appends; the core's default window is half of it. */
    static final int MAX_MESSAGES = 512;

    /** The maximum bytes of entries that wait; a single append may exceed it. */
    private static final long MAX_BYTES = 32 << 20;

    private final ArrayDeque<Message> messages = new ArrayDeque<>(0);
    private long bytes;

    /** The index of the last entry that was dropped; negative once entries were sent after it. */
    private long gapIndex = -1;

    /** Returns the size of the entries in a message. */
    public static long bytes(Message message) {
        long bytes = 0;
        if (message instanceof Message.AppendRequest append) {
            for (Entry entry : append.entries()) {
                bytes += entry.sizeBytes();
            }
        }
        return bytes;
    }

    public boolean isEmpty() {
        return messages.isEmpty();
    }

    public long bytes() {
        return bytes;
    }

    /** Adds a message, unless too many wait. */
    public void add(Message message) {
        long more = bytes(message);
        if (Lane.of(message) == Lane.CONTROL) {
            messages.removeIf(older -> older.getClass() == message.getClass());
        }
        // On a slow link, each heartbeat causes an append without entries. Those must leave room for the others.
        int maxMessages = more == 0 ? MAX_MESSAGES / 2 : MAX_MESSAGES;
        if (messages.isEmpty() || (messages.size() < maxMessages && bytes + more <= MAX_BYTES)) {
            messages.add(message);
            bytes += more;
        } else {
            drop(message);
        }
    }

    /** Records that a message is not sent. The leader repeats it when the peer has refused a later append. */
    void drop(Message message) {
        if (message instanceof Message.AppendRequest append && !append.entries().isEmpty()) {
            gapIndex = append.lastIndex();
        }
    }

    /**
     * Returns the message to send instead of this one. The peer refuses an append that continues a dropped one, so that goes
     * without its entries; the refusal makes the leader go back.
     */
    Message trimAfterGap(Message message) {
        if (gapIndex < 0
                || !(message instanceof Message.AppendRequest append)
                || append.entries().isEmpty()) {
            return message;
        }
        if (append.previous().index() != gapIndex) {
            gapIndex = -1;
            return message;
        }
        gapIndex = append.lastIndex();
        return new Message.AppendRequest(
                append.envelope(),
                append.term(),
                append.previous(),
                List.of(),
                append.leaderCommit(),
                append.readSequence());
    }

    public Message first() {
        return messages.element();
    }

    public Message remove() {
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
