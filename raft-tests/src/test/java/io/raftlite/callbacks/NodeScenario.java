package io.raftlite.callbacks;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Origin;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.Codec;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** One real node with a faulty machine or callback, which runs twice on one directory. */
final class NodeScenario {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Fault fault;
    private final NodeConfig.Builder config;
    private final Path backup;
    private final URI address = URI.create("http://127.0.0.1:" + FreePorts.next());

    NodeScenario(Fault fault, Path directory) {
        this.fault = fault;
        this.backup = directory.resolve("backup");
        this.config = NodeConfig.builder("counter", "A", Map.of("A", address))
                .data(directory.resolve("data"))
                .checkData(Duration.ZERO)
                .electionTimeout(Duration.ofMillis(200))
                .heartbeat(Duration.ofMillis(20));
    }

    /** Uses every method of a machine. A halt races with the steps after it, so the first failure ends a run. */
    void runMachine(Supplier<StateMachine> machine, ByteBuffer command) {
        for (int run = 0; run < 2; run++) {
            AtomicReference<RaftNode> started = new AtomicReference<>();
            if (!fault.step("the start", () -> started.getAndSet(RaftNode.start(config.build(), machine.get())))) {
                return;
            }
            RaftNode node = started.get();
            boolean hasPassed = fault.step("the requests", () -> {
                node.ready().get(LIMIT.toSeconds(), SECONDS);
                node.submit(command, new Origin.Keyed("key")).get(LIMIT.toSeconds(), SECONDS);
                node.read(command).get(LIMIT.toSeconds(), SECONDS);
                try (RaftClient client = RaftClient.connect(List.of(address))) {
                    fault.step("the check of the data", () -> client.admin().checkData());
                }
                node.takeSnapshot().get(LIMIT.toSeconds(), SECONDS);
                node.backup(backup.resolveSibling("backup" + System.identityHashCode(node)));
                return node.submit(command).get(LIMIT.toSeconds(), SECONDS);
            });
            close(node);
            if (!hasPassed) {
                return;
            }
        }
    }

    /** Uses every method of a node that takes a function. */
    void runFunctions() {
        config.callbackExecutor(
                task -> fault.at("Builder.callbackExecutor", task).run());
        AtomicReference<RaftNode> started = new AtomicReference<>();
        if (!fault.step(
                "the start",
                () -> started.getAndSet(RaftNode.start(
                        config.build(), new Counter(fault), (own, api) -> fault.at("RaftNode.start", api))))) {
            return;
        }
        RaftNode node = started.get();
        step("ready", node::ready);
        CompletableFuture<Void> changed = new CompletableFuture<>();
        node.onChange(status -> fault.at("RaftNode.onChange", changed.complete(null)));
        step("the listener", () -> changed);
        CompletableFuture<CompletableFuture<?>> led = new CompletableFuture<>();
        node.whileLeading(leadership -> fault.at(
                "RaftNode.whileLeading",
                led.complete(leadership.submitIf(
                        () -> fault.at("Leadership.submitIf", true), Counter.bytes(1), new Origin.Anonymous()))));
        step("the task", () -> led.thenCompose(result -> result));
        step("a read", () -> node.read(() -> fault.at("RaftNode.read", 1)));
        step("a read with the time", () -> node.readWithTime(millis -> fault.at("RaftNode.readWithTime", 1)));
        step("a wait for fields", () -> node.awaitState(() -> fault.at("RaftNode.awaitState", 1), any -> true, LIMIT));
        step(
                "a wait for a result",
                () -> node.awaitState(Counter.bytes(0), any -> fault.at("RaftNode.awaitState", true), LIMIT));
        step("a command", () -> node.submit(Counter.bytes(1)));
        close(node);
    }

    /** Uses every function of a node with groups. */
    void runGroups() {
        RaftGroups.Builder builder = RaftGroups.builder(config.build())
                .kind(
                        "counter",
                        name -> name.equals("faulty")
                                ? fault.at("Builder.kind", new Counter(fault))
                                : new Counter(fault))
                .kind("typed", name -> new Machines.Typed(new Fault("", false, false)))
                .onStart((name, group) -> fault.at("Builder.onStart"))
                .web((groups, api) -> fault.at("Builder.web", api));
        AtomicReference<RaftGroups> started = new AtomicReference<>();
        if (fault.step("the start", () -> started.getAndSet(builder.start()))) {
            try (RaftGroups node = started.get()) {
                step("the first group", () -> node.create("first", "counter", Set.of(), LIMIT));
                step("the faulty group", () -> node.create("faulty", "counter", Set.of(), Duration.ZERO));
                step("the next group", () -> node.create("next", "typed", Set.of(), LIMIT));
                step(
                        "a wait",
                        () -> node.typed("next", Codec.of(Long.class), Codec.of(Long.class))
                                .awaitState(0L, any -> fault.at("TypedGroup.awaitState", true), LIMIT));
                step("a command", () -> node.find("first").orElseThrow().submit(Counter.bytes(1)));
            }
        }
    }

    private void step(String name, Callable<CompletableFuture<?>> call) {
        fault.step(name, () -> call.call().get(LIMIT.toSeconds() + 5, SECONDS));
    }

    private void close(RaftNode node) {
        node.close();
        step("the stop", () -> node.stopped().exceptionally(failure -> null));
    }
}
