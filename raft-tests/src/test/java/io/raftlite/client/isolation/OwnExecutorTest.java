package io.raftlite.client.isolation;

import static io.raftlite.client.isolation.Clusters.TICK;
import static io.raftlite.client.isolation.Clusters.unique;
import static io.raftlite.client.isolation.Waits.NEVER;
import static io.raftlite.client.isolation.Waits.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.ClusterLog;
import io.raftlite.client.MovePlan;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Recovery;
import io.raftlite.client.Transaction;
import io.raftlite.client.TypedClient;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Permit;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.client.recipes.Semaphore;
import io.raftlite.client.recipes.WorkDivision;
import io.raftlite.node.NodeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls blocking methods on the only thread of {@link RaftClient.Builder#executor}. Reflection finds the methods, and their types choose
 * the arguments, so a new method is tested too.
 */
@Tag("long")
class OwnExecutorTest {
    /** These have no client yet, or take a type that is not exported. */
    private static final Pattern EXEMPT =
            Pattern.compile("(Main|Builder|Task)\\..*|RaftClient\\.connect.*|ClusterAdmin\\(AdminRequests\\)");

    private static Clusters clusters;
    private static Path files;

    private interface Call {
        void on(RaftClient client) throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws NodeException, IOException {
        clusters = new Clusters(directory);
        files = directory;
        clusters.other.exportKeys(TICK).to(files.resolve("export"));
        clusters.other.admin().backup(files.resolve("backup"));
        try (RaftClient client = Clusters.client(clusters.groups).build()) {
            client.admin().backupGroups(files.resolve("groups"));
        }
    }

    @AfterAll
    static void stop() {
        clusters.close();
    }

    @TestFactory
    List<DynamicTest> every_blocking_method_ends() throws IOException {
        Map<String, Waits.Step> calls = new LinkedHashMap<>();
        ClientApi.all().filter(OwnExecutorTest::mayBlock).forEach(member -> {
            String name = ClientApi.name(member);
            Call call = client -> invoke(member, client);
            // A restore must not remove the locks of other rows.
            URI store = isAdmin(member) ? clusters.spare : clusters.store;
            calls.put(
                    name,
                    () -> onExecutor(member.getDeclaringClass() == TypedClient.class ? clusters.groups : store, call));
            if (isAdmin(member)) {
                calls.put(name + " with groups", () -> onExecutor(clusters.groups, call));
            }
        });
        return Waits.concurrently(calls, 32);
    }

    @Test
    void a_group_is_created_saved_restored_and_deleted() {
        onExecutor(clusters.groups, client -> {
            String name = unique();
            Path backup = files.resolve(name);
            assertThat(client.admin().createGroup(name, "store", 1, WAIT)).isTrue();
            RaftClient group = client.group(name);
            assertThat(group.importKeys().dryRun().from(files.resolve("export")).created())
                    .isOne();
            assertThat(group.importKeys()
                            .overwriting()
                            .from(files.resolve("export"))
                            .created())
                    .isOne();
            group.admin().backup(backup);
            group.admin().forced().restore(backup);
            assertThat(client.admin().deleteGroup(name, WAIT)).isTrue();
        });
    }

    @Test
    void a_recipe_that_waits_for_a_holder_ends() {
        String name = unique();
        Duration brief = Duration.ofMillis(200);
        try (Permit permit = Semaphore.acquire(clusters.other, name + "s", 1, WAIT);
                Permit reader = ReadWriteLock.read(clusters.other, name + "r", WAIT);
                Lock writer = ReadWriteLock.write(clusters.other, name + "w", WAIT)) {
            List<Call> calls = List.of(
                    client -> Semaphore.acquire(client, name + "s", 1, brief),
                    client -> ReadWriteLock.write(client, name + "r", brief),
                    client -> ReadWriteLock.read(client, name + "w", brief));

            calls.forEach(call -> assertThatThrownBy(() -> onExecutor(clusters.store, call))
                    .isInstanceOf(RaftClientException.Unavailable.class));
            assertThat(List.of(permit.isHeld(), reader.isHeld(), writer.isHeld()))
                    .containsOnly(true);
        }
    }

    private static void onExecutor(URI url, Call call) {
        ExecutorService only = Executors.newSingleThreadExecutor(Waits::daemon);
        try (RaftClient client = Clusters.client(url).executor(only).build()) {
            Waits.await("the call", Waits.start(() -> call.on(client), only));
        } finally {
            only.shutdownNow();
        }
    }

    private static boolean mayBlock(Executable member) {
        Class<?> type = member.getDeclaringClass();
        boolean isValue = type.isRecord()
                || type.isEnum()
                || Throwable.class.isAssignableFrom(type)
                || type == Transaction.class
                || type == NodeStatus.class;
        return !isValue
                && !ClientApi.returnsFuture(member)
                && !EXEMPT.matcher(ClientApi.name(member)).matches();
    }

    private static boolean isAdmin(Executable member) {
        return member.getDeclaringClass() == ClusterAdmin.class || member.getDeclaringClass() == ClusterLog.class;
    }

    private static void invoke(Executable member, RaftClient client) throws Exception {
        List<Object> arguments = new ArrayList<>();
        for (Class<?> type : member.getParameterTypes()) {
            boolean isLaterText = type == String.class && arguments.stream().anyMatch(String.class::isInstance);
            // Where a later text matters, it is the kind of a group or the position of a watch.
            String later = isAdmin(member) ? "store" : "0";
            arguments.add(isLaterText ? later : instance(type, member, client));
        }
        try {
            if (member instanceof Method method) {
                boolean isStatic = Modifier.isStatic(method.getModifiers());
                method.invoke(
                        isStatic ? null : instance(method.getDeclaringClass(), member, client), arguments.toArray());
            } else {
                ((Constructor<?>) member).newInstance(arguments.toArray());
            }
        } catch (InvocationTargetException failure) {
            // Most changes name a member that does not exist. The refusal must reach the thread as a result would.
            if (!isAdmin(member) || !(failure.getCause() instanceof RaftClientException)) {
                throw new AssertionError(String.valueOf(failure.getCause()), failure);
            }
        }
    }

    private static Object instance(Class<?> type, Executable member, RaftClient client) throws Exception {
        return switch (type.getSimpleName()) {
            case "RaftClient" -> client;
            case "ClusterAdmin" -> client.admin();
            case "ClusterLog" -> client.admin().log();
            case "KeyExport" -> client.exportKeys(TICK);
            case "KeyImport" -> client.importKeys();
            case "Lease" -> client.lease(NEVER);
            case "Place" -> firstPlace(client);
            case "Watch" -> client.watch(TICK, change -> {});
            case "CachedKeys" -> new CachedKeys(client, TICK);
            case "Lock" -> Lock.acquire(client, unique(), NEVER);
            case "Permit" -> Semaphore.acquire(client, unique(), 1, NEVER);
            case "Registration" -> Registration.withValue(client, unique(), "here", "up");
            case "LeaderElection" -> new LeaderElection(client, unique(), "me", token -> {});
            case "WorkDivision" -> new WorkDivision(client, unique(), "me", 2, (_, _) -> {});
            case "ClusterStatus" -> client.admin().status();
            case "MovePlan" -> new MovePlan(List.of(), List.of());
            case "Recovery" -> new Recovery("plan", false, List.of("B"), List.of("A"), List.of(), 0, List.of());
            case "TypedClient" ->
                client.group("counter").<Object, Object>typed(_ -> Clusters.bytes(0L), result -> result);
            case "String", "Object" -> unique();
            case "int" -> 1;
            case "long" -> 0L;
            case "Duration" -> isAdmin(member) ? Duration.ofSeconds(1) : NEVER;
            case "URI" -> clusters.store;
            case "Collection" -> List.of("A");
            case "List" -> List.of(files.resolve("groups"));
            case "Path" -> files.resolve(fileOf(member));
            case "CopyOption[]" -> new CopyOption[0];
            case "InputStream" -> new ByteArrayInputStream(Files.readAllBytes(files.resolve("export")));
            case "OutputStream" -> OutputStream.nullOutputStream();
            case "Runnable" -> (Runnable) () -> {};
            case "Consumer" -> (Consumer<?>) value -> {};
            case "LongConsumer" -> (LongConsumer) token -> {};
            case "Function" -> Function.identity();
            case "IntConsumer" -> (IntConsumer) _ -> {};
            case "Granted" -> (WorkDivision.Granted) (_, _) -> {};
            case "Task" ->
                type == WorkDivision.Task.class ? (WorkDivision.Task) (_, _) -> {} : (LeaderElection.Task) token -> {};
            default -> throw new AssertionError("add an instance of " + type + " to this test");
        };
    }

    private static Place firstPlace(RaftClient client) {
        Place place = client.takePlace(unique(), "me", client.lease(NEVER), NEVER);
        place.first().join();
        return place;
    }

    private static String fileOf(Executable member) {
        return switch (member.getName()) {
            case "from" -> "export";
            case "restore", "createGroup", "ofBackup" -> "backup";
            default -> unique();
        };
    }
}
