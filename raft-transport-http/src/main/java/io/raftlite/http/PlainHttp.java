package io.raftlite.http;

import io.raftlite.common.HttpRetries;
import io.raftlite.common.LastGoodDns;
import java.io.IOException;
import java.net.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/**
 * What the HTTP clients between nodes have in common.
 *
 * @hidden
 */
public final class PlainHttp {
    private static final int PART_BYTES = 64 << 10;
    private static final int MAX_IDLE = 8;
    /**
     * How long an idle connection is kept: less than a node takes to restart and lead again. Otherwise OkHttp would send a
     * request on the old connection, and its outcome would be unknown.
     */
    private static final int IDLE_MILLIS = 500;

    /** All clients share the addresses: a follower may first forward a request to a node when DNS is down already. */
    static final LastGoodDns DNS = LastGoodDns.ofSystem(Duration.ofSeconds(30), Duration.ofNanos(Long.MAX_VALUE));

    private PlainHttp() {}

    /**
     * Starts a client for {@code http://} addresses: HTTP/1.1, no proxy, no redirects and no retries.
     *
     * <p>It has no TLS, because loading the trusted certificates would delay the start of a node.
     */
    public static OkHttpClient.Builder client() {
        return HttpRetries.off(new OkHttpClient.Builder())
                .protocols(List.of(Protocol.HTTP_1_1))
                .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
                .proxy(Proxy.NO_PROXY)
                .dns(DNS::lookup)
                .addNetworkInterceptor(PlainHttp::withoutDelay)
                .connectionPool(pool(MAX_IDLE))
                .followRedirects(false);
    }

    static ConnectionPool pool(int maxIdle) {
        return new ConnectionPool(maxIdle, IDLE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Sends small messages at once. OkHttp never sets TCP_NODELAY, and without it a small request may wait 40 ms for the
     * acknowledgement of the one before.
     */
    private static Response withoutDelay(Interceptor.Chain chain) throws IOException {
        Objects.requireNonNull(chain.connection()).socket().setTcpNoDelay(true);
        return chain.proceed(chain.request());
    }

    /** Returns threads for tasks that block: each begins at once, and a thread ends when it was idle for ten seconds. */
    public static ExecutorService threads(String name) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), daemons(name));
    }

    static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            // The thread may outlive the application that first needs it, so it must not hold that class loader.
            thread.setContextClassLoader(PlainHttp.class.getClassLoader());
            return thread;
        };
    }

    /** Cancels the calls in flight, and releases threads and connections. */
    public static void close(OkHttpClient client) {
        client.dispatcher().cancelAll();
        client.dispatcher().executorService().shutdown();
        client.connectionPool().evictAll();
    }

    /** Creates a body that is sent only once. OkHttp would repeat others after a 503 with Retry-After: 0. */
    public static RequestBody once(ByteBuffer body) {
        return new RequestBody() {
            @Override
            public boolean isOneShot() {
                return true;
            }

            @Override
            public @Nullable MediaType contentType() {
                return null;
            }

            @Override
            public long contentLength() {
                return body.remaining();
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                sink.write(body.duplicate());
            }
        };
    }

    /** Reads a response body in chunks, and reserves memory only for what has arrived, whatever length was declared. */
    public static byte[] read(Response response, ByteBudget.Share memory) throws IOException {
        BufferedSource source = response.body().source();
        for (long read = ByteBudget.SMALL_BYTES; source.request(read + 1); read += PART_BYTES) {
            if (!memory.takeSmall(PART_BYTES)) {
                throw new IOException("there is no memory here for its response of more than " + read + " bytes");
            }
        }
        return source.readByteArray();
    }
}
