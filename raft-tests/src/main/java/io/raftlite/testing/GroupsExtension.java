package io.raftlite.testing;

import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftGroups;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Gives each JUnit test a multi-Raft cluster that has no groups yet, in this process and in temporary directories. Its nodes are
 * called {@code A}, {@code B} and so on, and have the kind {@code store}.
 *
 * <pre>{@code
 * @RegisterExtension
 * final GroupsExtension cluster = new GroupsExtension(3).kind("bank", name -> new Bank());
 *
 * cluster.create("north", "bank", "A", "B");
 * }</pre>
 *
 * <p>The failure of a test gets a suppressed exception for each group that has halted, or whose {@link #kind} could not start.
 */
public final class GroupsExtension implements BeforeEachCallback, AfterEachCallback, TestExecutionExceptionHandler {
    private static final int MAX_NODES = 26;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 50;

    private record Member(String node, String group) {}

    /**
     * Sockets that reserve the nodes' ports: bound but not listening, so that no other program takes a port while its
     * node is stopped.
     */
    private final Map<String, Socket> ports = new TreeMap<>();

    private final Consumer<RaftGroups.Builder> settings;
    private final Map<String, RaftGroups> nodes = new ConcurrentHashMap<>();
    private final Map<String, Function<String, ? extends StateMachine>> kinds = new TreeMap<>();
    private final Map<Member, Throwable> failedStarts = new ConcurrentHashMap<>();
    private @Nullable Path directory;

    /** Reserves the ports of the nodes. */
    public GroupsExtension(int count) {
        this(count, node -> {});
    }

    /**
     * Reserves the ports of the nodes.
     *
     * @param settings changes the settings of each node. If a kind that it registers cannot start, the cause is only in the log
     */
    public GroupsExtension(int count, Consumer<RaftGroups.Builder> settings) {
        if (count < 1 || count > MAX_NODES) {
            throw new IllegalArgumentException("a cluster has 1 to " + MAX_NODES + " nodes, not " + count);
        }
        this.settings = settings;
        for (int i = 0; i < count; i++) {
            ports.put(Character.toString('A' + i), StoreExtension.reservePort());
        }
    }

    /**
     * Registers a {@linkplain RaftGroups.Builder#kind kind} at every node, before the test. A {@link DurableStateMachine} is first
     * opened and closed in an empty directory, so that a failure of that can be reported.
     */
    public GroupsExtension kind(String kind, Function<String, ? extends StateMachine> factory) {
        kinds.put(kind, factory);
        return this;
    }

    @Override
    public void beforeEach(ExtensionContext context) throws NodeException {
        Path root = createDirectory();
        directory = root;
        Map<String, URI> urls = urls();
        for (String id : urls.keySet()) {
            RaftGroups.Builder node = RaftGroups.builder(NodeConfig.builder("test", id, urls)
                            .data(root.resolve(id))
                            .heartbeat(Duration.ofMillis(30))
                            .electionTimeout(Duration.ofMillis(300))
                            .build())
                    .stores();
            kinds.forEach((kind, factory) -> node.kind(kind, group -> machine(factory, new Member(id, group), root)));
            settings.accept(node);
            nodes.put(id, node.start());
        }
    }

    static Path createDirectory() {
        try {
            return Files.createTempDirectory("raft-test-");
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot create a data directory in java.io.tmpdir", failure);
        }
    }

    /** Creates a machine, and records a failure, which the node only logs before it tries again. */
    private StateMachine machine(Function<String, ? extends StateMachine> factory, Member member, Path root) {
        try {
            StateMachine machine = Objects.requireNonNull(factory.apply(member.group), "the factory returned null");
            if (machine instanceof DurableStateMachine database) {
                database.open(Files.createTempDirectory(root, "trial-"));
                database.close();
            }
            failedStarts.remove(member);
            return machine;
        } catch (Exception | LinkageError failure) {
            failedStarts.put(member, failure);
            throw new IllegalStateException(failure);
        }
    }

    /**
     * Creates a group, and waits until it has elected a leader.
     *
     * @param on the ids of its nodes; none for all nodes
     * @throws IllegalStateException with the cause, as soon as the group halts or its {@link #kind} cannot start; or after a minute
     * @throws CompletionException if the cluster refuses the group
     */
    public void create(String name, String kind, String... on) {
        RaftGroups running = ports.keySet().stream()
                .map(this::node)
                .filter(node -> !node.stopped().isDone())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("all nodes are closed"));
        CompletableFuture<Boolean> created = running.create(name, kind, Set.of(on), TIMEOUT);
        do {
            awaitBriefly(created);
            List<IllegalStateException> failures = failures(name::equals);
            if (!failures.isEmpty()) {
                throw failures.get(0);
            }
        } while (!created.isDone());
        if (!created.join()) {
            throw new IllegalStateException("the group " + name + " has no leader after " + TIMEOUT.toSeconds()
                    + " s; see the log of its nodes");
        }
    }

    private static void awaitBriefly(CompletableFuture<Boolean> created) {
        try {
            created.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException notCreated) {
            // The caller checks the future again.
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a group was created", interrupt);
        }
    }

    private List<IllegalStateException> failures(Predicate<String> isWanted) {
        Map<Member, Throwable> causes = new HashMap<>(failedStarts);
        nodes.forEach((id, node) -> node.groups().forEach((name, group) -> {
            try {
                group.stopped().getNow(null);
            } catch (CompletionException halt) {
                causes.put(new Member(id, name), Objects.requireNonNullElse(halt.getCause(), halt));
            }
        }));
        List<IllegalStateException> failures = new ArrayList<>();
        causes.forEach((member, cause) -> {
            if (isWanted.test(member.group)) {
                failures.add(new IllegalStateException(
                        "the group " + member.group + " has failed at " + member.node + ": " + cause, cause));
            }
        });
        return failures;
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        failures(group -> true).forEach(failure::addSuppressed);
        throw failure;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        nodes.values().parallelStream().forEach(RaftGroups::close);
        nodes.clear();
        failedStarts.clear();
        if (directory != null) {
            delete(directory);
            directory = null;
        }
    }

    static void delete(Path root) {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot delete " + root, failure);
        }
    }

    /** Returns a node during a test. Close it to stop it for the rest of the test. */
    public RaftGroups node(String id) {
        RaftGroups node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("during a test, the nodes are " + ports.keySet() + ", not " + id);
        }
        return node;
    }

    /** Returns the settings of a client that knows all nodes; {@link RaftClient#group} gives that of a group. */
    public RaftClient.Builder client() {
        return RaftClient.builder().endpoints(List.copyOf(urls().values()));
    }

    private Map<String, URI> urls() {
        Map<String, URI> urls = new TreeMap<>();
        ports.forEach((id, port) -> urls.put(id, URI.create("http://localhost:" + port.getLocalPort())));
        return urls;
    }
}
