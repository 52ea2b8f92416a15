package io.raftlite.http;

import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.link.Failure;
import io.raftlite.http.link.InboundLink;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;

/** Runs the production {@link Links} of a node on simulated sockets, instead of OkHttp and Undertow. */
public final class SimulatedLinks {
    /** Why a connection has ended. */
    public enum End {
        REFUSED,
        TIMEOUT,
        CLOSED
    }

    /** One end of a connection. Its methods never call the {@link Events} of a socket themselves, except for {@link #read}. */
    public interface Socket {
        /** Writes all bytes, however many are unread. */
        void write(ByteBuffer bytes);

        /** Returns the free space in the buffers. If there is none, {@link Events#writable} follows later. */
        int capacity();

        /** Returns whether bytes have arrived that were not read yet. */
        boolean hasUnread();

        /** Passes the bytes that have arrived to {@link Events#read}. */
        void read();

        /** Closes the socket; {@link Events#ended} follows later. */
        void close();
    }

    /** Receives the events of a socket. */
    public interface Events {
        /** Called at the end that has opened the connection. */
        default void opened() {}

        void read(ByteBuffer bytes) throws MalformedException;

        default void writable() {}

        void ended(End end);
    }

    /** The network of one process. */
    public interface Sockets {
        /** Opens a connection. The other node gets {@code path} for {@link #accept}, as if by an HTTP request. */
        Socket connect(String host, String path, Events events);

        /** Fails the run. */
        void fail(String violation);
    }

    private final Sockets sockets;
    private final Links links;

    public SimulatedLinks(String name, Duration electionTimeout, Sockets sockets) {
        this(name, electionTimeout, sockets, PeerBudgets.ofHeap().waitingBytes());
    }

    /** @param waitingBytes limits the messages that wait for one link */
    public SimulatedLinks(String name, Duration electionTimeout, Sockets sockets, long waitingBytes) {
        PeerBudgets usual = PeerBudgets.ofHeap();
        PeerBudgets budgets = new PeerBudgets(usual.messages(), usual.calls(), usual.transfers(), waitingBytes);
        this.sockets = sockets;
        this.links = new Links(name, electionTimeout, Security.NONE, SimulatedNetwork::new, budgets);
    }

    public Links links() {
        return links;
    }

    /** Accepts a connection that another node has opened. */
    public Events accept(String path, Socket socket) {
        InboundLink link = Lane.ofPath(path)
                .map(lane -> links.inbound().accept(lane, new Accepted(socket)))
                .orElse(null);
        return new Events() {
            @Override
            public void read(ByteBuffer bytes) throws MalformedException {
                link.read(bytes);
            }

            @Override
            public void writable() {
                link.writable();
            }

            @Override
            public void ended(End end) {
                if (link != null) {
                    link.end();
                }
            }
        };
    }

    private static final class Accepted implements Network.Incoming {
        private final Socket socket;

        private Accepted(Socket socket) {
            this.socket = socket;
        }

        @Override
        public boolean write(ByteBuffer bytes) {
            int count = Math.min(bytes.remaining(), socket.capacity());
            socket.write(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
            return !bytes.hasRemaining();
        }

        @Override
        public void afterReading(Runnable task) {
            socket.read();
            task.run();
        }

        @Override
        public SSLSession session() {
            return null;
        }

        @Override
        public void close() {
            socket.close();
        }
    }

    /** Replaces the connections of the real network, and keeps its timer and threads, which the simulation runs anyway. */
    private final class SimulatedNetwork implements Network {
        private final Network real;
        private boolean mayBlock;

        private SimulatedNetwork(Network real) {
            this.real = real;
        }

        @Override
        public long nanoTime() {
            return real.nanoTime();
        }

        @Override
        public void after(long nanos, Runnable task) {
            real.after(nanos, task);
        }

        @Override
        public void execute(Runnable task) {
            real.execute(() -> {
                mayBlock = true;
                task.run();
                mayBlock = false;
            });
        }

        @Override
        public Outgoing connect(URI node, Lane lane, Listener listener) {
            return new Opened(node, lane, listener);
        }

        @Override
        public CompletableFuture<Boolean> probe(URI address) {
            return new Probe(address).isAccepted;
        }

        private final class Opened implements Outgoing, Events {
            private final Listener listener;
            private final Socket socket;
            private Failure reason;

            private Opened(URI node, Lane lane, Listener listener) {
                this.listener = listener;
                this.socket = sockets.connect(node.getHost(), lane.linkPath(), this);
            }

            @Override
            public void opened() {
                listener.opened(socket.capacity());
            }

            @Override
            public void write(byte[] bytes, int from, int count) {
                if (!mayBlock && count > socket.capacity()) {
                    sockets.fail("a round blocks in a write to a link");
                }
                socket.write(ByteBuffer.wrap(bytes, from, count));
            }

            @Override
            public boolean isBehind() {
                return socket.hasUnread();
            }

            @Override
            public void read(ByteBuffer bytes) throws MalformedException {
                listener.read(bytes);
            }

            @Override
            public void close(Failure failure) {
                reason = reason == null ? failure : reason;
                socket.close();
            }

            @Override
            public void ended(End end) {
                Failure own = switch (end) {
                    case REFUSED -> new Failure(Failure.Kind.UNREACHABLE, "connection refused", null);
                    case TIMEOUT -> new Failure(Failure.Kind.TIMEOUT, "timeout", null);
                    case CLOSED -> Failure.CLOSED;
                };
                listener.ended(reason == null ? own : reason);
            }
        }
    }

    private final class Probe implements Events {
        private final CompletableFuture<Boolean> isAccepted = new CompletableFuture<>();
        private final Socket socket;

        private Probe(URI address) {
            this.socket = sockets.connect(address.getHost(), CallHandler.PATH, this);
        }

        @Override
        public void opened() {
            socket.close();
            isAccepted.complete(true);
        }

        @Override
        public void read(ByteBuffer bytes) {}

        @Override
        public void ended(End end) {
            isAccepted.complete(false);
        }
    }
}
