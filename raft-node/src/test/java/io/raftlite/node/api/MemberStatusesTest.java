package io.raftlite.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.http.Security;
import io.raftlite.node.RaftNode;
import io.raftlite.node.store.OneNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import okhttp3.Request;
import org.junit.jupiter.api.Test;

class MemberStatusesTest {
    /** Takes connections until somebody asks for the status of the member, and answers nothing. */
    private static void awaitQuestion(ServerSocket member, List<Socket> open) throws Exception {
        String line = "";
        while (!line.startsWith("GET /api/v1/status")) {
            Socket socket = member.accept();
            open.add(socket);
            line = String.valueOf(
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                            .readLine());
        }
    }

    private static MemberStatuses statuses(RaftNode node, Duration limit) {
        return new MemberStatuses(
                node, url -> new Request.Builder().url(url), MemberStatuses.client(Security.NONE, limit));
    }

    private static void addMember(OneNode cluster, String address) {
        cluster.node()
                .change(ConfigurationChange.of(new ConfigurationChange.Add(NodeId.of("B"), address, false)))
                .join();
    }

    @Test
    void whoever_does_not_tell_a_number_counts_as_asked_for() throws Exception {
        try (OneNode cluster = OneNode.start();
                FakeLeader member = new FakeLeader(exchange -> {
                    byte[] status = "{\"storeLimitBytes\":1000}".getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, status.length);
                    exchange.getResponseBody().write(status);
                    exchange.close();
                })) {
            MemberStatuses others = statuses(cluster.node(), Duration.ofMinutes(1));
            addMember(cluster, member.address().toString());

            others.ask();

            assertThat(others.lowest("storeLimitBytes", 7)).isEqualTo(1_000);
            assertThat(others.lowest("commandLevel", 7)).isEqualTo(7);
        }
    }

    @Test
    void whoever_waits_for_a_silent_member_heeds_an_interrupt() throws Exception {
        List<Socket> open = new ArrayList<>();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                OneNode cluster = OneNode.start()) {
            MemberStatuses others = statuses(cluster.node(), Duration.ofDays(1));
            addMember(cluster, "http://localhost:" + silent.getLocalPort());
            CompletableFuture<String> end = new CompletableFuture<>();
            Thread asking = new Thread(() -> {
                try {
                    others.ask();
                    end.complete("an answer");
                } catch (InterruptedException interrupted) {
                    end.complete("the interrupt");
                }
            });
            asking.start();
            awaitQuestion(silent, open);

            asking.interrupt();

            assertThat(end.join()).isEqualTo("the interrupt");
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }
}
