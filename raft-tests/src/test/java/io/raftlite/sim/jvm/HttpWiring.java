package io.raftlite.sim.jvm;

import io.raftlite.node.port.ConnectionLimit;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.Response;
import okio.Timeout;

/** The substitutes of a {@link SimRun} for OkHttp, and for the limit on the connections of a process. */
public final class HttpWiring {
    private HttpWiring() {}

    public static Response execute(Call call) throws IOException {
        return SimRun.current().http().begin(call).execute();
    }

    public static void enqueue(Call call, Callback callback) {
        SimCall begun = SimRun.current().http().begin(call);
        SimJvm jvm = SimJvm.current();
        jvm.enterIn(jvm.host().threadNanos(), () -> {
            try {
                callback.onResponse(call, begun.execute());
            } catch (IOException failure) {
                callback.onFailure(call, failure);
            }
        });
    }

    public static void cancelAll(Dispatcher dispatcher) {
        SimRun.current().http().cancelAll(dispatcher);
    }

    public static void evictAll(ConnectionPool pool) {
        SimRun.current().http().evictAll(pool);
    }

    public static Timeout deadline(Timeout timeout, long time, TimeUnit unit) {
        return timeout.deadlineNanoTime(SimJvm.nanoTime() + unit.toNanos(time));
    }

    /** Replaces {@link ConnectionLimit#ofProcess}. */
    public static ConnectionLimit ofProcess() {
        return ((SimNode) SimJvm.current().host()).connectionLimit();
    }
}
