package io.raftlite.http.link;

import io.raftlite.http.codec.MalformedException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The environment of the links: a clock, executors, and connections that carry bytes. HTTP, TLS and sockets are below it, so
 * that a test can run everything above it deterministically. No method blocks unless it says so.
 */
public interface Network {
    /** A connection that this node opens. */
    interface Outgoing {
        /** Writes bytes, on one thread at a time. Blocks if the buffers are full; a failure ends the connection. */
        void write(byte[] bytes, int from, int count);

        /** Returns whether bytes have arrived that this node has not handled yet. */
        boolean isBehind();

        /** Ends the connection. The listener gets the first reason, later. */
        void close(Failure reason);
    }

    /** Receives the events of an {@link Outgoing}, on one thread at a time. */
    interface Listener {
        /**
         * Called when the other node has accepted the upgrade. Up to {@code windowBytes} unread bytes fit into the socket's
         * buffers, so writing them does not block.
         */
        void opened(int windowBytes);

        void read(ByteBuffer bytes) throws MalformedException;

        /** Called last, whether or not the connection was opened. */
        void ended(Failure reason);
    }

    /** A connection that another node has opened; its events go to an {@link InboundLink}. */
    interface Incoming {
        /** Writes as much as fits. Returns false if the socket is full; {@link InboundLink#writable} is called later then. */
        boolean write(ByteBuffer bytes);

        /** Passes everything that has arrived to the link, and then runs a task on the same thread. */
        void afterReading(Runnable task);

        /** Returns the TLS session; null without encryption. */
        @Nullable
        SSLSession session();

        /** Ends the connection; {@link InboundLink#end} follows later. */
        void close();
    }

    long nanoTime();

    /** Runs a short task later. */
    void after(long nanos, Runnable task);

    /** Runs a task that may block, on another thread; throws if no thread is available. */
    void execute(Runnable task);

    /** Starts to resolve a host name, so that its address is known if DNS fails later. Never throws. */
    default void resolve(String host) {}

    /** Starts to open a link to the node at {@code http://HOST:PORT}. The listener is called only later. */
    Outgoing connect(URI node, Lane lane, Listener listener);

    /** Completes with whether a node responds on a new connection. Throws if there is no thread. */
    CompletableFuture<Boolean> probe(URI address);
}
