package io.raftlite.leaks;

import static io.raftlite.leaks.Nodes.unique;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.KeyExport;
import io.raftlite.client.KeyImport;
import io.raftlite.client.Lease;
import io.raftlite.client.Main;
import io.raftlite.client.RaftClient;
import io.raftlite.client.Transaction;
import io.raftlite.client.isolation.ClientApi;
import io.raftlite.client.isolation.RepeatedRows;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.client.recipes.Semaphore;
import io.raftlite.client.recipes.WorkDivision;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLContext;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Every public call of the client, except for the {@link AdminCalls}. A method that has neither a row in the table of callbacks nor a case
 * here is called with a sample for each type. Its receiver stays open, so that whatever the call adds to it is counted.
 */
final class ClientCalls implements AutoCloseable {
    /** Keys and locks with this prefix are deleted after each call. */
    private static final String SCRATCH = "scratch/";

    private static final Duration TTL = Duration.ofHours(1);

    private final Nodes nodes;
    private final RaftClient store;
    private final RepeatedRows rows;
    private final Map<Class<?>, Object> receivers = new LinkedHashMap<>();
    private final Path export;

    ClientCalls(Nodes nodes) throws IOException {
        this.nodes = nodes;
        this.store = nodes.store;
        this.rows = new RepeatedRows(nodes.builder(), nodes::storeOf, nodes.counter);
        this.export = nodes.directory.resolve("export");
        store.exportKeys("other").to(export);
    }

    Map<String, Call> all() throws IOException {
        Map<String, Call> calls = new LinkedHashMap<>();
        List<String> withRow = RepeatedRows.methods();
        withRow.forEach(method -> calls.put("the rows of " + method, () -> rows.run(method)));
        calls.put("the callbacks at a renewal", rows::awaitRenewals);
        for (Executable member : ClientApi.all().filter(ClientCalls::isCall).toList()) {
            String name = ClientApi.name(member);
            // A row makes a new receiver each time, but a program may also poll a method such as Watch.failure().
            boolean isCovered = withRow.contains(name) && member.getParameterCount() > 0;
            if (!isCovered && member.getDeclaringClass() != ClusterAdmin.class) {
                calls.put(name, () -> call(member));
            }
        }
        return calls;
    }

    /** Values hold nothing, an interface is the program's code, and {@code Main} ends the JVM. */
    private static boolean isCall(Executable member) {
        Class<?> type = member.getDeclaringClass();
        return !(type.isRecord()
                || type.isEnum()
                || type.isInterface()
                || Throwable.class.isAssignableFrom(type)
                || type == Main.class);
    }

    private void call(Executable member) throws Exception {
        URI url = nodes.urls(Nodes.STORE).get(0);
        Path file = nodes.directory.resolve(unique());
        switch (ClientApi.name(member)) {
            case "RaftClient.connect(String[])" ->
                RaftClient.connect(url.toString()).close();
            case "RaftClient.connect(List)" -> RaftClient.connect(List.of(url)).close();
            case "RaftClient.group(String)" -> {
                // A program may make a handle for each request, and need not close it.
                RaftClient handle = nodes.client.group(Nodes.STORE);
                finish(nodes.hasGroups ? handle.set("other", "1") : handle);
            }
            case "RaftClient.close()", "RaftClient.closeAtExit()", "RaftClient.closeAtExit(Duration)" -> useNewClient();
            case "Lease.requireKey(String)" -> ((Lease) receiver(Lease.class)).requireKey("other");
            case "KeyExport.ofBackup(Path,String)" -> finish(KeyExport.ofBackup(nodes.backup, ""));
            case "KeyExport.to(Path,CopyOption[])" -> store.exportKeys("").to(file);
            case "Transaction.deleteAll()" ->
                finish(store.transaction().ifAbsent("other").deleteAll().submit());
            case "Transaction.append(String,String,Lease)" ->
                finish(store.transaction().append(SCRATCH + unique() + "/", "v", (Lease) receiver(Lease.class)));
            case "Watch.failure()", "CachedKeys.failure()" ->
                assertThat(invoke(member)).isNotNull();
            case "ClusterLog.setLevel(String)" -> store.admin().log().setLevel("error");
            default -> finish(invoke(member));
        }
        store.deletePrefix(SCRATCH).join();
    }

