package io.raftlite.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.RaftException;
import io.raftlite.client.MemberClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.common.Futures;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import io.undertow.Undertow;
import io.undertow.server.HttpHandler;
import io.undertow.util.Headers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls from a node without the group, while other nodes are down or paused, or the group changes. */
class RemoteGroupsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    private static final HttpHandler HEALTHY = exchange -> {
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, CommandFrames.CONTENT_TYPE);
        exchange.getResponseSender()
                .send(CommandFrames.append(NOTHING, new CommandFrames.Done(NOTHING, 7, 1, false))
                        .flip());
    };

    private final List<AutoCloseable> open = new ArrayList<>();
    private volatile String id = "";

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    private RemoteGroups groups(Duration timeout) {
        URI own = URI.create("http://127.0.0.1:" + FreePorts.next());
        RemoteGroups groups =
                new RemoteGroups(() -> MemberClient.connect(own, timeout, timeout, http -> http), _ -> id);
        open.addFirst(groups);
        return groups;
    }

    private List<String> node(HttpHandler handler) {
        int port = FreePorts.next();
        Undertow server =
                Undertow.builder().addHttpListener(port, "127.0.0.1", handler).build();
        server.start();
        open.add(server::stop);
        return List.of("http://127.0.0.1:" + port);
    }

    private List<String> pausedNode() throws IOException {
        ServerSocket socket = new ServerSocket(0, 256, InetAddress.getAllByName("127.0.0.1")[0]);
        open.add(socket);
        return List.of("http://127.0.0.1:" + socket.getLocalPort());
    }

    private static CompletableFuture<Applied> read(RemoteGroups groups, String name, List<String> nodes) {
        return GroupCall.read(NOTHING).remote().apply(groups.of(name, nodes));
    }

    private static RaftException failure(RemoteGroups groups, GroupCall<Applied> call, List<String> nodes) {
        return groups.reason((RaftClientException) call.remote()
                .apply(groups.of("orders", nodes))
                .handle((done, failure) -> Futures.unwrap(failure))
                .join());
    }

    @Test
    void a_command_that_reaches_no_member_fails_with_not_leader() throws IOException {
        assertThat(failure(groups(Duration.ofMillis(100)), GroupCall.submit(NOTHING), pausedNode()))
                .isInstanceOf(RaftException.NotLeader.class);
    }

    @Test
    void a_paused_node_delays_no_call_to_another_node() throws IOException {
        RemoteGroups groups = groups(LONG);
        List<String> paused = pausedNode();
        List<CompletableFuture<Applied>> reads =
                Stream.generate(() -> read(groups, "stuck", paused)).limit(200).toList();

        assertThat(read(groups, "other", node(HEALTHY)).join().index()).isEqualTo(7);
        assertThat(reads).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void the_endpoints_follow_the_members() throws IOException {
        RemoteGroups groups = groups(LONG);
        CompletableFuture<Applied> before = read(groups, "orders", pausedNode());

        assertThat(read(groups, "orders", node(HEALTHY)).join().index()).isEqualTo(7);
        assertThat(before).isNotDone();
    }

    @Test
    void a_keyed_command_is_not_repeated_at_a_later_group_with_the_same_name() {
        id = "first";
        AtomicInteger commands = new AtomicInteger();
        List<String> dying = node(exchange -> {
            if (commands.getAndIncrement() == 0) {
                id = "second";
                exchange.getConnection().close();
            } else {
                HEALTHY.handleRequest(exchange);
            }
        });

        assertThat(failure(groups(LONG), GroupCall.submit(NOTHING, new Origin.Keyed("payment")), dying))
                .isInstanceOf(RaftException.OutcomeUnknown.class);
    }
}
