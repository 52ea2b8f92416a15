package io.raftlite.http.link;

import io.raftlite.common.Timer;
import io.raftlite.http.codec.Frame;
import io.raftlite.http.codec.FrameWriter;
import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.LinkReader;
import io.raftlite.http.codec.MalformedException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one {@link Lane} to another node, which all groups share. It is opened when a group has something to
 * send, and again after it has ended.
 *
 * <p>Senders encode their frames into one buffer, and write it themselves at the end of their round, because waking another
 * thread costs more. They must never block, so a network thread writes instead if more than a window of bytes is unread. The
 * response to a probe shows that everything before the probe was read. While the buffer is full, frames wait in their
 * channels, which are served round robin.
 *
 * <p>The lock of a link also guards its channels. It is never held while a group is notified.
 */
public final class OutboundLink {
    /** The buffer is full at this size. */
    private static final int BATCH_BYTES = 256 << 10;

    /** The chunk size of a long write: small enough for a live node on a slow network to accept one between two checks. */
    private static final int WRITE_BYTES = 64 << 10;

    /** What may wait in each channel of a full link. */
    private static final int RESERVED_BYTES = 4 << 10;

    /** What a write uses in a socket's buffer besides its bytes. */
    private static final int OVERHEAD_BYTES = 1 << 10;

    /**
     * The minimum interval between attempts to connect. A node may reach this one but be unreachable itself, and each group
     * that hears from it ends the backoff.
     */
    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final Logger logger = LoggerFactory.getLogger(OutboundLink.class);

    private final URI node;
    private final Lane lane;
    private final Network network;
    private final Timeouts timeouts;
    private final boolean isMonitored;
    private final long maxWaitingBytes;
    private final BackOff unreachable = new BackOff();
    private final BackOff refusals = new BackOff(5 * MIN_BACKOFF_NANOS, TimeUnit.SECONDS.toNanos(1));
    private final Runnable flush = this::flush;

    /** The channels that the other node knows. The reader looks them up without the lock. */
    private final Map<Long, OutboundChannel> channels = new ConcurrentHashMap<>();

    /** The calls in flight. They outlive their channel: a call may remove or move the member that executes it. */
    private final Map<Long, OutboundCall> calls = new ConcurrentHashMap<>();

    /** The channels that have something to write, in round-robin order. */
    private final ArrayDeque<OutboundChannel> ready = new ArrayDeque<>();

    private long lastNumber;
    private long waitingBytes;
    private long openedNanos;
    private long retryNanos;
    private boolean isClosed;
    private @Nullable Connection connection;

    /**
     * @param node {@code http://HOST:PORT} or {@code https://HOST:PORT}
     * @param hasGroups whether the node has groups, which may be quiescent
     * @param maxWaitingBytes the maximum bytes that wait in all channels; one append may exceed it
     */
    OutboundLink(URI node, Lane lane, boolean hasGroups, Network network, Timeouts timeouts, long maxWaitingBytes) {
        this.maxWaitingBytes = maxWaitingBytes;
        this.node = node;
        this.lane = lane;
        this.network = network;
        this.timeouts = timeouts;
        this.isMonitored = hasGroups && lane == Lane.CONTROL;
        this.retryNanos = network.nanoTime();
        this.openedNanos = retryNanos - MIN_BACKOFF_NANOS;
    }

    Lane lane() {
        return lane;
    }

    Network network() {
        return network;
    }

    /** Returns the buffer of the open connection, or null. The caller holds the lock, and calls {@link #write} later. */
    @Nullable
    FrameWriter buffer() {
        return connection != null && connection.isOpen ? connection.filling : null;
    }

    /** Returns whether a frame may go into the buffer at once: it is not full, and no other channel waits. */
    boolean isFree(FrameWriter buffer) {
        return ready.isEmpty() && buffer.sizeBytes() < BATCH_BYTES;
    }

    /**
     * Returns whether more bytes may wait in a channel. Half of the limit is for the first append of each channel, so groups that
     * catch up do not keep the others out.
     */
    boolean hasCapacity(long channelBytes, long moreBytes) {
        if (channelBytes + moreBytes <= RESERVED_BYTES || moreBytes == 0) {
            return true;
        }
        return channelBytes == 0 ? waitingBytes < maxWaitingBytes : waitingBytes + moreBytes <= maxWaitingBytes / 2;
    }

    /** Adjusts the total of the bytes that wait in the channels; {@code bytes} may be negative. */
    void addWaitingBytes(long bytes) {
        waitingBytes += bytes;
    }

    /** Queues a channel that has something to write, after those that wait already. The caller then calls {@link #write}. */
    void enqueue(OutboundChannel channel) {
        ready.add(channel);
    }

