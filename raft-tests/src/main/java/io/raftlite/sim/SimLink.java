package io.raftlite.sim;

import io.raftlite.Entry;
import io.raftlite.Message;
import io.raftlite.NodeId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One direction of the simulated network between two servers, with its faults and its queue. */
final class SimLink {
    static final long QUEUE_FULL = -1;

    private static final long MESSAGE_BYTES = 100;
    static final long MAX_QUEUED_NANOS = Duration.ofMillis(500).toNanos();

    private final long seed;
    private long sent;
    private boolean cut;
    private long flapsSince;
    private long upNanos;
    private long downNanos;
    private @Nullable Faults own;
    private long bytesPerSecond;
    private long busyUntil;
    private long narrowBytes;
    private long connection;
    private long lateUntil;

    /** @param seed decides, with the number of a message on this link, whether that is lost, duplicated or delayed */
    SimLink(long seed) {
        this.seed = seed;
    }

    /** Returns the random bits that decide the loss, duplication and delay of the next message. */
    long next() {
        return Lots.with(seed, ++sent);
    }

    /** Returns the number of messages so far. */
    long sent() {
        return sent;
    }

    boolean isCut(long now) {
        return cut || (downNanos > 0 && (now - flapsSince) % (upNanos + downNanos) >= upNanos);
    }

    /** Adds the faults of this link to a summary. */
    void addFaultsTo(LinkFaultSummary summary, NodeId from, NodeId to) {
        if (cut) {
            summary.add("cut", from, to);
        }
        if (downNanos > 0) {
            summary.add("flapping", from, to);
        }
        if (own != null) {
            summary.add("spoiled", from, to);
        }
        if (bytesPerSecond > 0) {
            summary.add("narrow", from, to);
        }
    }

    void cut() {
        cut = true;
    }

    void flap(long now, Duration up, Duration down) {
        flapsSince = now;
        upNanos = up.toNanos();
        downNanos = down.toNanos();
    }

    void faults(Faults faults) {
        own = faults;
    }

    Faults conditions(Faults ofAll) {
        return own == null ? ofAll : own;
    }

    void bandwidth(long bytes) {
        bytesPerSecond = bytes;
    }

    void heal() {
        cut = false;
        downNanos = 0;
        own = null;
        bytesPerSecond = 0;
    }

    /** Loses the messages in flight. */
    void reset() {
        end(0);
    }

    /** Ends the connection; what is in flight may still arrive until {@code late}, and is lost then. */
    void end(long late) {
        connection++;
        lateUntil = late;
    }

    /** Returns the number of the current connection. */
    long connection() {
        return connection;
    }

    /** Returns whether a message that was sent on this connection is lost, if it has not arrived yet. */
    boolean hasLost(long sentOn, long now) {
        return sentOn < connection - 1 || (sentOn < connection && now >= lateUntil);
    }

    /** Returns how long a message waits for those before it, or {@link #QUEUE_FULL} if there are too many. */
    long queue(long now, Message message) {
        return bytesPerSecond == 0 ? 0 : queue(now, sizeBytes(message));
    }

    /**
     * Returns how long bytes of a connection wait for the link's bandwidth, or {@link #QUEUE_FULL} if too many wait.
     */
    long queue(long now, long bytes) {
        if (bytesPerSecond == 0) {
            return 0;
        }
        long start = Math.max(now, busyUntil);
        if (start - now > MAX_QUEUED_NANOS) {
            return QUEUE_FULL;
        }
        narrowBytes += bytes;
        busyUntil = start + bytes * 1_000_000_000 / bytesPerSecond;
        return busyUntil - now;
    }

    /** Returns how long the link is busy with what it has been given. */
    long backlogNanos(long now) {
        return Math.max(0, busyUntil - now);
    }

    boolean isNarrow() {
        return bytesPerSecond > 0;
    }

    /** Returns the bytes that have passed the link while it was narrow. */
    long narrowBytes() {
        return narrowBytes;
    }

    private static long sizeBytes(Message message) {
        long size = MESSAGE_BYTES;
        if (message instanceof Message.AppendRequest append) {
            for (Entry entry : append.entries()) {
                size += entry.sizeBytes();
            }
        }
        return size;
    }
}
