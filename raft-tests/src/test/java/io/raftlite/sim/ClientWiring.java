package io.raftlite.sim;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.node.kv.ChangeListener;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.kv.StoreReplacement;
import io.raftlite.node.port.ConnectionLimit;
import io.raftlite.protocol.SessionWindow;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.Response;
import okio.Timeout;

/** The substitutes of a {@link ClientRun} for OkHttp, for the state of a process, and for the store that the checkers observe. */
public final class ClientWiring {
    private ClientWiring() {}

    public static Response execute(Call call) throws IOException {
        return ClientRun.current().http().begin(call).execute();
    }

    public static void enqueue(Call call, Callback callback) {
        SimCall begun = ClientRun.current().http().begin(call);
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
        ClientRun.current().http().cancelAll(dispatcher);
    }

    public static void evictAll(ConnectionPool pool) {
        ClientRun.current().http().evictAll(pool);
    }

    public static Timeout deadline(Timeout timeout, long time, TimeUnit unit) {
        return timeout.deadlineNanoTime(SimJvm.nanoTime() + unit.toNanos(time));
    }

    /** Replaces {@link ConnectionLimit#ofProcess}. */
    public static ConnectionLimit ofProcess() {
        return ((StoreHost) SimJvm.current().host()).connectionLimit();
    }

    /** Replaces {@link LeaseCommand#renew}. */
    public static ByteBuffer renew(List<Long> leases) {
        ClientRun.current().holders().renews(leases);
        return LeaseCommand.renew(leases);
    }

    /** Replaces {@link SessionWindow#size}. */
    public static int size() {
        return sessionFaults().isPresent() ? SessionFaults.WINDOW : SessionWindow.SIZE;
    }

    /** Replaces {@link SessionWindow#next}. */
    public static SessionWindow.Position next(SessionWindow window) {
        return sessionFaults().map(faults -> faults.number(window)).orElseGet(window::next);
    }

    /** Replaces {@link ClientRequest#of}. */
    public static ClientRequest of(ClientRequest request, KnownIncarnation cluster) {
        if (request.opensSession()) {
            sessionFaults().ifPresent(faults -> faults.opens(cluster));
        }
        return request.of(cluster);
    }

    private static Optional<SessionFaults> sessionFaults() {
        return ClientRun.current().plan().floods() && SimJvm.current().host() instanceof ClientHost client
                ? Optional.of(client.sessionFaults())
                : Optional.empty();
    }

    public static long historyBytes() {
        return ClientRun.current().plan().historyBytes();
    }

    /** Replaces {@code RecipeSupport.process}, so that the key of a lock names the thread that has asked for it. */
    public static String process() {
        return ClientJdk.currentThread().getName();
    }

    /** Replaces the constructor of {@link KeyValueMachine}, and shows its changes to the ledgers. */
    public static KeyValueMachine create(ChangeListener history) {
        return new KeyValueMachine(new LedgerTap(ClientRun.current(), history));
    }

    /** Replaces {@link StoreReplacement#apply}, so that the ledger can tell a restore from writes. */
    public static void apply(Supplier<InputStream> content, long index, KeyValueMachine store, LongConsumer accepted)
            throws IOException {
        ClientRun.current().restoredLedger().beginRestore(index);
        StoreReplacement.apply(content, index, store, accepted);
        LedgerTap.restored(ClientRun.current(), index, store);
    }
}
