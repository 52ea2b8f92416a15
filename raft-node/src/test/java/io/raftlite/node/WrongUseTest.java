package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import io.raftlite.replica.StateMachine;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Mistakes of a program are reported to the program, and harm neither the node nor its cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WrongUseTest {
    private static final ByteBuffer ONE = Sum.number(1);
    private static final Map<String, URI> ALONE = Map.of("A", URI.create("http://localhost:5000"));

    private RaftNode node;

    @BeforeAll
    void start() throws Exception {
        node = RaftNode.start(alone().inMemory().build(), new Sum());
        node.ready().get(60, TimeUnit.SECONDS);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    /** It needs no port, because it has no peers. */
    private static NodeConfig.Builder alone() {
        return NodeConfig.builder("sums", "A", ALONE).mounted();
    }

    @SuppressWarnings("NullAway")
    static Stream<Consumer<RaftNode>> mistakes() {
        Consumer<Status> none = null;
        return Stream.of(
                node -> ignore(node.submit(null)),
                node -> ignore(node.submit(ONE, null)),
                node -> ignore(node.read((ByteBuffer) null)),
                node -> ignore(node.read(ONE, null, 0)),
                node -> ignore(node.change(null)),
                node -> ignore(node.transferLeadership(null)),
                node -> node.whileLeading(null),
                node -> node.onChange(none));
    }

    /** The node must survive this. */
    private static void ignore(Object future) {
        Objects.requireNonNull(future);
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void null_is_refused_at_once_and_the_node_continues(Consumer<RaftNode> mistake) throws Exception {
        assertThatThrownBy(() -> mistake.accept(node)).isInstanceOf(NullPointerException.class);

        assertThat(node.submit(ONE).get(60, TimeUnit.SECONDS).term()).isPositive();
    }

    @Test
    void a_condition_that_fails_ends_its_own_waiting_alone() throws Exception {
        Predicate<Status> broken = status -> {
            throw new IllegalStateException("as the test wants it");
        };

        assertThat(node.await(broken, Duration.ofHours(1)).get(60, TimeUnit.SECONDS))
                .isNotNull();
        assertThat(node.submit(ONE).get(60, TimeUnit.SECONDS).term()).isPositive();
    }

    static Stream<ConfigurationChange.Step> unreachable() {
        NodeId added = NodeId.of("D");
        return Stream.of(
                new ConfigurationChange.Add(added, "nonsense", true),
                new ConfigurationChange.Add(added, "http://localhost:5003/path", false),
                new ConfigurationChange.Move(NodeId.of("A"), "localhost:5003"));
    }

    /** In the log, such an address would stop every member at every start. */
    @ParameterizedTest
    @MethodSource("unreachable")
    void an_address_that_is_none_never_comes_into_the_log(ConfigurationChange.Step step) throws Exception {
        CompletableFuture<Applied> future = node.change(ConfigurationChange.of(step));

        assertThatThrownBy(() -> future.get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("member " + step.id() + ": ")
                .hasMessageContaining("is not an address like http://localhost:5001");
        assertThat(node.submit(ONE).get(60, TimeUnit.SECONDS).term()).isPositive();
    }

    @Test
    void a_start_that_fails_gives_the_directory_back(@TempDir Path data) throws Exception {
        NodeConfig config = alone().data(data).build();
        assertThatThrownBy(() -> RaftNode.start(config, new Sum(), (started, api) -> {
                    throw new NoClassDefFoundError("as the test wants it");
                }))
                .isInstanceOf(NoClassDefFoundError.class);

        try (RaftNode next = RaftNode.start(config, new Sum())) {
            assertThat(next.submit(ONE).get(60, TimeUnit.SECONDS).result()).isEqualTo(ONE);
        }
    }

    @Test
    void a_node_that_has_halted_fails_calls_at_once_with_the_reason() throws Exception {
        NodeConfig config = alone().inMemory().retryTimeout(Duration.ofHours(1)).build();
        Sum broken = new Sum();
        try (RaftNode halted = RaftNode.start(config, broken)) {
            CompletableFuture<Applied> last = halted.submit(ONE, new Origin.Anonymous());
            last.get(60, TimeUnit.SECONDS);
            assertThat(halted.served().report().status().halted()).isEmpty();
            halted.group().halt(new AssertionError("as the test wants it"));

            assertThatThrownBy(() -> halted.stopped().get(60, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);

            Stream.of(
                            halted.submit(ONE),
                            halted.read(ONE),
                            halted.read(ONE, Consistency.STALE, 0),
                            halted.takeSnapshot(),
                            halted.register(),
                            halted.ready())
                    .forEach(future -> assertThatThrownBy(() -> future.get(60, TimeUnit.SECONDS))
                            .hasCauseInstanceOf(RaftException.NodeStopped.class)
                            .hasMessageContaining("as the test wants it"));
            assertThat(halted.served().report().status().halted())
                    .hasValue("java.lang.AssertionError: as the test wants it");
            assertThat(halted.served().obstacle()).isEqualTo("the node has halted");
        }
    }

    @Test
    void a_callback_of_ready_can_wait_for_the_node() throws Exception {
        try (RaftNode fresh = RaftNode.start(alone().inMemory().build(), new Sum())) {
            CompletableFuture<Applied> added =
                    fresh.ready().thenApply(ready -> fresh.submit(ONE).join());
            CompletableFuture<String> thread = fresh.submit(ONE)
                    .thenApplyAsync(applied -> Thread.currentThread().getName());

            assertThat(added.get(60, TimeUnit.SECONDS).index()).isPositive();
            assertThat(thread.get(60, TimeUnit.SECONDS)).startsWith("raft-callback-");
        }
    }

    /** Without a limit of its own, such a wait would last an hour. */
    @Test
    void a_state_machine_that_waits_for_its_own_node_halts_it_at_once() throws Exception {
        NodeConfig config = alone().inMemory().retryTimeout(Duration.ofHours(1)).build();
        CompletableFuture<RaftNode> started = new CompletableFuture<>();
        StateMachine waiting = new EmbeddedCluster.Numbers() {
            @Override
            public ByteBuffer apply(long index, ByteBuffer command) {
                return started.join().submit(ONE).join().result();
            }
        };
        try (RaftNode own = RaftNode.start(config, waiting)) {
            started.complete(own);

            assertThatThrownBy(() -> own.submit(ONE).get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(RaftException.NodeStopped.class)
                    .hasMessageContaining("must not wait for its own node");
        }
    }

    @Test
    void a_callback_on_a_thread_of_the_node_cannot_wait_for_it() throws Exception {
        NodeConfig config = alone().inMemory()
                .retryTimeout(Duration.ofHours(1))
                .callbackExecutor(Runnable::run)
                .build();
        CompletableFuture<Void> isReacting = new CompletableFuture<>();
        StateMachine held = new EmbeddedCluster.Numbers() {
            @Override
            public ByteBuffer apply(long index, ByteBuffer command) {
                isReacting.join();
                return super.apply(index, command);
            }
        };
        try (RaftNode own = RaftNode.start(config, held)) {
            CompletableFuture<Applied> second =
                    own.submit(ONE).thenApply(first -> own.submit(ONE).join());
            isReacting.complete(null);

            assertThatThrownBy(() -> second.get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("must not wait for its own node");
            assertThat(own.submit(ONE).get(60, TimeUnit.SECONDS).term()).isPositive();
        }
    }

    @Test
    void a_start_that_is_interrupted_says_so(@TempDir Path data) {
        NodeConfig config = alone().data(data).build();
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> RaftNode.start(config, new Sum()))
                    .isInstanceOf(NodeException.class)
                    .hasMessageEndingWith("was interrupted; try again");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