    /** Returns a number for a channel that is about to be opened. */
    long register(OutboundChannel channel) {
        channels.put(++lastNumber, channel);
        return lastNumber;
    }

    /** Returns a number for a call that is about to be written. */
    long register(OutboundCall call) {
        long number = ++lastNumber;
        calls.put(number, call);
        call.onEnd(() -> calls.remove(number));
        return number;
    }

    boolean hasCalls() {
        return !calls.isEmpty();
    }

    /** Forgets a channel, and notifies the other node if that may think it open. */
    void forget(long number, boolean isOpen) {
        FrameWriter buffer = buffer();
        if (channels.remove(number) != null && isOpen && buffer != null) {
            buffer.write(LinkFrame.CLOSE, number);
        }
    }

    /** Returns how long to wait before the next attempt to reach the node. */
    long backoffNanos(long now) {
        return connection != null && !connection.hasEnded
                ? 0
                : Math.max(refusals.remainingNanos(now), unreachable.remainingNanos(now));
    }

    /** Called when the node is known to be reachable: waiting messages are sent without further backoff. */
    public void endBackoff() {
        if (unreachable.end()) {
            write();
        }
    }

    /** Writes what is ready: at the end of this thread's round, or at once if it is in none. */
    void write() {
        DeferredWrites.run(flush);
    }

    private void flush() {
        Connection open;
        synchronized (this) {
            open = connection;
            if (open == null) {
                connect();
                return;
            }
            if (!open.isOpen || open.isWriting) {
                // The thread that opens the connection, or is writing, also writes the new frames.
                return;
            }
            open.isWriting = true;
        }
        open.write(false);
    }

    private void connect() {
        if (isClosed || ready.isEmpty()) {
            return;
        }
        long now = network.nanoTime();
        long backoff = Math.max(backoffNanos(now), openedNanos + MIN_BACKOFF_NANOS - now);
        if (backoff <= 0) {
            openedNanos = now;
            try {
                connection = new Connection();
            } catch (RejectedExecutionException | OutOfMemoryError noThread) {
                // The next message tries again.
                logger.error("cannot send to node={}", node, noThread);
            }
        } else if (retryNanos - now <= 0 || now + backoff - retryNanos < 0) {
            retryNanos = now + backoff;
            network.after(backoff, flush);
        }
    }

    /** Ends the connection once everything is written. */
    void close() {
        synchronized (this) {
            isClosed = true;
            if (buffer() == null) {
                cancel();
            }
        }
        flush();
    }

    /** Ends the connection now. */
    synchronized void cancel() {
        isClosed = true;
        if (connection != null) {
            connection.socket.close(Failure.CANCELED);
        }
    }

    /** One connection, from the attempt to open it until the groups know of its end. */
    private final class Connection implements Network.Listener {
        private static final long NO_PROBE = -1;

        private final LinkReader frames = new LinkReader(this::take);
        private final Network.Outgoing socket = network.connect(node, lane, this);
        private FrameWriter filling = new FrameWriter();
        private FrameWriter writing = new FrameWriter();
        private boolean isOpen;
        private boolean hasEnded;
        private boolean isWriting;
        private int windowBytes;
        private long sentBytes;
        private long readBytes;

        /** The bytes sent before the probe in flight. Only one probe is in flight, because one response may cover several. */
        private long probedBytes = NO_PROBE;

        private long silentNanos;
        private long readNanos;

        /** Whether, since the last check, the node has sent something or accepted a chunk of a long write. */
        private volatile boolean isActive = true;

        @Override
        public void opened(int window) {
            synchronized (OutboundLink.this) {
                windowBytes = window;
                isOpen = true;
                refusals.end();
                unreachable.end();
            }
            frames.allowLargeFrames();
            network.after(timeouts.checkNanos(isMonitored), this::check);
            flush();
        }

        /** Writes until nothing is left. The caller has set {@link #isWriting}. */
        private void write(boolean mayBlock) {
            try {
                while (takeBatch(mayBlock)) {
                    int size = writing.sizeBytes();
                    int from = 0;
                    for (; size - from > WRITE_BYTES; from += WRITE_BYTES) {
                        socket.write(writing.array(), from, WRITE_BYTES);
                        // A write that cannot block says nothing about the other node.
                        if (mayBlock) {
                            isActive = true;
                        }
                    }
                    socket.write(writing.array(), from, size - from);
                    writing.consumed(size);
                }
            } catch (Throwable bug) {
                fail(bug);
            }
        }

        /** Ends a connection on which frames were lost; the next ones get a new connection. */
        private void fail(Throwable bug) {
            socket.close(Failure.broken("this node failed: " + bug));
            if (!(bug instanceof RejectedExecutionException)) {
                logger.error("lost messages to node={}", node, bug);
            }
        }

