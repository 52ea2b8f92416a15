package io.raftlite.http;

import io.raftlite.http.codec.FrameWriter;
import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.MalformedException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One lane to another node, which all groups share: a connection, a thread that writes, and one that reads. It is opened when
 * a group has something to send, and again after it has ended.
 *
 * <p>The groups that have something to send take turns. Nobody waits for the network but the two threads.
 *
 * <p>The lock of a link is also that of its channels. It is never held while a group is told something.
 */
final class Link {
    /** After so many bytes, channels that have more to send wait for the next write. */
    private static final long BATCH_BYTES = 256 << 10;
    /** The maximum bytes that wait in all channels; beyond that, there is room for one append in each. */
    private static final long MAX_WAITING_BYTES = 64 << 20;
    /** Each group may hear from a node that this one cannot call, and ends the back-off then. */
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final byte[] NOTHING = {};
    private static final Logger logger = LoggerFactory.getLogger(HttpTransport.class);

    private final Lane lane;
    private final URI node;
    private final Resources shared;
    private final BackOff backOff;
    private final BackOff refusals = new BackOff(5 * MIN_PAUSE_NANOS, TimeUnit.SECONDS.toNanos(1));
    /** The channels with a number: those that the other node knows. */
    private final Map<Long, Channel> channels = new HashMap<>();
    /** The channels that have something to write, in the order of their turns. */
    private final ArrayDeque<Channel> ready = new ArrayDeque<>();
    /** The last frames of channels that were left. */
    private final List<Consumer<FrameWriter>> last = new ArrayList<>();

    private final Unread unread = new Unread();
    private final Runnable writeReady = this::writeReady;
    private long lastNumber;
    private long waitingBytes;
    private long openedNanos = System.nanoTime() - MIN_PAUSE_NANOS;
    private boolean isStarted;
    /** Whether a thread is opening the connection, or writes to it. */
    private boolean isWriting;

    private boolean isProbing;
    private boolean isClosed;
    private @Nullable OpenLink connection;

    /** @param node {@code http://HOST:PORT} or {@code https://HOST:PORT} */
    Link(Lane lane, URI node, Resources shared, BackOff backOff) {
        this.lane = lane;
        this.node = node;
        this.shared = shared;
        this.backOff = backOff;
    }

    Lane lane() {
        return lane;
    }

    /** Returns whether more bytes may wait. */
    boolean hasRoomFor(long bytes) {
        return waitingBytes + bytes <= MAX_WAITING_BYTES;
    }

    /** Records that more bytes wait, or fewer. */
    void waits(long bytes) {
        waitingBytes += bytes;
    }

    /** Gives a channel its turn, after those that wait already. The caller then calls {@link #write}. */
    void enqueue(Channel channel) {
        ready.add(channel);
    }

    private void start() {
        try {
            shared.threads().execute(this::run);
            isStarted = true;
        } catch (RejectedExecutionException closing) {
            isClosed = true;
        } catch (OutOfMemoryError noThread) {
            // The next message tries again.
            logger.error("cannot send to node={}", node, noThread);
        }
    }

    /** Runs a task of a channel after a while. */
    void later(long nanos, Runnable task) {
        shared.timer().after(nanos, task);
    }

    /** Called when the other node has agreed to a new connection. */
    synchronized void opened(long maxUnreadBytes) {
        unread.begin(maxUnreadBytes);
        refusals.end();
    }

    Unread unread() {
        return unread;
    }

    /** Returns a number for a channel that is about to be opened. */
    long register(Channel channel) {
        channels.put(++lastNumber, channel);
        return lastNumber;
    }

    /** Forgets a channel. */
    void forget(long number) {
        channels.remove(number);
    }

    /** Forgets a channel, and lets the other node know. */
    void leave(long number) {
        if (channels.remove(number) != null) {
            last.add(out -> out.write(LinkFrame.CLOSE, number, NOTHING));
        }
    }

    /** Sends a frame of a channel that is about to be left. */
    void finish(Consumer<FrameWriter> frame) {
        last.add(frame);
    }

    /** Returns how long to wait before the next attempt to reach the node. */
    long pauseNanos() {
        OpenLink open = connection;
        if (open != null && !open.hasEnded()) {
            return 0;
        }
        long now = System.nanoTime();
        return Math.max(refusals.remainingNanos(now), backOff.remainingNanos(now));
    }

    /** Asks the other node whether it lives. The caller's thread does not write: it must end the link if writing blocks. */
    synchronized void probe() {
        isProbing = true;
        wake();
    }

    /** Lets the thread of this link write what is ready, for example when the node is known to be reachable. */
    synchronized void wake() {
        if (!isStarted && hasWork()) {
            start();
        }
        notifyAll();
    }

    /** Ends the connection and the threads, once everything is written. */
    synchronized void close() {
        isClosed = true;
        if (connection != null && !connection.isOpen()) {
            connection.cancel();
        }
        notifyAll();
    }

    /** Ends the connection and the threads now. */
    synchronized void cancel() {
        isClosed = true;
        if (connection != null) {
            connection.cancel();
        }
        notifyAll();
    }

