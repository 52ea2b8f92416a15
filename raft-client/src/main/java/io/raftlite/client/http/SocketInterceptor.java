package io.raftlite.client.http;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import okhttp3.Connection;
import okhttp3.Interceptor;
import okhttp3.RequestBody;
import okhttp3.Response;

/** Before each request, checks that an idle socket is still open, and sets TCP_NODELAY. OkHttp does neither in time. */
final class SocketInterceptor implements Interceptor {
    private static final long IDLE_NANOS = 50_000_000;

    private static final long LARGE_BYTES = 64 << 10;

    private final Map<Connection, Long> lastUses = Collections.synchronizedMap(new WeakHashMap<>());

    @Override
    public Response intercept(Chain chain) throws IOException {
        Connection connection = Objects.requireNonNull(chain.connection());
        Long lastUse = lastUses.get(connection);
        // OkHttp checks a connection only after ten idle seconds. A write on one that a crashed leader left behind
        // would have an unknown outcome, although it was certainly not done.
        if (lastUse != null && System.nanoTime() - lastUse > IDLE_NANOS && connection.handshake() == null) {
            requireOpen(connection.socket());
        }
        // Without this, a small request may wait 40 ms for the acknowledgement of the previous one.
        connection.socket().setTcpNoDelay(true);
        RequestBody body = chain.request().body();
        if (body != null && body.contentLength() > LARGE_BYTES) {
            // After a timeout, the unsent bytes of a closed socket would keep a slow link from carrying the retry.
            connection.socket().setSoLinger(true, 0);
        }
        try {
            return chain.proceed(chain.request());
        } finally {
            lastUses.put(connection, System.nanoTime());
        }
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
