package io.raftlite.node.routing;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.RaftException;
import io.raftlite.http.ByteBudget;
import io.raftlite.http.Security;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import io.undertow.Undertow;
import io.undertow.util.HttpString;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls from a node without the group, while other nodes are down or paused, or its catalog is outdated. */
class RoutedGroupTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** Knows the nodes of a fixed group, which has no entry in the catalog. Reading the catalog may bring other nodes. */
    private static final class FakeDirectory implements GroupDirectory {
        private final List<Integer> current;
        private volatile List<Integer> known;
        private volatile String id = "";

        private FakeDirectory(List<Integer> known, List<Integer> current) {
            this.known = known;
            this.current = current;
        }

        @Override
        public Optional<ServedNode> local(String group) {
            return Optional.empty();
        }

        @Override
        public boolean isLocalStore(String group) {
            return false;
        }

        @Override
        public List<String> otherHosts(String group) {
            return known.stream().map(port -> "http://127.0.0.1:" + port).toList();
        }

        @Override
        public String id(String group) {
            return id;
        }

        @Override
        public CompletableFuture<Boolean> isAbsent(String group) {
            known = current;
            return CompletableFuture.completedFuture(true);
        }
    }

    private final ByteBudget memory = ByteBudget.ofHeap();
    private final RoutingClient client = new RoutingClient(Security.NONE, Optional.empty(), LONG, memory, memory);
    private final int healthyPort = FreePorts.next();
    private final Undertow healthy = Undertow.builder()
            .addHttpListener(
                    healthyPort,
                    "127.0.0.1",
                    exchange -> exchange.getResponseHeaders()
                            .put(new HttpString(ApiResponse.INDEX), 7)
                            .put(new HttpString(ApiResponse.TERM), 1))
            .build();
    private volatile boolean isClosed;

    @BeforeEach
    void start() {
        healthy.start();
    }

    @AfterEach
    void close() {
        isClosed = true;
        client.close();
        healthy.stop();
    }

    private RoutedGroup group(GroupDirectory directory, Duration timeout) {
        return new RoutedGroup(
                new RoutingHost(
                        directory, () -> client, timeout, memory, memory, Runnable::run, Runnable::run, () -> isClosed),
                "orders");
    }

    private static GroupDirectory at(int port) {
        return new FakeDirectory(List.of(port), List.of(port));
    }

    private static ServerSocket pausedNode() throws Exception {
        return new ServerSocket(0, 256, InetAddress.getAllByName("127.0.0.1")[0]);
    }

    @Test
    void a_command_that_reaches_no_member_fails_with_not_leader() throws Exception {
        try (ServerSocket paused = pausedNode();
                RoutedGroup group = group(at(paused.getLocalPort()), Duration.ofMillis(100))) {
            assertThatThrownBy(() -> group.submit(NOTHING).get(60, SECONDS))
                    .hasCauseInstanceOf(RaftException.NotLeader.class);
        }
    }

    @Test
    void a_paused_node_delays_no_call_to_another_node() throws Exception {
        try (ServerSocket paused = pausedNode();
                RoutedGroup stuck = group(at(paused.getLocalPort()), LONG);
                RoutedGroup other = group(at(healthyPort), LONG)) {
            List<CompletableFuture<Applied>> reads =
                    Stream.generate(() -> stuck.read(NOTHING)).limit(200).toList();

            assertThat(other.read(NOTHING).get(60, SECONDS).index()).isEqualTo(7);
            assertThat(reads).noneMatch(CompletableFuture::isDone);
        }
    }

    @Test
    void a_node_with_an_outdated_catalog_finds_a_fixed_group() throws Exception {
        try (RoutedGroup group = group(new FakeDirectory(List.of(), List.of(healthyPort)), LONG)) {
            assertThat(group.read(NOTHING).get(60, SECONDS).index()).isEqualTo(7);
        }
    }

    @Test
    void a_keyed_command_is_not_repeated_at_a_later_group_with_the_same_name() throws Exception {
        int port = FreePorts.next();
        FakeDirectory directory = new FakeDirectory(List.of(port), List.of(port));
        directory.id = "first";
        Undertow dying = Undertow.builder()
                .addHttpListener(port, "127.0.0.1", exchange -> {
                    directory.id = "second";
                    directory.known = List.of(healthyPort);
                    exchange.getConnection().close();
                })
                .build();
        dying.start();
        try (RoutedGroup group = group(directory, LONG)) {
            assertThatThrownBy(() ->
                            group.submit(NOTHING, new Origin.Keyed("payment")).get(60, SECONDS))
                    .hasCauseInstanceOf(RaftException.OutcomeUnknown.class);
        } finally {
            dying.stop();
        }
    }
}
