package io.raftlite.http;

import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.link.Failure;
import io.raftlite.http.link.InboundLink;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import java.io.EOFException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import okio.Buffer;
import okio.ByteString;

/** A network whose time, threads and bytes move only when the test says so. All links go to one node. */
final class FakeNetwork implements Network {
    static final int WINDOW_BYTES = 16 << 10;

    private record Task(long dueNanos, long number, Runnable task) {}

    final List<Pipe> pipes = new ArrayList<>();

    /** How many tasks were handed to other threads. */
    int handOffs;

    Links other;

    /** Whether attempts to connect are refused. */
    boolean isDown;

    /** What the other node sees of the caller; null without TLS. */
    SSLSession session;

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
    private long nowNanos;
    private long numbers;

    /** Lets time pass; bytes move whenever a task has run. */
    void advance(Duration time) throws MalformedException {
        long endNanos = nowNanos + time.toNanos();
        deliver();
        while (!tasks.isEmpty() && tasks.element().dueNanos <= endNanos) {
            Task next = tasks.remove();
            nowNanos = Math.max(nowNanos, next.dueNanos);
            next.task.run();
            deliver();
        }
        nowNanos = endNanos;
    }

    /** Lets time pass in which nothing runs. */
    void pause(Duration time) {
        nowNanos += time.toNanos();
    }

    private void deliver() throws MalformedException {
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = false;
            for (Pipe pipe : List.copyOf(pipes)) {
                hasMoved |= !pipe.isCut && !pipe.isReceiverLate && pipe.forward();
                hasMoved |= !pipe.isCut && !pipe.isCallerLate && pipe.backward();
            }
        }
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public void after(long nanos, Runnable task) {
        tasks.add(new Task(nowNanos + nanos, numbers++, task));
    }

    @Override
    public void execute(Runnable task) {
        handOffs++;
        after(0, task);
    }

    @Override
    public Outgoing connect(URI node, Lane lane, Listener listener) {
        Pipe pipe = new Pipe(lane, listener);
        pipes.add(pipe);
        if (isDown) {
            pipe.close(new Failure(Failure.Kind.UNREACHABLE, "connection refused", null));
        } else {
            after(0, () -> listener.opened(WINDOW_BYTES));
        }
        return pipe;
    }

    @Override
    public CompletableFuture<Boolean> probe(URI address) {
        return CompletableFuture.completedFuture(true);
    }

    /** A connection, which delivers its bytes in small chunks. */
    final class Pipe implements Outgoing {
        /** Whether nothing passes, not even the end of the connection. */
        boolean isCut;

        /** Whether bytes arrive, but the thread that reads them does not run. */
        boolean isReceiverLate;

        boolean isCallerLate;
        boolean isClosed;
        int writes;

        private final Listener caller;
        private final InboundLink receiver;
        private final Buffer requests = new Buffer();
        private final Buffer responses = new Buffer();

        Pipe(Lane lane, Listener caller) {
            this.caller = caller;
            this.receiver = other.inbound().accept(lane, new Accepted());
        }

        boolean forward() throws MalformedException {
            ByteBuffer chunk = chunk(requests);
            boolean hasBytes = chunk.hasRemaining();
            if (hasBytes) {
                receiver.read(chunk);
            } else if (isClosed) {
                receiver.end();
            }
            return hasBytes;
        }

        private boolean backward() throws MalformedException {
            ByteBuffer chunk = chunk(responses);
            boolean hasBytes = chunk.hasRemaining() && !isClosed;
            if (hasBytes) {
                caller.read(chunk);
            }
            return hasBytes;
        }

        private static ByteBuffer chunk(Buffer bytes) {
            try {
                return ByteBuffer.wrap(bytes.readByteArray(Math.min(bytes.size(), 997)));
            } catch (EOFException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void write(byte[] bytes, int from, int count) {
            writes++;
            requests.write(bytes, from, count);
        }

        @Override
        public boolean isBehind() {
            return !isCut && responses.size() > 0;
        }

        @Override
        public void close(Failure reason) {
            if (!isClosed) {
                isClosed = true;
                after(0, () -> caller.ended(reason));
            }
        }

        private final class Accepted implements Incoming {
            @Override
            public boolean write(ByteBuffer bytes) {
                responses.write(ByteString.of(bytes));
                return true;
            }

            @Override
            public void afterReading(Runnable task) {
                try {
                    while (!isCut && forward()) {}
                } catch (MalformedException e) {
                    throw new AssertionError(e);
                }
                task.run();
            }

            @Override
            public SSLSession session() {
                return session;
            }

            @Override
            public void close() {
                Pipe.this.close(Failure.CLOSED);
            }
        }
    }
}
