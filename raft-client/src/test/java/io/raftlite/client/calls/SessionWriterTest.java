package io.raftlite.client.calls;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import io.raftlite.client.Applied;
import io.raftlite.client.FakeNode;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.SessionWindow;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionWriterTest {
    private static final FakeNode.Response EXPIRED = problem(410, "session-expired", "not-applied", false);

    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode();
    private final List<Long> expired = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    private RaftClient client(Duration timeout, Duration attemptTimeout, URI... endpoints) {
        return FakeNode.settings(endpoints)
                .timeout(timeout)
                .attemptTimeout(attemptTimeout)
                .onSessionExpired(expired::add)
                .build();
    }

    private RaftClient client(Duration timeout, URI... endpoints) {
        return client(timeout, timeout, endpoints);
    }

    /** Returns a client that gives up no node that responds, however slow this machine is. */
    private RaftClient client(URI... endpoints) {
        return client(FakeNode.LONG, endpoints);
    }

    private static FakeNode.Response opened(long session) {
        return new FakeNode.Response(200, "{\"session\":" + session + "}");
    }

    /**
     * Returns the numbers of each write that a node received, as session/sequence/seen, counted from the start of the
     * session.
     */
    private static List<String> places(FakeNode node) {
        return node.received("/submit").stream()
                .map(asked -> Json.object(asked.body()).orElseThrow())
                .map(json -> Json.number(json, "session") + "/" + number(json, "sequence") + "/" + number(json, "seen"))
                .toList();
    }

    private static long number(JsonObject json, String name) {
        return Json.number(json, name) % OpenSession.FIRST_STEP;
    }

    @Test
    void the_callback_of_a_write_that_a_close_fails_may_wait_for_a_read() {
        first.silentFor("/api/v1/sessions").silentFor("/submit");
        RaftClient client = client(Duration.ofMinutes(5), first.url());
        CompletableFuture<Throwable> read = client.get("x").handle((value, failure) -> failure);
        CompletableFuture<Throwable> awaited = client.set("x", "1")
                .handle((done, failure) -> read.orTimeout(20, TimeUnit.SECONDS).join());

        client.close();

        assertThat(awaited.join()).isInstanceOf(RaftClientException.class);
    }

    @Test
    void session_is_opened_once_before_the_first_write_and_writes_are_numbered() {
        first.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = client(first.url())) {
            assertThat(first.received("/api/v1/sessions")).isEmpty();
            client.submit("SET x=1").join();
            client.submit("SET x=2").join();
            client.submit("GET x").join();
        }

        assertThat(first.received("/api/v1/sessions"))
                .extracting(FakeNode.Received::method)
                .containsExactly("POST");
        assertThat(places(first)).containsExactly("12/1/0", "12/2/1", "0/0/0");
    }

    @Test
    void write_without_a_response_in_time_is_sent_again_under_the_same_number() {
        first.silentFor("/submit");
        second.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = client(Duration.ofSeconds(20), Duration.ofSeconds(1), first.url(), second.url())) {
            assertThat(client.submit("INCR n").join().index()).isEqualTo(7);
        }

        assertThat(places(first)).containsExactly("12/1/0");
        assertThat(places(second)).containsExactly("12/1/0");
    }

    @Test
    void write_whose_connection_broke_is_sent_again_under_the_same_number() {
        first.on("/submit", broken(), new FakeNode.Response(200, """
            {"success":true,"result":"1","index":7,"term":2,"replayed":true}\
            """));

        try (RaftClient client = client(first.url())) {
            assertThat(client.submit("INCR n").join()).isEqualTo(new Applied("1", 7, 2, true));
        }

        assertThat(places(first)).containsExactly("12/1/0", "12/1/0");
    }

    @Test
    void write_that_a_proxy_gave_up_waiting_for_is_sent_again_under_the_same_number() {
        first.on("/submit", new FakeNode.Response(408, "<html>"), ok("1", 7, 2));

        try (RaftClient client = client(first.url())) {
            assertThat(client.submit("INCR n").join().result()).isEqualTo("1");
        }

        assertThat(places(first)).containsExactly("12/1/0", "12/1/0");
    }

    @Test
    void write_whose_outcome_a_node_does_not_know_is_sent_again_under_the_same_number() {
        first.on("/submit", problem(504, "outcome-unknown", "unknown", false), ok("1", 7, 2));

        try (RaftClient client = client(first.url())) {
            assertThat(client.submit("INCR n").join().result()).isEqualTo("1");
        }

        assertThat(places(first)).containsExactly("12/1/0", "12/1/0");
    }

    @Test
    void write_that_stays_without_a_response_ends_unknown_and_is_counted_as_seen() {
        first.on("/submit", broken());

        try (RaftClient client = client(Duration.ofSeconds(2), first.url())) {
            assertThatThrownBy(client.submit("INCR n")::join).hasCauseInstanceOf(OutcomeUnknown.class);
            first.on("/submit", ok("2", 8, 2));
            client.submit("INCR n").join();
        }

        assertThat(places(first)).endsWith("12/1/0", "12/2/1");
    }

    @Test
    void refusal_does_not_resolve_what_an_earlier_attempt_left_unknown() {
        first.on("/submit", broken(), problem(413, "too-large", "not-applied", false));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.submit("INCR n")::join)
                    .hasCauseInstanceOf(OutcomeUnknown.class)
                    .hasMessageContaining("too-large");
        }
    }

    @Test
    void response_of_something_that_is_no_node_does_not_resolve_it_either() {
        first.on("/submit", broken(), new FakeNode.Response(404, "<html>"));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.submit("INCR n")::join).hasCauseInstanceOf(OutcomeUnknown.class);
        }
    }

    @Test
    void closing_leaves_unknown_what_was_sent() throws Exception {
        first.silentFor("/submit");
        RaftClient client = FakeNode.connect(first.url());
        CompletableFuture<Applied> sent = client.submit("INCR n");
        first.awaitSilenced();

        client.close();

        assertThatThrownBy(sent::join).hasCauseInstanceOf(OutcomeUnknown.class);
    }

    @Test
    void no_of_the_state_machine_resolves_what_an_earlier_attempt_left_unknown() {
        first.on("/submit", broken(), problem(412, "compare-failed", "applied", false));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.submit("CAS x 1 2")::join).hasCauseInstanceOf(No.class);
        }
    }

    @Test
    void session_whose_numbers_another_client_has_used_is_left() {
        first.on("/api/v1/sessions", opened(12), opened(40))
                .on("/submit", problem(409, "already-seen", "applied", false), ok("1", 41, 2));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.submit("INCR n")::join).hasCauseInstanceOf(OutcomeUnknown.class);
            assertThat(client.submit("INCR n").join().result()).isEqualTo("1");
        }

        assertThat(places(first)).containsExactly("12/1/0", "40/1/0");
    }

    @Test
    void clients_that_a_cluster_gave_the_same_session_share_no_numbers() {
        first.on("/submit", ok("OK", 7, 2));

        try (RaftClient one = client(first.url());
                RaftClient other = client(first.url())) {
            one.submit("INCR n").join();
            other.submit("INCR n").join();
        }

        assertThat(first.received("/submit"))
                .extracting(asked -> Json.number(Json.object(asked.body()).orElseThrow(), "sequence"))
                .doesNotHaveDuplicates()
                .hasSize(2);
    }

    @Test
    void write_of_an_expired_session_resumes_in_a_new_one_visibly() {
        first.on("/api/v1/sessions", opened(12), opened(40)).on("/submit", ok("1", 13, 2), EXPIRED, ok("2", 41, 2));

        try (RaftClient client = client(first.url())) {
            client.submit("INCR n").join();

            assertThat(client.submit("INCR n").join().index()).isEqualTo(41);
            assertThat(client.expiredSessions()).isEqualTo(1);
        }

        assertThat(expired).containsExactly(12L);
        assertThat(places(first)).containsExactly("12/1/0", "12/2/1", "40/1/0");
    }

    /** In the new cluster, another client may have a session with the same number. */
    @Test
    void write_for_a_cluster_that_was_replaced_resumes_in_a_session_of_the_new_one() {
        first.on("/api/v1/sessions", opened(12).ofDisks("a b"), opened(12).ofDisks("x y"))
                .on(
                        "/submit",
                        ok("1", 13, 2).ofDisks("b c"),
                        ok("2", 14, 2).ofDisks("c d"),
                        ok("none", 13, 1).ofDisks("x y"),
                        ok("1", 14, 1).ofDisks("x y"));

        try (RaftClient client = client(first.url())) {
            client.submit("INCR n").join();
            client.submit("INCR n").join();

            assertThat(client.submit("INCR n").join()).isEqualTo(new Applied("1", 14, 1));
        }

        assertThat(expired).containsExactly(12L);
        assertThat(places(first)).containsExactly("12/1/0", "12/2/1", "12/3/2", "12/1/0");
    }

    @Test
    void write_whose_outcome_is_unknown_when_its_session_expires_is_not_sent_again() {
        first.on("/api/v1/sessions", opened(12), opened(40)).on("/submit", broken(), EXPIRED, ok("1", 41, 2));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.submit("INCR n")::join).hasCauseInstanceOf(OutcomeUnknown.class);
            assertThat(client.submit("INCR n").join().result()).isEqualTo("1");
        }

        assertThat(expired).containsExactly(12L);
        assertThat(places(first)).containsExactly("12/1/0", "12/1/0", "40/1/0");
    }

    @Test
    void cluster_whose_sessions_expire_at_once_does_not_keep_a_write_beyond_its_time() {
        first.on("/submit", EXPIRED);

        try (RaftClient client = client(Duration.ofSeconds(2), first.url())) {
            assertThatThrownBy(client.submit("INCR n")::join).hasCauseInstanceOf(RaftClientException.class);
        }

        // After a stall, the time may be over when the first session is open.
        assertThat(first.received("/api/v1/sessions")).isNotEmpty();
        assertThat(first.received("/submit")).hasSizeLessThanOrEqualTo(50);
    }

    @Test
    void write_waits_until_a_session_can_be_opened() {
        first.on("/api/v1/sessions", problem(503, "no-leader", "not-applied", true), broken(), opened(12))
                .on("/submit", ok("OK", 13, 2));

        try (RaftClient client = client(first.url())) {
            assertThat(client.submit("SET x=1").join().index()).isEqualTo(13);
        }

        assertThat(places(first)).containsExactly("12/1/0");
    }

    @Test
    void write_fails_in_time_when_no_session_can_be_opened_and_a_later_one_opens_it() {
        first.after(Duration.ofSeconds(1))
                .on("/api/v1/sessions", problem(503, "no-leader", "not-applied", true))
                .on("/submit", ok("OK", 13, 2));

        try (RaftClient client = client(Duration.ofSeconds(2), first.url())) {
            assertThatThrownBy(client.submit("SET x=1")::join).hasCauseInstanceOf(Unavailable.class);
            first.after(Duration.ZERO).on("/api/v1/sessions", opened(12));
            assertThat(client.submit("SET x=2").join().index()).isEqualTo(13);
        }

        assertThat(places(first)).containsExactly("12/1/0");
    }

    @Test
    void write_gets_a_session_after_a_failed_opening_and_learns_its_cluster() {
        Queue<CompletableFuture<NodeResponse>> responses = new ArrayDeque<>(List.of(
                CompletableFuture.failedFuture(new Unavailable("no leader", "no-leader", "")),
                CompletableFuture.completedFuture(new NodeResponse(first.url(), 200, "", "{\"session\":12}")),
                CompletableFuture.completedFuture(new NodeResponse(first.url(), 200, "", "{}"))));
        BoundedSendQueue.Sender cluster = (request, deadline) -> {
            request.incarnation().orElseThrow().update("a b");
            return responses.remove();
        };
        SessionWriter writer =
                new SessionWriter(cluster, (pause, task) -> {}, () -> 0, Duration.ofDays(1), Duration.ZERO, id -> {});
        KnownIncarnation ofWrite = new KnownIncarnation();

        assertThat(writer.send(ClientRequest.command("INCR n").of(ofWrite))).isCompleted();

        assertThat(ofWrite.disks()).isEqualTo("a b");
    }

    @Test
    void write_is_refused_by_nodes_that_know_no_sessions() {
        first.on("/api/v1/sessions", problem(404, "no-such-path", "not-applied", false));

        try (RaftClient client = client(first.url())) {
            assertThatThrownBy(client.submit("SET x=1")::join).hasCauseInstanceOf(Refused.class);
        }
    }

    @Test
    void no_write_is_numbered_more_than_a_window_above_what_was_seen() {
        Held cluster = new Held();
        SessionWriter writer = writer(cluster);

        List<CompletableFuture<NodeResponse>> responses = IntStream.rangeClosed(1, SessionWindow.SIZE + 2)
                .mapToObj(n -> writer.send(ClientRequest.command("SET x=" + n)))
                .toList();
        assertThat(cluster.sequences())
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, SessionWindow.SIZE).boxed().toList());

        cluster.response(2);
        assertThat(cluster.sequences()).hasSize(SessionWindow.SIZE);

        cluster.response(1);
        assertThat(cluster.sequences()).endsWith(1_025L, 1_026L);
        assertThat(cluster.seen()).endsWith(0L, 2L, 2L);
        assertThat(responses.get(0)).isCompleted();
    }

    @Test
    void writes_beyond_the_queue_are_refused() {
        Held cluster = new Held();
        SessionWriter writer = writer(cluster);
        for (int i = 0; i < SessionWindow.SIZE + SessionWriter.MAX_WAITING; i++) {
            assertThat(writer.send(ClientRequest.command("SET x=1"))).isNotDone();
        }

        assertThatThrownBy(writer.send(ClientRequest.command("SET x=1"))::join)
                .hasCauseInstanceOf(Refused.class)
                .hasMessageContaining("are waiting already");
    }

    @Test
    void a_blocked_caller_resumes_when_half_of_the_queue_is_free() throws Exception {
        Held cluster = new Held();
        SessionWriter writer = writer(cluster, Duration.ofSeconds(20));
        for (int i = 0; i < SessionWindow.SIZE + SessionWriter.MAX_WAITING; i++) {
            assertThat(writer.send(ClientRequest.command("SET x=1"))).isNotDone();
        }
        CompletableFuture<CompletableFuture<NodeResponse>> taken = new CompletableFuture<>();
        Thread blocked = new Thread(() -> taken.complete(writer.send(ClientRequest.command("SET x=2"))));
        blocked.start();
        while (blocked.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        for (int sequence = 1; sequence <= SessionWriter.MAX_WAITING / 2; sequence++) {
            assertThat(taken).isNotDone();
            cluster.response(sequence);
        }
        cluster.response(SessionWriter.MAX_WAITING / 2 + 1);

        assertThat(taken.join()).isNotDone();
    }

    @Test
    void a_blocked_caller_hears_that_the_client_is_closed() {
        Held cluster = new Held();
        SessionWriter writer = writer(cluster, Duration.ofSeconds(20));
        for (int i = 0; i < SessionWindow.SIZE + SessionWriter.MAX_WAITING; i++) {
            assertThat(writer.send(ClientRequest.command("SET x=1"))).isNotDone();
        }
        CompletableFuture<CompletableFuture<NodeResponse>> taken = new CompletableFuture<>();
        Thread blocked = new Thread(() -> taken.complete(writer.send(ClientRequest.command("SET x=2"))));
        blocked.start();
        while (blocked.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        writer.close();

        assertThatThrownBy(taken.join()::join).hasCauseInstanceOf(Unavailable.class);
    }

    @Test
    void closing_fails_what_waits() {
        Held cluster = new Held();
        SessionWriter writer = writer(cluster);
        CompletableFuture<NodeResponse> last = new CompletableFuture<>();
        for (int i = 0; i <= SessionWindow.SIZE; i++) {
            last = writer.send(ClientRequest.command("SET x=1"));
        }

        writer.close();

        assertThatThrownBy(last::join).hasCauseInstanceOf(Unavailable.class).hasMessageContaining("closed");
        assertThatThrownBy(writer.send(ClientRequest.command("SET x=1"))::join).hasCauseInstanceOf(Unavailable.class);
    }

    @Test
    void many_threads_share_a_session_and_no_number_is_used_twice() {
        first.on("/submit", ok("OK", 7, 2));

        try (RaftClient client = FakeNode.connect(first.url())) {
            CompletableFuture.allOf(IntStream.range(0, 200)
                            .parallel()
                            .mapToObj(n -> client.submit("INCR n"))
                            .toArray(CompletableFuture[]::new))
                    .join();
        }

        assertThat(first.received("/api/v1/sessions")).hasSize(1);
        assertThat(places(first)).doesNotHaveDuplicates().hasSize(200);
    }

    @Test
    void clients_of_one_group_share_a_session_that_outlives_each_of_them() {
        first.on("/groups/a/api/v1/sessions", new FakeNode.Response(200, "{\"session\":5}"))
                .on("/groups/a/api/v1/submit-batch", FakeNode.each(ok("OK", 7, 2)));

        try (RaftClient client = client(first.url())) {
            for (int i = 0; i < 3; i++) {
                try (RaftClient group = client.group("a")) {
                    group.set("x", "1").join();
                }
            }
        }

        assertThat(first.received("/groups/a/api/v1/sessions")).hasSize(1);
    }

    @Test
    void closing_the_client_of_a_group_fails_only_its_own_writes() {
        first.silentFor("/groups/a/api/v1/sessions");
        RaftClient client = client(first.url());
        RaftClient group = client.group("a");
        CompletableFuture<Applied> own = group.set("x", "1");
        CompletableFuture<Applied> other = client.group("a").set("x", "2");

        group.close();
        assertThat(own).isCompletedExceptionally();
        assertThat(other).isNotDone();

        client.close();
        assertThat(other).isCompletedExceptionally();
    }

    @Test
    void more_transactions_than_texts_may_wait() {
        first.silentFor("/api/v1/sessions");

        try (RaftClient client = client(first.url())) {
            for (int i = 0; i < 2 * SessionWriter.MAX_WAITING; i++) {
                assertThat(client.set("a b", "1")).isNotDone();
            }
        }
    }

    @Test
    void writes_keep_their_order_through_an_expired_session() {
        Held cluster = new Held();
        SessionWriter writer = writer(cluster);
        for (String command : List.of("0", "1", "2", "3")) {
            var _ = writer.send(ClientRequest.command(command));
        }
        cluster.response(1);
        RaftClientException expired = new RaftClientException.Refused("expired", "session-expired", "");

        cluster.responses.get(2).completeExceptionally(expired);
        var _ = writer.send(ClientRequest.command("4"));
        cluster.responses.get(1).completeExceptionally(expired);
        cluster.responses.get(3).completeExceptionally(expired);

        assertThat(cluster.commands)
                .map(frame -> (char) frame.get(frame.limit() - 1))
                .containsExactly('0', '1', '2', '3', '1', '2', '3', '4');
    }

    @Test
    void a_session_that_expires_before_it_has_served_is_not_replaced_without_a_pause() {
        Held cluster = new Held();
        var _ = writer(cluster).send(ClientRequest.command("0"));

        cluster.responses.get(0).completeExceptionally(new Refused("expired", "session-expired", ""));

        assertThat(cluster.commands).hasSize(1);
    }

    @Test
    void a_write_of_an_expired_session_is_a_backlog_for_the_next() {
        Held cluster = new Held();
        SessionWriter writer = writer(cluster);
        for (String command : List.of("0", "1", "2")) {
            var _ = writer.send(ClientRequest.command(command));
        }
        cluster.response(1);
        assertThat(writer.isBacklogged()).isFalse();

        cluster.responses
                .get(2)
                .completeExceptionally(new RaftClientException.Refused("expired", "session-expired", ""));

        assertThat(writer.isBacklogged()).isTrue();
    }

    private static SessionWriter writer(Held cluster) {
        return writer(cluster, Duration.ZERO);
    }

    private static SessionWriter writer(Held cluster, Duration maxBlock) {
        BoundedSendQueue.Scheduler never = (pause, task) -> {};
        return new SessionWriter(cluster, never, () -> 0, Duration.ofSeconds(10), maxBlock, session -> {});
    }

    /** A cluster that opens a session at once, and completes a write when the test says so. */
    private static final class Held implements BoundedSendQueue.Sender {
        private static final NodeResponse DONE = new NodeResponse(URI.create("http://localhost:1"), 200, "", "{}");

        private final List<CompletableFuture<NodeResponse>> responses = new ArrayList<>();
        private final List<ByteBuffer> commands = new ArrayList<>();

        @Override
        public CompletableFuture<NodeResponse> send(ClientRequest request, Deadline deadline) {
            if (!request.isBatchable()) {
                return CompletableFuture.completedFuture(
                        new NodeResponse(URI.create("http://localhost:1"), 200, "", "{\"session\":12}"));
            }
            CompletableFuture<NodeResponse> response = new CompletableFuture<>();
            responses.add(response);
            commands.add(ByteBuffer.wrap(request.content().orElseThrow().bytes()));
            return response;
        }

        void response(int sequence) {
            responses.get(sequence - 1).complete(DONE);
        }

        List<Long> sequences() {
            return numbers(frame -> frame.getLong(4 + 1 + 8));
        }

        List<Long> seen() {
            return numbers(frame -> frame.getLong(4 + 1 + 2 * 8));
        }

        private List<Long> numbers(ToLongFunction<ByteBuffer> number) {
            return commands.stream()
                    .map(command -> number.applyAsLong(command) % OpenSession.FIRST_STEP)
                    .toList();
        }
    }
}
