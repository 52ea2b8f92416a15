package io.raftlite.sim.jvm;

import io.raftlite.http.Links;
import io.raftlite.http.Security;
import io.raftlite.node.catalog.CatalogCommand;
import io.raftlite.node.catalog.CatalogGroup;
import io.raftlite.node.engine.HeapMonitor;
import io.raftlite.node.port.HttpServer;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.node.storage.StorageException;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import okhttp3.Call;
import okhttp3.Response;

/**
 * The few places where a whole node meets its machine other than through the JDK: the port, the links, the HTTP client, and the
 * sizes of its files. {@link EngineClassLoader} redirects calls here as it does to {@link SimJdk}.
 */
public final class SimWiring {
    private SimWiring() {}

    private static SimNode host() {
        return (SimNode) SimJvm.current().host();
    }

    /** Replaces {@link HttpServer#requireFree}. */
    public static void requireFree(String bind, int port) {}

    /** Replaces {@link HttpServer#start}. It returns null, so the node behaves as one in an application's web server. */
    public static HttpServer start(HttpServer.Settings settings, HttpHandler handler) {
        host().listen(handler);
        return null;
    }

    /** Replaces the constructor of {@link Links}. */
    public static Links create(String name, Duration electionTimeout, Security security, long memoryBytes) {
        return host().createLinks(name, electionTimeout);
    }

    /** The engine alone has no HTTP, so a request fails as if its node were down. {@link HttpWiring} replaces this for whole nodes. */
    @SuppressWarnings("DoNotCallSuggester") // Only rewritten bytecode calls it.
    public static Response execute(Call request) throws IOException {
        throw new ConnectException("the simulation has no HTTP");
    }

    /** Shows the checker each command that a node has got applied by the catalog. */
    public static CompletableFuture<String> submit(CatalogGroup catalog, CatalogCommand command) {
        SimNode sender = host();
        SimJvm own = SimJvm.current();
        CompletableFuture<String> result = catalog.submit(command);
        var _ = result.thenAccept(refusal -> {
            if (refusal.isEmpty()) {
                sender.acknowledged(own, command);
            }
        });
        return result;
    }

    public static GroupsDirectory open(Path data, String name, long heapBytes) throws StorageException {
        return MemoryVolume.openGroups(name, host().sizes());
    }

    public static DataDirectory open(Path data, Birth birth, String name, long tailBytes) throws StorageException {
        return MemoryVolume.openPlain(birth, name, host().sizes());
    }

    /** The heap is that of the whole test. */
    public static boolean isUsedUp(HeapMonitor heap) {
        return false;
    }

    /** Replaces {@code SystemLoad.gcMillis}; a simulated process collects no garbage. */
    public static long gcMillis() {
        return 0;
    }

    /** Replaces {@code SystemLoad.remark}, which describes the real machine. */
    public static String remark() {
        return "";
    }
}
