package io.raftlite.client;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.ledBy;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.protocol.Scan;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftClientTest {
    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode();

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    private static RaftClient client(URI... endpoints) {
        return FakeNode.settings(endpoints).sessions(false).build();
    }

    private static RaftClient hasty(URI... endpoints) {
        return FakeNode.settings(endpoints)
                .timeout(Duration.ofMillis(200))
                .sessions(false)
                .build();
    }

    @Test
    void submit_finds_the_leader_from_any_endpoint() {
        first.on("/submit", ledBy(second));
        second.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = client(first.url())) {
            assertThat(client.submit("SET x=100").join()).isEqualTo(new Applied("OK", 7, 2));
        }

        assertThat(second.received("/submit"))
                .extracting(FakeNode.Received::body)
                .containsExactly("{\"command\":\"SET x=100\"}");
    }

    @Test
    void each_call_is_measured_with_its_outcome() {
        List<String> outcomes = new CopyOnWriteArrayList<>();
        first.on("/submit", ok("OK", 7, 2));
        RaftClient.Builder measured = FakeNode.settings(first.url())
                .sessions(false)
                .onCall((took, outcome) -> {
                    assertThat(took).isPositive();
                    outcomes.add(outcome);
                });

        try (RaftClient client = measured.build()) {
            client.submit("SET x=100").join();
            assertThat(client.set("", "1")).isCompletedExceptionally();
        }

        assertThat(outcomes).containsExactly("done", "invalid-command");
    }

    @Test
    void second_submit_goes_straight_to_the_leader() {
        first.on("/submit", ledBy(second));
        second.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = client(first.url())) {
            client.submit("SET x=1").join();
            client.submit("SET x=2").join();
        }

        assertThat(first.received("/submit")).hasSize(1);
        assertThat(second.received("/submit")).hasSize(2);
    }

    @Test
    void submit_skips_a_dead_endpoint() {
        second.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = client(FakeNode.dead(), second.url())) {
            assertThat(client.submit("SET x=100").join().result()).isEqualTo("OK");
        }
    }

    @Test
    void node_forwards_a_request_when_the_leader_is_out_of_reach() {
        try (FakeNode unreachable = new FakeNode()) {
            first.on("/submit", ledBy(unreachable), ok("OK", 7, 2));
        }

        try (RaftClient client = client(first.url())) {
            assertThat(client.submit("SET x=100").join().result()).isEqualTo("OK");
        }

        assertThat(first.received("/submit"))
                .extracting(FakeNode.Received::pathAndQuery)
                .containsExactly("/submit?forward=false", "/submit");
    }

    @Test
    void write_that_broke_after_it_was_sent_is_not_repeated() {
        first.on("/submit", broken());
        second.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = client(first.url(), second.url())) {
            CompletableFuture<Applied> submitted = client.submit("SET x=100");

            assertThatThrownBy(submitted::join)
                    .hasCauseInstanceOf(OutcomeUnknown.class)
                    .hasMessageContaining("it is not known");
        }

        assertThat(first.received("/submit")).hasSize(1);
        assertThat(second.received("/submit")).isEmpty();
    }

    @Test
    void write_whose_outcome_the_node_does_not_know_is_not_repeated() {
        first.on("/submit", problem(504, "outcome-unknown", "unknown", false));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.submit("SET x=1")::join).hasCauseInstanceOf(OutcomeUnknown.class);
        }

        assertThat(first.received("/submit"))
                .extracting(FakeNode.Received::body)
                .containsExactly("{\"command\":\"SET x=1\"}");
    }

    @Test
    void write_that_was_not_applied_is_repeated() {
        first.on("/submit", problem(503, "no-leader", "not-applied", true), ok("OK", 7, 2));

        try (RaftClient client = client(first.url())) {
            assertThat(client.submit("SET x=100").join().index()).isEqualTo(7);
        }

        assertThat(first.received("/submit")).hasSize(2);
    }

    @Test
    void read_is_repeated_whatever_happened() {
        first.on("/submit", broken());
        second.on("/submit", problem(500, "internal", "unknown", false), ok("100", 7, 2));

        try (RaftClient client = client(first.url(), second.url())) {
            assertThat(client.get("x").join()).contains("100");
        }
    }

    @Test
    void get_of_a_missing_key_is_empty() {
        first.on("/submit", problem(404, "not-found", "applied", false));

        try (RaftClient client = client(first.url())) {
            assertThat(client.get("x").join()).isEmpty();
        }
    }

    @Test
    void read_says_how_fresh_it_wants_the_response() {
        first.on("/submit", ok("OK", 7, 2), ok("1", 7, 2));

        try (RaftClient client = client(first.url())) {
            Applied write = client.submit("SET x=1").join();
            assertThat(client.get("x", ReadOptions.after(write, Consistency.LINEARIZABLE))
                            .join())
                    .contains("1");
            client.get("x", new ReadOptions(Consistency.STALE, 0)).join();
        }

        assertThat(first.received("/submit"))
                .extracting(FakeNode.Received::pathAndQuery)
                .containsExactly(
                        "/submit?forward=false", "/submit?forward=false", "/submit?consistency=stale&forward=false");
        assertThat(first.received("/api/v1/submit-batch"))
                .extracting(batch -> FakeNode.frames(batch).getFirst().minIndex())
                .containsExactly(0L, 7L, 0L);
    }

    @Test
    void get_refuses_the_empty_key() {
        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.get("")::join).hasCauseInstanceOf(InvalidCommand.class);
        }
    }

    @Test
    void text_with_half_a_surrogate_pair_is_invalid_and_never_sent() {
        first.on("/submit", ok("OK", 7, 2));
        first.on("/api/v1/kv", new FakeNode.Response(200, "{\"items\":[]}"));

        try (RaftClient client = client(first.url())) {
            assertThat(List.of(
                            client.submit("SET \ud800=1"),
                            client.submit("SET x=\udc00\ud800", "key"),
                            client.get("\udc00"),
                            client.scan("\ud800", "", 1),
                            client.scan("", "a\ud800b", 1)))
                    .allSatisfy(response -> assertThatThrownBy(response::join)
                            .hasCauseInstanceOf(InvalidCommand.class)
                            .hasMessageContaining("half a surrogate pair"));
        }

        assertThat(first.received("/")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " one", "one ", "two\nlines", "\u00e9"})
    void key_that_no_node_would_know_again_is_refused_and_never_sent(String key) {
        first.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.submit("SET x=1", key)::join).hasCauseInstanceOf(InvalidCommand.class);
            assertThatThrownBy(client.submit("SET x=1", "k".repeat(129))::join)
                    .hasCauseInstanceOf(InvalidCommand.class);
            assertThat(client.submit("SET x=1", "k".repeat(128)).join().result())
                    .isEqualTo("OK");
        }

        assertThat(first.keys()).containsExactly("k".repeat(128));
    }

    @Test
    void text_with_a_whole_surrogate_pair_is_sent_as_it_is() {
        first.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = client(first.url())) {
            client.submit("SET x=\ud834\udd1e").join();
        }

        assertThat(first.received("/submit"))
                .extracting(FakeNode.Received::body)
                .containsExactly("{\"command\":\"SET x=\ud834\udd1e\"}");
    }

    @Test
    void each_kind_of_problem_is_an_exception_of_its_own() {
        assertThat(failure(problem(412, "compare-failed", "applied", false))).isInstanceOf(No.class);
        assertThat(failure(problem(400, "invalid-command", "not-applied", false)))
                .isInstanceOf(InvalidCommand.class);
        assertThat(failure(problem(413, "too-large", "not-applied", false))).isInstanceOf(Refused.class);
    }

    @Test
    void problem_that_lasts_until_the_time_is_over_is_an_exception_of_its_own() {
        first.on("/submit", problem(507, "memory-full", "not-applied", true));
        second.on("/submit", problem(503, "no-leader", "not-applied", true));

        try (RaftClient full = hasty(first.url());
                RaftClient leaderless = hasty(second.url())) {
            assertThatThrownBy(full.submit("SET x=1")::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            Refused.class, refusal -> assertThat(refusal.hint()).isEqualTo("look"));
            assertThatThrownBy(leaderless.submit("SET x=1")::join).hasCauseInstanceOf(Unavailable.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 307, 400, 401, 403, 404, 405, 413, 429})
    void write_that_something_else_than_a_node_refuses_was_not_done(int status) {
        assertThat(failure(new FakeNode.Response(status, "<html>")))
                .isInstanceOf(Refused.class)
                .hasMessageEndingWith("does not respond like a node of Raft Lite (HTTP " + status + ")");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 201, 302, 303, 406, 408, 409, 499, 502, 504})
    void write_that_something_else_than_a_node_may_have_forwarded_is_of_unknown_outcome(int status) {
        assertThat(failure(new FakeNode.Response(status, "<html>"))).isInstanceOf(OutcomeUnknown.class);
        assertThat(failure(new FakeNode.Response(status, "{\"code\":0}"))).isInstanceOf(OutcomeUnknown.class);
    }

    @Test
    void read_that_something_else_than_a_node_responds_to_is_refused() {
        first.on("/submit", new FakeNode.Response(200, "<html>"));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.get("x")::join).hasCauseInstanceOf(Refused.class);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{\"success\":true}", "{\"items\":[]}", "{\"index\":7}", "{\"leader\":\"me\"}", "{\"session\":1}"
            })
    void success_without_the_result_of_the_command_is_not_taken_for_a_response(String body) {
        FakeNode.Response response = new FakeNode.Response(200, body);

        assertThat(failure(response))
                .isInstanceOf(OutcomeUnknown.class)
                .hasMessageContaining("does not respond like a node");

        first.on("/submit", response);
        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.get("x")::join).hasCauseInstanceOf(Refused.class);
        }
    }

    @Test
    void write_with_a_key_that_nothing_but_strange_responses_follow_is_of_unknown_outcome() {
        first.on("/submit", new FakeNode.Response(200, "{\"success\":true}"));

        // A write with a key waits for a batch, and is not sent once half of its timeout has passed.
        try (RaftClient client = FakeNode.settings(first.url())
                .timeout(Duration.ofSeconds(6))
                .sessions(false)
                .build()) {
            assertThatThrownBy(client.submit("SET x=1", "key")::join).hasCauseInstanceOf(OutcomeUnknown.class);
        }
    }

    private static Throwable failure(FakeNode.Response response) {
        try (FakeNode node = new FakeNode().on("/submit", response);
                RaftClient client = client(node.url())) {
            return client.submit("SET x=1").handle((done, failure) -> failure).join();
        }
    }

    @Test
    void submit_to_a_dead_cluster_names_the_timeout_and_the_nodes() {
        URI dead = FakeNode.dead();

        try (RaftClient client = hasty(dead)) {
            assertThatThrownBy(client.submit("SET x=1")::join)
                    .hasCauseInstanceOf(Unavailable.class)
                    .hasMessageContaining("within 200 ms")
                    .hasMessageContaining(dead + ": ");
        }
    }

    @Test
    void write_to_a_cluster_without_a_leader_ends_with_certainty() {
        // The time suffices for a pause after the first response, but not for a second response.
        first.after(Duration.ofMillis(100)).on("/submit", problem(503, "no-leader", "not-applied", true));

        try (RaftClient client = hasty(first.url())) {
            assertThatThrownBy(client.submit("SET x=1")::join)
                    .hasCauseInstanceOf(Unavailable.class)
                    .hasMessageContaining("nothing was done");
        }
        assertThat(first.received("/submit")).hasSize(1);
    }

    @Test
    void scan_returns_a_page_and_where_the_next_begins() {
        first.on(
                "/api/v1/kv",
                new FakeNode.Response(
                        200, "{\"items\":[{\"key\":\"a/1\",\"value\":\"v\",\"version\":3}],\"next\":\"a/1\"}"));

        try (RaftClient client = client(first.url())) {
            assertThat(client.scan("a/", "a b", 1).join())
                    .isEqualTo(new KeyPage(List.of(new KeyPage.Item("a/1", "v", 3, false)), Optional.of("a/1")));
        }

        assertThat(first.frames())
                .extracting(frame -> Scan.decode(frame.bytes()))
                .containsExactly(new Scan("a/", "a b", 1, Set.of(Scan.Option.SHORT)));
    }

    @Test
    void a_scan_asks_for_no_weaker_consistency() {
        first.on("/api/v1/submit-batch", problem(403, "forbidden", "not-applied", false));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.scan("a/", "", 1)::join).hasCauseInstanceOf(Refused.class);
        }

        assertThat(first.received("/api/v1/submit-batch"))
                .extracting(FakeNode.Received::pathAndQuery)
                .containsExactly("/api/v1/submit-batch?forward=false");
    }

    @Test
    void status_shows_members_that_no_endpoint_names_and_those_that_are_down() {
        URI dead = FakeNode.dead();
        List<URI> members = List.of(first.url(), second.url(), dead);
        first.status("A", "follower", 3, 9, members);
        second.status("B", "leader", 3, 10, members);

        try (RaftClient client = client(first.url())) {
            ClusterStatus status = client.status().join();

            assertThat(status.nodes()).extracting(NodeStatus::name).containsExactly("A", "B", dead.toString());
            assertThat(status.nodes()).extracting(NodeStatus::reachable).containsExactly(true, true, false);
            assertThat(status.leader()).map(NodeStatus::url).contains(second.url());
            assertThat(status.health()).isEqualTo(ClusterStatus.Health.DEGRADED);
        }
    }

    @Test
    void write_goes_to_a_member_that_was_learned_and_not_to_the_connection_that_a_dead_leader_left_behind()
            throws Exception {
        List<URI> members = List.of(first.url(), second.url());
        first.status("A", "leader", 3, 9, members);
        second.status("B", "follower", 3, 9, members).on("/submit", ok("OK", 8, 4));

        try (RaftClient client = client(first.url())) {
            client.status().join();
            first.close();
            // Only a connection that was idle for a while is checked. It may be idle for longer, too.
            TimeUnit.MILLISECONDS.sleep(100);

            assertThat(client.submit("SET x=1").join().index()).isEqualTo(8);
        }
    }

    @Test
    void closed_client_refuses_to_send() {
        RaftClient client = client(first.url());
        client.close();

        assertThatThrownBy(client.submit("SET x=1")::join)
                .hasCauseInstanceOf(Unavailable.class)
                .hasMessageContaining("closed");
    }

    @Test
    void endpoints_may_be_written_as_on_the_command_line() {
        first.on("/api/v1/kv", new FakeNode.Response(200, "{\"items\":[]}"));
        String address = first.url().toString().replace("http://", "");

        try (RaftClient client = RaftClient.connect("http://" + address + "," + address)) {
            assertThat(client.scan("", "", 1).join().items()).isEmpty();
        }
        assertThatThrownBy(() -> RaftClient.connect("ops:secret@host:port"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("endpoint 1 is not an address");
    }

    @Test
    void an_endpoint_that_cannot_be_asked_is_refused_at_once() {
        assertThatThrownBy(() -> client(URI.create("http://localhost:99999")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'http://localhost:99999' is not an address");
    }

    @Test
    void a_comma_in_a_password_shows_no_part_of_it() {
        assertThatThrownBy(() -> RaftClient.connect("http://me:sec,ret@localhost:1"))
                .hasMessage("endpoint 1 is not an address; in a password, write signs like ',' as %2C");
    }
}
