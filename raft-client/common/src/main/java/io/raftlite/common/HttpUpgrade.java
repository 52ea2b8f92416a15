package io.raftlite.common;

import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * A request that upgrades its connection to another protocol, and the owner of that connection.
 *
 * <p>OkHttp 4.12 and 5.0 know no upgrades. They take status 101 for a response without a body, and return the connection to the
 * pool. With them, the request therefore has its own pool, where the connection stays until {@link #close}.
 */
public final class HttpUpgrade implements AutoCloseable {
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final long FOREVER_DAYS = 36_500;

    private final Call call;
    private final TrackedSockets ownSockets = new TrackedSockets();
    private final ConnectionPool ownPool = new ConnectionPool(1, FOREVER_DAYS, TimeUnit.DAYS);
    private volatile @Nullable Socket socket;
    private volatile boolean isUpgraded;

    /** The streams through which a newer OkHttp takes the connection back. */
    private volatile List<Closeable> streams = List.of();

    /** @param request has the headers {@code Connection} and {@code Upgrade} */
    public HttpUpgrade(OkHttpClient shared, Request request) {
        OkHttpClient.Builder client = shared.newBuilder().addNetworkInterceptor(this::recordSocket);
        if (!Libraries.HAS_UPGRADES) {
            client.connectionPool(ownPool).socketFactory(ownSockets);
        }
        this.call = client.build().newCall(request);
    }

    private Response recordSocket(Interceptor.Chain chain) throws IOException {
        socket = Objects.requireNonNull(chain.connection()).socket();
        return chain.proceed(chain.request());
    }

    /** Returns the call, whose timeout ends with the upgrade. Only this class may execute or cancel it. */
    public Call call() {
        return call;
    }

    /** Sends the request; blocks. Closing the response leaves an upgraded connection open. */
    public Response execute() throws IOException {
        Response response = call.execute();
        if (Libraries.HAS_UPGRADES) {
            okio.Socket upgraded = response.socket();
            isUpgraded = upgraded != null;
            streams = upgraded == null ? List.of() : List.of(upgraded.getSink(), upgraded.getSource());
        } else {
            isUpgraded =
                    response.code() == SWITCHING_PROTOCOLS && "upgrade".equalsIgnoreCase(response.header("Connection"));
        }
        return response;
    }

    /** Returns the socket, if the server has agreed. The server must not send first, because OkHttp may have buffered that. */
    public Optional<Socket> socket() {
        return isUpgraded ? Optional.ofNullable(socket) : Optional.empty();
    }

    /** Aborts the request, reads and writes. It closes the socket below TLS, so it waits for no blocked write. Thread-safe. */
    public void cancel() {
        call.cancel();
        ownSockets.all().forEach(HttpUpgrade::closeQuietly);
    }

    /** Closes an upgraded connection, and removes it from OkHttp's bookkeeping. Close the response first. */
    @Override
    public void close() {
        streams.forEach(HttpUpgrade::closeQuietly);
        ownPool.evictAll();
    }

    private static void closeQuietly(Closeable open) {
        try {
            open.close();
        } catch (IOException canceled) {
            // The socket is closed already.
        }
    }
}
