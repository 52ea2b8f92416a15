package io.raftlite.http;

import io.raftlite.common.Timer;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Network;
import io.raftlite.http.link.Timeouts;
import io.raftlite.http.socket.LinkSocket;
import io.raftlite.http.socket.PeerRequests;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Dispatcher;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/** The {@link Network} of a real node: its single HTTP client, its timer and its threads. */
final class HttpNetwork implements Network, AutoCloseable {
    /** Half of the snapshots that a node sends at a time, so that two nodes can catch up without being refused. */
    static final int MAX_DOWNLOADS = SnapshotHandler.MAX_TRANSFERS / 2;

    private static final long CLOSE_SECONDS = 2;

    /** Fills whole packets, as a forwarded write does. It is a header, because a node responds before it reads a body. */
    private static final String PROBE_PADDING = "x".repeat(4_000);

    private final String name;
    private final Timer timer = new Timer("raft-http-timer");
    private final ExecutorService threads;
    private final OkHttpClient http;

    /** Uses a new connection for each request. */
    private final OkHttpClient unpooled;

    private final ThreadPoolExecutor downloads = new ThreadPoolExecutor(
            MAX_DOWNLOADS,
            MAX_DOWNLOADS,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            PlainHttp.daemons("raft-http-pull"));

    /** @param name the name of the node */
    HttpNetwork(String name, Timeouts timeouts, Security security) {
        this.name = name;
        this.threads = PlainHttp.threads("raft-http-" + name);
        Dispatcher dispatcher = new Dispatcher(threads);
        dispatcher.setMaxRequests(Integer.MAX_VALUE);
        dispatcher.setMaxRequestsPerHost(Integer.MAX_VALUE);
        this.http = security.client()
                .dispatcher(dispatcher)
                // Otherwise most connections of a burst of calls would be closed, and opened again for the next.
                .connectionPool(PlainHttp.pool(2 * CallLimiter.MAX_PER_NODE))
                .connectTimeout(timeouts.election())
                // Each request has its own timeout, and a link may be idle for long.
                .readTimeout(Duration.ZERO)
                .writeTimeout(Duration.ZERO)
                .build();
        this.unpooled = http.newBuilder()
                // A separate dispatcher, so that closing the client does not cancel a link before its last frames are
                // written.
                .dispatcher(new Dispatcher(threads))
                .connectionPool(PlainHttp.pool(0))
                .callTimeout(security.withHandshake(timeouts.outboundIdle()))
                .build();
        downloads.allowCoreThreadTimeOut(true);
    }

    /** Returns the HTTP client. Clients that are derived from it share its connections and threads. */
    OkHttpClient http() {
        return http;
    }

    /** Returns the executor for snapshot downloads, which starts them in order. */
    Executor downloads() {
        return downloads;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void after(long nanos, Runnable task) {
        timer.after(nanos, task);
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    @Override
    public void resolve(String host) {
        PlainHttp.DNS.refresh(host.toLowerCase(Locale.ROOT));
    }

    @Override
    public Outgoing connect(URI node, Lane lane, Listener listener) {
        Request.Builder request = PeerRequests.request(node, lane.linkPath());
        WireHeaders.writeName(name, request::header);
        LinkSocket socket = new LinkSocket(unpooled, request, listener);
        threads.execute(socket::run);
        return socket;
    }

    @Override
    public CompletableFuture<Boolean> probe(URI address) {
        Call call = unpooled.newBuilder()
                .dispatcher(http.dispatcher())
                .build()
                .newCall(PeerRequests.request(address, CallHandler.PATH)
                        .header("Connection", "close")
                        .header("Raft-Padding", PROBE_PADDING)
                        .build());
        return CompletableFuture.supplyAsync(() -> isAccepted(call), threads);
    }

    /**
     * Returns whether a node responds to a probe. Nodes of every release refuse it with a problem document; a proxy whose
     * node is down sends something else.
     */
    private static boolean isAccepted(Call call) {
        try (Response response = call.execute()) {
            return PeerRequests.refusal(response).isFromNode();
        } catch (IOException failure) {
            return false;
        }
    }

    /** Ends the threads and the requests. Links get two seconds to write their last frames. */
    @Override
    public void close() {
        timer.close();
        downloads.shutdown();
        PlainHttp.close(http);
        try {
            if (!threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