    private void useNewClient() {
        try (RaftClient client = nodes.builder().attemptTimeout(TTL).build();
                RaftClient own = nodes.storeOf(client)) {
            client.closeAtExit();
            var _ = own.watch("other", change -> {});
            own.increment("n", 1).join();
            own.lease(TTL).opened().join().close();
        }
    }

    private @Nullable Object invoke(Executable member) throws Exception {
        List<Object> arguments = new ArrayList<>();
        for (Class<?> type : member.getParameterTypes()) {
            arguments.add(argument(type));
        }
        if (!(member instanceof Method method)) {
            return ((Constructor<?>) member).newInstance(arguments.toArray());
        }
        if (Modifier.isStatic(method.getModifiers())) {
            return method.invoke(null, arguments.toArray());
        }
        Class<?> type = method.getDeclaringClass();
        boolean isUsedUp =
                method.getName().startsWith("close") || type == Transaction.class || type == RaftClient.Builder.class;
        return method.invoke(isUsedUp ? create(type) : receiver(type), arguments.toArray());
    }

    /** Does with a result what a program would do. */
    private void finish(@Nullable Object result) throws Exception {
        if (result instanceof CompletableFuture<?> future) {
            future.get(Nodes.WAIT.toSeconds(), TimeUnit.SECONDS);
        } else if (result instanceof Optional<?> optional) {
            finish(optional.orElse(null));
        } else if (result instanceof Transaction transaction) {
            finish(transaction.get("other").submit());
        } else if (result instanceof KeyExport keys) {
            keys.to(OutputStream.nullOutputStream());
        } else if (result instanceof KeyImport keys) {
            keys.from(export);
        } else if (result instanceof AutoCloseable resource) {
            resource.close();
        }
    }

    private Object argument(Class<?> type) throws Exception {
        return switch (type.getSimpleName()) {
            case "String" -> SCRATCH + unique();
            case "boolean" -> true;
            case "int" -> 1;
            case "long" -> 1L;
            case "byte[]" -> new byte[] {-1};
            case "Duration" -> TTL;
            case "List" -> nodes.urls(Nodes.STORE);
            case "Path" -> export;
            case "InputStream" -> new ByteArrayInputStream(Files.readAllBytes(export));
            case "OutputStream" -> OutputStream.nullOutputStream();
            case "Consumer" -> (Consumer<?>) value -> {};
            case "LongConsumer" -> (LongConsumer) value -> {};
            case "SSLContext" -> SSLContext.getDefault();
            case "X509TrustManager" -> requireNonNull(new OkHttpClient().x509TrustManager());
            default -> receiver(type);
        };
    }

    private Object receiver(Class<?> type) {
        if (!receivers.containsKey(type)) {
            receivers.put(type, create(type));
        }
        return requireNonNull(receivers.get(type));
    }

    private Object create(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "RaftClient" -> store;
            case "Builder" -> nodes.builder();
            case "TypedClient" -> nodes.counter.<ByteBuffer, ByteBuffer>typed(command -> command, result -> result);
            case "Transaction" -> store.transaction().get("other");
            case "KeyExport" -> store.exportKeys("");
            case "KeyImport" -> store.importKeys();
            case "ClusterLog" -> store.admin().log();
            case "Watch" -> store.watchPrefix("", change -> {});
            case "CachedKeys" -> new CachedKeys(store, SCRATCH);
            case "Lease" -> store.lease(TTL).opened().join();
            case "Place" -> store.takePlace(unique(), "me", (Lease) receiver(Lease.class), TTL);
            case "Lock" -> Lock.acquire(store, unique(), TTL, TTL);
            case "Permit" -> Semaphore.acquire(store, unique(), 1, TTL);
            case "LeaderElection" -> LeaderElection.withCallbacks(store, unique(), "me", token -> {}, () -> {});
            case "WorkDivision" -> WorkDivision.withCallbacks(store, unique(), "me", 2, (_, _) -> {}, _ -> {});
            case "Registration" -> Registration.withValue(store, unique(), "me", "v");
            default -> throw new IllegalArgumentException("give ClientCalls a sample of " + type);
        };
    }

    /** The receivers end with the client of the nodes. */
    @Override
    public void close() {
        rows.close();
    }
}
