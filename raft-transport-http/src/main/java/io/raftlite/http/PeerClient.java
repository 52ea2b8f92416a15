package io.raftlite.http;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import okhttp3.OkHttpClient;

/**
 * The connections and threads for calls and snapshot downloads, which the groups of a port share.
 *
 * @param http has no timeouts of its own; clients that are derived from it share its connections and threads
 * @param downloads runs the downloads in the order in which they were requested
 */
record PeerClient(OkHttpClient http, CallSlots slots, ThreadPoolExecutor downloads) implements AutoCloseable {
    private static final int MAX_CALLS = 64;
    private static final int MAX_SHARED_CALLS = 48;

    /** Fewer than a node sends at a time, so that two nodes can catch up without being refused. */
    static final int MAX_DOWNLOADS = SnapshotHandler.MAX_TRANSFERS / 2;

    /** @param isShared whether several groups use it */
    static PeerClient of(Security security, boolean isShared) {
        OkHttpClient.Builder http = security.client().dispatcher(PlainHttp.dispatcher("raft-calls", Integer.MAX_VALUE));
        if (isShared) {
            // Otherwise most connections of a burst would be closed, and opened again for the next.
            http.connectionPool(PlainHttp.pool(2 * MAX_SHARED_CALLS));
        }
        int threads = isShared ? MAX_DOWNLOADS : 1;
        ThreadPoolExecutor downloads = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                PlainHttp.daemons("raft-http-pull"));
        downloads.allowCoreThreadTimeOut(true);
        return new PeerClient(
                http.build(), new CallSlots(isShared ? MAX_SHARED_CALLS : MAX_CALLS, isShared), downloads);
    }

    @Override
    public void close() {
        downloads.shutdown();
        PlainHttp.close(http);
    }
}
