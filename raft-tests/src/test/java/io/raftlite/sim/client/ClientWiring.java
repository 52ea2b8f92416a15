package io.raftlite.sim.client;

import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.node.kv.ChangeListener;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.kv.StoreReplacement;
import io.raftlite.node.store.SimulatedHistory;
import io.raftlite.protocol.SessionWindow;
import io.raftlite.replica.ApplyContext;
import io.raftlite.sim.jvm.ClientJdk;
import io.raftlite.sim.jvm.Redirects;
import io.raftlite.sim.jvm.SimJvm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import net.bytebuddy.jar.asm.Type;

/** The substitutes of a {@link ClientRun} for the sessions and the store that its checkers observe. */
public final class ClientWiring {
    private ClientWiring() {}

    static Redirects redirects() {
        return Redirects.OF_NODES_AND_CLIENTS.and(
                Set.of(
                        "io/raftlite/client/http/ClientRequest",
                        "io/raftlite/client/recipes/RecipeSupport",
                        "io/raftlite/node/kv/LeaseCommand",
                        "io/raftlite/node/kv/StoreReplacement",
                        "io/raftlite/node/store/HistoryBudget",
                        "io/raftlite/protocol/SessionWindow"),
                Map.of("io/raftlite/node/kv/KeyValueMachine", Type.getInternalName(ClientWiring.class)),
                Map.of(),
                List.of(ClientWiring.class, SimulatedHistory.class));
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

    /** Replaces {@code RecipeSupport.process}, so that the key of a lock names the thread that has asked for it. Two rivals share their text, as the threads of a real program do. */
    public static String process() {
        return ClientJdk.currentThread().getName().replaceFirst("-rival$", "-lock");
    }

    /** Replaces the constructor of {@link KeyValueMachine}, and shows its changes to the ledgers. */
    public static KeyValueMachine create(ChangeListener history) {
        return new KeyValueMachine(new LedgerTap(ClientRun.current(), history));
    }

    /** Replaces {@link StoreReplacement#apply}, so that the ledger can tell a restore from writes. */
    public static void apply(
            Supplier<InputStream> content, ApplyContext entry, KeyValueMachine store, LongConsumer accepted)
            throws IOException {
        long index = entry.index();
        ClientRun.current().restoredLedger().beginRestore(index);
        StoreReplacement.apply(content, entry, store, accepted);
        LedgerTap.restored(ClientRun.current(), index, store);
    }
}
