package io.raftlite.client.http;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import okhttp3.Connection;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/**
 * Before each request, checks that an idle connection may still be used, and sets TCP_NODELAY. OkHttp does neither in time.
 *
 * <p>OkHttp's pool can only close the idle connections of all ports together, and each new one may cost a TLS handshake. So this class
 * drops those of one port by itself: it marks them, and refuses each when a request takes it. Thread-safe.
 */
final class SocketInterceptor implements Interceptor {
    private static final long IDLE_NANOS = 50_000_000;

    private static final long LARGE_BYTES = 64 << 10;

    /** The last request on a connection. */
    private record Use(String host, int port, long nanos, boolean isDropped) {
        private Use droppedIfAt(HttpUrl url) {
            return port == url.port() && host.equals(url.host()) ? new Use(host, port, nanos, true) : this;
        }
    }

    /** Makes OkHttp close a connection before anything is sent on it. */
    private static final class DroppedConnection extends IOException {}

    private final Map<Connection, Use> lastUses = Collections.synchronizedMap(new WeakHashMap<>());

    /** Lets no further request use the connections to a port that are idle now. */
    void dropIdle(HttpUrl port) {
        lastUses.replaceAll((connection, use) -> use.droppedIfAt(port));
    }

    /** The application interceptor that belongs to this network interceptor. Each repeat closes one of the pool's connections. */
    static Response skipDropped(Chain chain) throws IOException {
        while (true) {
            try {
                return chain.proceed(chain.request());
            } catch (DroppedConnection unsent) {
                // The next connection from the pool, or a new one, takes the request.
            }
        }
    }

    @Override
    public Response intercept(Chain chain) throws IOException {
        Connection connection = Objects.requireNonNull(chain.connection());
        Use last = lastUses.get(connection);
        if (last != null && last.isDropped) {
            throw new DroppedConnection();
        }
        // OkHttp checks a connection only after ten idle seconds. A write on one that a crashed leader left behind
        // would have an unknown outcome, although it was certainly not done.
        if (last != null && System.nanoTime() - last.nanos > IDLE_NANOS && connection.handshake() == null) {
            requireOpen(connection.socket());
        }
        // Without this, a small request may wait 40 ms for the acknowledgement of the previous one.
        connection.socket().setTcpNoDelay(true);
        Request request = chain.request();
        RequestBody body = request.body();
        if (body != null && body.contentLength() > LARGE_BYTES) {
            // After a timeout, the unsent bytes of a closed socket would keep a slow link from carrying the retry.
            connection.socket().setSoLinger(true, 0);
        }
        Response response = chain.proceed(request);
        if (closesConnection(response)) {
            // The node may be about to stop. A request on another idle connection to it might get no response.
            lastUses.remove(connection);
            dropIdle(request.url());
        } else {
            lastUses.put(connection, new Use(request.url().host(), request.url().port(), System.nanoTime(), false));
        }
        return response;
    }

    static boolean closesConnection(Response response) {
        return "close".equalsIgnoreCase(response.header("Connection"));
    }

    /** Throws an exception if there is anything to read: the end of the stream, or an unexpected byte. */
    private static void requireOpen(Socket socket) throws IOException {
        int timeout = socket.getSoTimeout();
        socket.setSoTimeout(1);
        try {
            int read = socket.getInputStream().read();
            throw new IOException(
                    read < 0 ? "the node has closed the connection" : "the node sent something before it was asked");
        } catch (SocketTimeoutException open) {
            socket.setSoTimeout(timeout);
        }
    }
}
