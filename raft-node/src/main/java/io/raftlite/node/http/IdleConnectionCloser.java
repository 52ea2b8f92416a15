package io.raftlite.node.http;

import io.raftlite.http.CallHandler;
import io.raftlite.http.Links;
import io.raftlite.http.PeerHandler;
import io.raftlite.http.SnapshotHandler;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.util.AttachmentKey;
import io.undertow.util.StatusCodes;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.xnio.ChannelListener;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;

/**
 * Closes idle connections, so that they do not lock out other clients: those without a first request in time, and if
 * there are too many, those that were idle the longest. Those of members stay, and are not counted.
 *
 * <p>Undertow's timeout between requests ends with an upgrade, so this class also closes silent streams of batches.
 */
final class IdleConnectionCloser {
    /** An upgraded connection, whose requests Undertow does not see. Thread-safe. */
    interface Upgraded {
        /** Returns whether every request has its response, and all of them were written. */
        boolean isIdle();

        /** Returns when the last response was sent; before that, when the connection was upgraded. */
        long sinceNanos();
    }

    private final class TrackedConnection {
        private final SocketAddress from;
        private final StreamConnection connection;
        private final Set<HttpServerExchange> requests = ConcurrentHashMap.newKeySet();
        private volatile long sinceNanos = System.nanoTime();

        private volatile XnioExecutor.Key deadline;
        private volatile @Nullable Upgraded upgraded;

        private TrackedConnection(SocketAddress from, StreamConnection connection) {
            this.from = from;
            this.connection = connection;
            this.deadline = connection
                    .getIoThread()
                    .executeAfter(this::close, firstRequestTimeout.toMillis(), TimeUnit.MILLISECONDS);
        }

        /** Returns whether all responses were sent. The rest of a request body may still be in flight. */
        private boolean isIdle() {
            Upgraded stream = upgraded;
            return stream != null
                    ? stream.isIdle()
                    : requests.stream().allMatch(HttpServerExchange::isResponseComplete);
        }

        private long idleSinceNanos() {
            Upgraded stream = upgraded;
            return stream != null ? stream.sinceNanos() : sinceNanos;
        }

        private void closeIfSilent() {
            long leftNanos = streamTimeout.toNanos() - (isIdle() ? System.nanoTime() - idleSinceNanos() : 0);
            if (leftNanos <= 0 || !connection.isOpen()) {
                close();
            } else {
                deadline = connection.getIoThread().executeAfter(this::closeIfSilent, leftNanos, TimeUnit.NANOSECONDS);
            }
        }

        private void close() {
            untrack();
            IoUtils.safeClose(connection);
        }

        private void untrack() {
            deadline.remove();
            connections.remove(from, this);
        }
    }

    private static final AttachmentKey<TrackedConnection> KEY = AttachmentKey.create(TrackedConnection.class);

    private final int limit;
    private final Duration firstRequestTimeout;
    private final Duration streamTimeout;
    private final Map<SocketAddress, TrackedConnection> connections = new ConcurrentHashMap<>();

    /**
     * @param limit how many connections may be open before idle ones are closed
     * @param firstRequestTimeout the time for the first request
     * @param streamTimeout how long an upgraded connection may be idle
     */
    IdleConnectionCloser(int limit, Duration firstRequestTimeout, Duration streamTimeout) {
        this.limit = limit;
        this.firstRequestTimeout = firstRequestTimeout;
        this.streamTimeout = streamTimeout;
    }

    /** Lets a stream say from now on whether its connection is idle. */
    static void watch(ServerConnection connection, Upgraded stream) {
        TrackedConnection tracked = connection.getAttachment(KEY);
        if (tracked != null) {
            tracked.upgraded = stream;
            tracked.closeIfSilent();
        }
    }

    /** Returns a listener that counts each connection before {@code next} gets it. */
    ChannelListener<StreamConnection> counting(ChannelListener<StreamConnection> next) {
        return connection -> {
            SocketAddress from = connection.getPeerAddress();
            if (from != null) {
                TrackedConnection newcomer = new TrackedConnection(from, connection);
                connections.put(from, newcomer);
                // Other nodes in this process share the connection limit.
                if (connections.size() > limit || ConnectionLimit.ofProcess().areNearlyFull()) {
                    evictIdleFor(newcomer);
                }
            }
            next.handleEvent(connection);
        };
    }

    private void evictIdleFor(TrackedConnection newcomer) {
        // The newcomer may be a member, which must get in while all clients are busy.
        connections.values().stream()
                .filter(tracked -> tracked != newcomer && tracked.isIdle())
                .map(tracked -> Map.entry(tracked.idleSinceNanos(), tracked))
                .sorted(Map.Entry.comparingByKey())
                // This search reads all connections, so it must serve several newcomers.
                .limit(Math.max(1, limit / 100))
                .forEach(oldest -> oldest.getValue().close());
    }

    /** Returns a handler that records which connections are in use, before {@code next} handles the request. */
    HttpHandler watching(HttpHandler next) {
        return exchange -> {
            TrackedConnection tracked = tracked(exchange.getConnection());
            if (tracked != null) {
                tracked.requests.add(exchange);
                Exchanges.whenComplete(exchange, () -> {
                    tracked.sinceNanos = System.nanoTime();
                    tracked.requests.remove(exchange);
                    if (!exchange.getConnection().isOpen()) {
                        // Otherwise Undertow sets a timer for the next request, which keeps the connection in memory.
                        exchange.setPersistent(false);
                    }
                    if (isOfMember(exchange)) {
                        tracked.untrack();
                    }
                    GoAway.sendIfDue(exchange, tracked.requests::isEmpty);
                });
            }
            next.handleRequest(exchange);
        };
    }

    private @Nullable TrackedConnection tracked(ServerConnection connection) {
        TrackedConnection known = connection.getAttachment(KEY);
        SocketAddress from = connection.getPeerAddress();
        if (known != null || from == null) {
            return known;
        }
        TrackedConnection tracked = connections.get(from);
        if (tracked != null) {
            tracked.deadline.remove();
            connection.putAttachment(KEY, tracked);
            connection.addCloseListener(closed -> tracked.untrack());
        }
        return tracked;
    }

    /** Returns whether a member sent the request: only members get a success status on these paths. */
    private static boolean isOfMember(HttpServerExchange exchange) {
        String path = exchange.getRequestPath();
        return exchange.getStatusCode() < StatusCodes.MULTIPLE_CHOICES
                && (PeerHandler.PATHS.contains(path)
                        || Links.PATHS.contains(path)
                        || path.equals(CallHandler.PATH)
                        || path.startsWith(SnapshotHandler.PATH_PREFIX));
    }
}