    /**
     * Writes what is ready, if that cannot block, because waking another thread costs more. Else the thread of the link
     * writes it.
     */
    void write() {
        DeferredWrites.run(writeReady);
    }

    private void writeReady() {
        OpenLink open;
        List<Consumer<FrameWriter>> frames;
        synchronized (this) {
            if (isWriting || !hasWork()) {
                // Whoever writes goes on with the rest.
                return;
            }
            open = connection;
            if (open == null
                    || !open.isOpen()
                    || open.hasEnded()
                    || !unread.hasRoomFor(ready.size() + last.size(), waitingBytes)) {
                wake();
                return;
            }
            // At once, because there may be more later than there is room for.
            frames = take(open);
            isWriting = true;
        }
        write(open, frames);
    }

    /** Writes until this link is closed. */
    private void run() {
        try {
            for (OpenLink open = next(); open != null; open = next()) {
                if (open.isOpen() || isAgreed(open)) {
                    write(open, take(open));
                } else {
                    ended(open);
                    written();
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (Throwable bug) {
            restart(bug);
            return;
        }
        cancel();
    }

    private boolean isAgreed(OpenLink open) {
        try {
            return open.open();
        } catch (Throwable bug) {
            failed(open, bug);
            return false;
        }
    }

    /** Ends a connection on which frames were lost; the next ones get a new connection. */
    private void failed(OpenLink open, Throwable bug) {
        open.fail(bug);
        logger.error("lost messages to node={}", node, bug);
    }

    /** Lets the next message start another thread. */
    private synchronized void restart(Throwable bug) {
        isStarted = false;
        isWriting = false;
        logger.error("cannot send to node={}", node, bug);
    }

    /** Waits until there is something to write, and returns the connection for it; null if this link is closed. */
    private synchronized @Nullable OpenLink next() throws InterruptedException {
        while (!isClosed || isFinishing()) {
            OpenLink open = connection;
            boolean isIdle = !hasWork();
            if (isIdle || isWriting || (open != null && open.hasEnded())) {
                // The groups are told of the end of a connection before the next one is opened.
                wait();
            } else if (open != null) {
                isWriting = true;
                return open;
            } else {
                long pause = Math.max(pauseNanos(), openedNanos + MIN_PAUSE_NANOS - System.nanoTime());
                if (pause > 0) {
                    // At least a millisecond, because 0 would wait forever.
                    wait(1 + TimeUnit.NANOSECONDS.toMillis(pause));
                } else {
                    openedNanos = System.nanoTime();
                    connection = new OpenLink(this, lane, node, shared);
                    isWriting = true;
                    return connection;
                }
            }
        }
        return null;
    }

    /** Returns whether the last frames must still go out. */
    private boolean isFinishing() {
        return (isWriting || hasWork()) && connection != null && !connection.hasEnded();
    }

    private void write(OpenLink open, List<Consumer<FrameWriter>> frames) {
        try {
            open.write(frames);
        } catch (Throwable bug) {
            failed(open, bug);
        } finally {
            written();
        }
    }

    private boolean hasWork() {
        return !ready.isEmpty() || !last.isEmpty() || (isProbing && connection != null);
    }

    private synchronized void written() {
        isWriting = false;
        if (isClosed || hasWork()) {
            notifyAll();
        }
    }

    /** Lets the channels take their turns, until there is enough for one write. */
    private synchronized List<Consumer<FrameWriter>> take(OpenLink open) {
        if (open.hasEnded()) {
            return List.of();
        }
        try {
            List<Consumer<FrameWriter>> frames = new ArrayList<>(last);
            last.clear();
            if (isProbing) {
                isProbing = false;
                frames.add(out -> out.write(LinkFrame.PROBE, 0, NOTHING));
            }
            for (long bytes = 0; bytes < BATCH_BYTES && !ready.isEmpty(); ) {
                bytes += ready.remove().takeTurn(frames);
            }
            return frames;
        } catch (Throwable bug) {
            failed(open, bug);
            return List.of();
        }
    }

    /** Receives a frame of the other node. */
    void read(LinkFrame kind, long number, ByteBuffer content) throws MalformedException {
        Channel channel;
        synchronized (this) {
            channel = channels.get(number);
        }
        // Frames for a channel that was left are still on their way.
        if (channel != null) {
            channel.read(kind, number, content);
        }
    }

    /** Called when a connection has ended, and everything that came on it was read. */
    void ended(OpenLink open) {
        open.cancel();
        open.delay(backOff, refusals);
        try {
            // Each group must hear of it, whatever happens to others.
            lose(open).forEach(Timer::runSafely);
        } finally {
            synchronized (this) {
                if (connection == open) {
                    connection = null;
                }
                notifyAll();
            }
        }
    }

    /** Resets the channels of a connection, and returns what tells their groups. */
    private synchronized List<Runnable> lose(OpenLink open) {
        List<Runnable> reports = new ArrayList<>();
        if (connection != open) {
            return reports;
        }
        List<Channel> lost = new ArrayList<>(channels.values());
        if (!open.isOpen()) {
            lost.addAll(ready);
            ready.clear();
        }
        channels.clear();
        last.clear();
        lost.forEach(channel -> reports.add(channel.lost(open)));
        return reports;
    }
}
