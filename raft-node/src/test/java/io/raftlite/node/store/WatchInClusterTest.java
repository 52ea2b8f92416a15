package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.node.Handover;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.StableLeader;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches keys of three in-memory nodes while the leader changes. */
class WatchInClusterTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Map<String, RaftNode> nodes = new TreeMap<>();

    private void start(String electionTimeout) throws Exception {
        Map<String, Integer> ports = new TreeMap<>();
        for (String id : List.of("A", "B", "C")) {
            ports.put(id, FreePorts.next());
        }
        for (String id : ports.keySet()) {
            nodes.put(id, RaftNode.start(config(id, ports, electionTimeout)));
        }
        if (electionTimeout.equals(StableLeader.ELECTION_TIMEOUT_FLAG)) {
            StableLeader.elect(nodes.get("A"));
        }
        for (RaftNode node : nodes.values()) {
            node.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static NodeConfig config(String id, Map<String, Integer> ports, String electionTimeout) throws Exception {
        String peers = ports.entrySet().stream()
                .filter(peer -> !peer.getKey().equals(id))
                .map(peer -> peer.getKey() + "=http://localhost:" + peer.getValue())
                .collect(Collectors.joining(","));
        return Flags.config(
                "id",
                id,
                "port",
                String.valueOf(ports.get(id)),
                "peers",
                peers,
                "in-memory",
                "true",
                "heartbeat",
                "20ms",
                "election-timeout",
                electionTimeout);
    }

    @AfterEach
    void stop() {
        StableLeader.close(nodes.values());
    }

    private RaftNode leader() throws Exception {
        RaftNode any = nodes.values().iterator().next();
        NodeId leader = any.await(status -> nodes.containsKey(status.leader().value()), LIMIT)
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .leader();
        return nodes.get(leader.value());
    }

    private void submit(String command) throws Exception {
        RaftNode any = nodes.values().iterator().next();
        HttpRequest request = HttpRequest.newBuilder(any.config().advertise().resolve("/submit"))
                .POST(BodyPublishers.ofString("{\"command\":\"" + command + "\"}"))
                .build();
        HttpResponse<String> response = CLIENT.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static List<String> values(WatchStream watch, int count) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            values.add(watch.next().replaceFirst("\\d+ ", ""));
        }
        return values;
    }

    /** The next member may not have applied yet what the client knows already. */
    @Test
    @Tag("long")
    void a_client_continues_at_another_member_when_its_own_has_gone() throws Exception {
        start("1s");
        RaftNode leader = leader();
        String lastId;
        try (WatchStream watch = WatchStream.open(leader.config().advertise(), "?prefix=a")) {
            submit("SET a=1");
            submit("SET b=1");
            submit("SET a=2");
            assertThat(values(watch, 2)).containsExactly("a=1", "a=2");
            lastId = watch.lastId();
        }
        nodes.values().remove(leader);
        leader.close();

        for (RaftNode node : nodes.values()) {
            try (WatchStream watch = WatchStream.open(node.config().advertise(), "?prefix=a", lastId)) {
                submit("SET a=3");
                submit("DEL a");

                assertThat(values(watch, 2)).containsExactly("a=3", "a gone");
                lastId = watch.lastId();
            }
        }
    }

    @Test
    void a_watch_at_a_follower_goes_on_while_leadership_moves() throws Exception {
        start(StableLeader.ELECTION_TIMEOUT_FLAG);
        RaftNode leader = leader();
        RaftNode follower = nodes.values().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
        try (WatchStream watch = WatchStream.open(follower.config().advertise(), "?key=a")) {
            submit("SET a=1");
            Handover.to(follower);
            submit("SET a=2");

            assertThat(values(watch, 2)).containsExactly("a=1", "a=2");
        }
    }

    @Test
    @Tag("long")
    void a_member_without_a_leader_reports_what_it_knows_but_not_what_is_now() throws Exception {
        start("1s");
        submit("SET a=1");
        RaftNode left = leader();
        for (RaftNode node : nodes.values()) {
            if (node != left) {
                node.close();
            }
        }
        left.await(status -> status.leader().isNone(), LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);

        try (WatchStream watch = WatchStream.open(left.config().advertise(), "?key=a&from=1")) {
            assertThat(values(watch, 1)).containsExactly("a=1");
        }
        HttpResponse<Stream<String>> response =
                WatchStream.request(left.config().advertise(), "?key=a", "");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body().toList().toString()).contains("no-leader");
        assertThat(response.headers().allValues("Connection")).doesNotContain("close");
    }

    @Test
    @Tag("long")
    void a_removed_voter_closes_the_connection_after_any_response() throws Exception {
        start("1s");
        RaftNode leader = leader();
        RaftNode removed = nodes.values().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
        HttpRequest request = HttpRequest.newBuilder(
                        removed.config().advertise().resolve("/api/v1/cluster"))
                .build();
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        assertThat(http.send(request, HttpResponse.BodyHandlers.discarding())
                        .headers()
                        .allValues("Connection"))
                .doesNotContain("close");

        change(leader, "remove", removed);

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(http.send(request, HttpResponse.BodyHandlers.discarding())
                                .headers()
                                .allValues("Connection"))
                        .containsExactly("close"));
    }

    /** A learner never learns of its removal. It has no open watch here, so no stream has made it notice that it lacks a leader. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void a_removed_member_closes_the_connection_of_a_watch_that_it_refuses(boolean isLearner) throws Exception {
        start("1s");
        RaftNode leader = leader();
        RaftNode removed = nodes.values().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
        if (isLearner) {
            change(leader, "demote", removed);
            removed.await(status -> status.role() == Status.RoleName.LEARNER, LIMIT)
                    .join();
        }

        change(leader, "remove", removed);

        await().atMost(LIMIT).untilAsserted(() -> {
            HttpResponse<Stream<String>> response =
                    WatchStream.request(removed.config().advertise(), "?key=a&from=1000", "");
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.headers().allValues("Connection")).containsExactly("close");
        });
    }

    private static void change(RaftNode leader, String change, RaftNode member) {
        String body =
                "{\"change\":\"" + change + "\",\"id\":\"" + member.config().self() + "\"}";
        HttpRequest request = HttpRequest.newBuilder(leader.config().advertise().resolve("/api/v1/members"))
                .POST(BodyPublishers.ofString(body))
                .build();
        await().atMost(LIMIT)
                .until(() -> CLIENT.send(request, BodyHandlers.ofString()).statusCode() == 200);
    }
}
