package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.RaftNode;
import io.raftlite.node.api.MembershipView;
import io.raftlite.node.cli.Flags;
import io.raftlite.node.http.ApiDispatcher;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.node.route.Permission;
import io.raftlite.node.route.Requester;
import io.raftlite.node.route.Route;
import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups and restores with a slow client. */
class ApiTransferTest {
    private static final long HUGE_BYTES = 1L << 40;

    @Test
    void a_follower_that_must_not_forward_points_to_the_leader_before_the_backup_comes() throws Exception {
        try (TwoNodes nodes = TwoNodes.start()) {
            try (RawRequest restore = new RawRequest(
                    nodes.follower().config().port(), "POST /api/v1/restore?force=true&forward=false", HUGE_BYTES)) {
                assertThat(restore.head())
                        .startsWith("HTTP/1.1 307 ")
                        .contains("\r\nLocation: " + nodes.leader().config().advertise()
                                + "/api/v1/restore?force=true&forward=false\r\n");
            }
        }
    }

    @Test
    void a_node_without_a_leader_says_so_before_the_backup_comes() throws Exception {
        try (RaftNode alone = RaftNode.start(Flags.config(
                        "id",
                        "A",
                        "port",
                        "" + FreePorts.next(),
                        "peers",
                        "http://localhost:" + OneNode.closedPort(),
                        "in-memory",
                        "true"));
                RawRequest restore = new RawRequest(alone.config().port(), "POST /api/v1/restore", HUGE_BYTES)) {
            assertThat(restore.head()).startsWith("HTTP/1.1 503 ").contains("\r\nX-Raft-Outcome: not-applied\r\n");
        }
    }

    @Test
    void a_body_that_cannot_be_kept_is_not_the_fault_of_its_sender() throws Exception {
        Route route = new Route(
                Permission.READ,
                "POST",
                "/api/v1/restore",
                List.of(),
                Optional.of(request -> Optional.empty()),
                request -> CompletableFuture.completedFuture(ApiResponse.text("kept")));
        int port = FreePorts.next();
        try (OneNode cluster = OneNode.start()) {
            ApiDispatcher dispatcher = new ApiDispatcher(
                    List.of(route),
                    new MembershipView(cluster.node().served()),
                    cluster.memoryBudgets(),
                    Path.of("no/such/directory"));
            Undertow server = Undertow.builder()
                    .addHttpListener(port, "localhost")
                    .setHandler(Requester.anybody(dispatcher))
                    .build();
            server.start();
            try (RawRequest restore = new RawRequest(port, "POST /api/v1/restore", HUGE_BYTES)) {
                assertThat(restore.head()).startsWith("HTTP/1.1 500 ");
            } finally {
                server.stop();
            }
        }
    }

    @Test
    @Tag("long")
    void a_few_slow_readers_of_a_backup_are_all_that_a_node_waits_for() throws Exception {
        List<RawRequest> readers = new ArrayList<>();
        try (OneNode cluster = OneNode.start()) {
            int port = cluster.node().config().port();
            // More than all buffers between the two sides take.
            for (int i = 0; i < 24; i++) {
                ApiResponses.good(cluster.send("PUT", "/api/v1/kv/large" + i, "v".repeat(1_000_000)));
            }
            for (int i = 0; i < MemoryBudgets.MAX_TRANSFERS; i++) {
                readers.add(new RawRequest(port, "GET /api/v1/backup", 0));
                assertThat(readers.get(i).head()).startsWith("HTTP/1.1 200 ");
            }

            HttpResponse<String> another = cluster.send("GET", "/api/v1/backup", "");
            assertThat(ApiResponses.problem(another)).isEqualTo("503 overloaded");
            assertThat(ApiResponses.detail(another)).isEqualTo("8 backups, or 4 exports, are running already");
            // Large bodies of peers are read by the server's own threads, which wait for none of these.
            assertThat(cluster.send("GET", "/api/v1/kv/large0", "").statusCode())
                    .isEqualTo(200);
            closeAll(readers);

            awaitBackup(cluster);
        } finally {
            closeAll(readers);
        }
    }

    @Test
    void a_few_slow_senders_of_a_restore_are_all_that_a_node_waits_for() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<RawRequest> senders = new ArrayList<>();
        try (OneNode cluster = OneNode.start()) {
            for (int i = 0; i <= MemoryBudgets.MAX_TRANSFERS; i++) {
                senders.add(new RawRequest(cluster.node().config().port(), "POST /api/v1/restore", HUGE_BYTES));
            }
            // Which of them is one too many is not known.
            String refusal = threads.invokeAny(senders.stream()
                    .<Callable<String>>map(sender -> sender::head)
                    .toList());

            assertThat(refusal).startsWith("HTTP/1.1 503 ");
            // No request waits for the thread of a backup.
            awaitBackup(cluster);
        } finally {
            closeAll(senders);
            threads.shutdownNow();
        }
    }

    private static void closeAll(List<RawRequest> requests) throws IOException {
        for (RawRequest request : requests) {
            request.close();
        }
    }

    /** Retries until a slot is free again, which is soon after a connection has ended. */
    private static void awaitBackup(OneNode cluster) throws Exception {
        while (cluster.send("GET", "/api/v1/backup", "").statusCode() != 200) {
            Thread.onSpinWait();
        }
    }
}