        /** Moves the next frames to {@link #writing}, and returns whether this thread is to write them. */
        private boolean takeBatch(boolean mayBlock) {
            synchronized (OutboundLink.this) {
                while (isOpen && filling.sizeBytes() < BATCH_BYTES && !ready.isEmpty()) {
                    ready.remove().writeFrames(filling);
                }
                if (!isOpen || filling.sizeBytes() == 0) {
                    isWriting = false;
                    if (isClosed) {
                        socket.close(Failure.CANCELED);
                    }
                    return false;
                }
                long unread = sentBytes - readBytes + OVERHEAD_BYTES + filling.sizeBytes();
                if (unread > windowBytes && !mayBlock) {
                    network.execute(() -> write(true));
                    return false;
                }
                sentBytes = readBytes + unread;
                if (unread > windowBytes / 2) {
                    probe();
                }
                FrameWriter full = filling;
                filling = writing;
                writing = full;
                return true;
            }
        }

        private boolean probe() {
            boolean isDue = probedBytes == NO_PROBE;
            if (isDue) {
                probedBytes = sentBytes;
                filling.write(LinkFrame.PROBE, 0);
            }
            return isDue;
        }

        /**
         * Probes the other node, and checks how long it has been silent. Delays of this node do not count: neither a late
         * check, nor one at which received bytes wait to be read.
         */
        private void check() {
            long periodNanos = timeouts.checkNanos(isMonitored);
            boolean wasActive = isActive || socket.isBehind();
            isActive = false;
            silentNanos = wasActive ? 0 : silentNanos + periodNanos;
            synchronized (OutboundLink.this) {
                if (!isOpen) {
                    return;
                }
                if (!probe() && filling.sizeBytes() == 0) {
                    // Send a keep-alive: closing channel 0, which does not exist, needs no response.
                    filling.write(LinkFrame.CLOSE, 0);
                }
            }
            flush();
            if (silentNanos >= timeouts.outboundIdle().toNanos()) {
                socket.close(Failure.SILENT);
                return;
            }
            network.after(periodNanos, this::check);
            if (isMonitored && timeouts.isFirstSilent(silentNanos, periodNanos)) {
                channels.values().forEach(channel -> Timer.runSafely(channel::silent));
            }
        }

        @Override
        public void read(ByteBuffer bytes) throws MalformedException {
            isActive = true;
            readNanos = network.nanoTime();
            frames.read(bytes);
        }

        private void take(Frame frame) throws MalformedException {
            LinkFrame kind = frame.kind();
            switch (kind) {
                case PROBE -> probed();
                case OPEN, CALL ->
                    throw new MalformedException("a frame " + kind + " comes only from the node that calls");
                case RESULT_PART, RESULT, CALL_REFUSED -> {
                    OutboundCall call = calls.get(frame.number());
                    if (call != null) {
                        call.read(kind, frame.content());
                    }
                }
                default -> {
                    OutboundChannel channel = channels.get(frame.number());
                    // Frames may still arrive for a channel that this node has closed.
                    if (channel != null) {
                        channel.read(frame, readNanos);
                    }
                }
            }
        }

        private void probed() {
            synchronized (OutboundLink.this) {
                readBytes = Math.max(readBytes, probedBytes);
                probedBytes = NO_PROBE;
            }
        }

        @Override
        public void ended(Failure failure) {
            try {
                // Notify every group, even if the callback of another one fails.
                lose(failure).forEach(Timer::runSafely);
            } finally {
                synchronized (OutboundLink.this) {
                    connection = null;
                }
                flush();
            }
        }

        /** Delays the next attempt, resets the channels, and returns the callbacks that notify their groups. */
        private List<Runnable> lose(Failure failure) {
            synchronized (OutboundLink.this) {
                boolean wasOpen = isOpen;
                isOpen = false;
                hasEnded = true;
                if (failure.kind() == Failure.Kind.REFUSED) {
                    refusals.failed(openedNanos, network.nanoTime());
                } else if (!wasOpen && failure.kind() != Failure.Kind.BROKEN) {
                    unreachable.failed(openedNanos, network.nanoTime());
                }
                List<OutboundChannel> lost = new ArrayList<>(wasOpen ? channels.values() : ready);
                if (!wasOpen) {
                    ready.clear();
                }
                List<Runnable> reports = new ArrayList<>();
                lost.forEach(channel -> reports.add(channel.lost(failure, wasOpen, openedNanos)));
                calls.values().forEach(call -> reports.add(() -> call.fail(failure.reason())));
                return reports;
            }
        }
    }
}
