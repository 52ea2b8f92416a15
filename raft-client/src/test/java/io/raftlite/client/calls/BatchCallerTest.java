package io.raftlite.client.calls;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.each;
import static io.raftlite.client.FakeNode.newer;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Applied;
import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Command;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that are submitted while another is in flight are sent in one batch. */
class BatchCallerTest {
    private static final String BATCH = "/api/v1/submit-batch";

    private static final FakeNode.Response ALONE = each(ok("alone", 1, 1));

    private final CountDownLatch gate = new CountDownLatch(1);
    private final FakeNode node = new FakeNode().heldBy(gate);

    @AfterEach
    void close() {
        gate.countDown();
        node.close();
    }

    private RaftClient client() {
        return FakeNode.settings(node.url()).sessions(false).build();
    }

    /** Submits {@code count} commands before the first one has its response. */
    private List<CompletableFuture<Applied>> submit(RaftClient client, int count) {
        List<CompletableFuture<Applied>> responses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            responses.add(client.submit("SET k=" + i));
        }
        gate.countDown();
        return responses;
    }

    @Test
    void the_first_goes_alone_and_the_others_together_each_to_its_own_response() {
        node.on(BATCH, ALONE, each(ok("second", 2, 1), ok("third", 3, 1), ok("fourth", 4, 1)));

        try (RaftClient client = client()) {
            assertThat(submit(client, 4))
                    .extracting(response -> response.join().result())
                    .containsExactly("alone", "second", "third", "fourth");
        }

        assertThat(node.received(BATCH)).hasSize(2);
        assertThat(FakeNode.commands(node.received(BATCH).get(1)))
                .containsExactly(Command.of("SET k=1"), Command.of("SET k=2"), Command.of("SET k=3"));
    }

    @Test
    void the_clients_of_a_group_share_batches_and_a_closed_one_sends_nothing_more() {
        node.on("/groups/a" + BATCH, ALONE, each(ok("second", 2, 1), ok("third", 3, 1)));

        try (RaftClient client = client()) {
            List<RaftClient> handles =
                    Stream.generate(() -> client.group("a")).limit(4).toList();
            List<CompletableFuture<Applied>> results =
                    handles.stream().map(handle -> handle.set("k", "v")).toList();
            handles.get(2).close();
            gate.countDown();

            assertThat(results.get(3).join().index()).isEqualTo(3);
            assertThatThrownBy(results.get(2)::join).hasMessageContaining("closed; nothing was done");
        }

        assertThat(node.received("/groups/a" + BATCH)).hasSize(2);
    }

    @Test
    void a_closed_client_does_not_make_its_group_forget_the_leader() {
        Duration limit = Duration.ofMinutes(1);
        node.on(BATCH, ALONE);

        try (Handles handles = new Handles(limit, node.url())) {
            NodeOrder order = handles.group().order();
            order.prefer(NodeOrder.Purpose.LEADER, node.url());
            LeaderCaller closed = handles.open();
            List<CompletableFuture<NodeResponse>> results = Stream.of(handles.open(), closed)
                    .map(handle -> handle.send(ClientRequest.command("SET k=v"), Deadline.in(limit)))
                    .toList();
            closed.close();
            gate.countDown();

            assertThatThrownBy(results.get(1)::join).hasMessageContaining("closed; nothing was done");
            assertThat(order.leader()).contains(node.url());
        }
    }

    @Test
    void commands_of_the_store_with_keys_share_batches() {
        node.on(BATCH, ALONE, each(ok("second", 2, 1), ok("third", 3, 1)));

        try (RaftClient client = client()) {
            List<CompletableFuture<Applied>> results = Stream.of("a", "b", "c")
                    .map(key -> client.submit("INCR n", key))
                    .toList();
            gate.countDown();

            assertThat(results)
                    .extracting(result -> result.join().result())
                    .containsExactly("alone", "second", "third");
        }

        assertThat(node.keys()).containsExactly("a", "b", "c");
    }

    @Test
    void an_unknown_outcome_of_a_command_with_a_key_is_not_forgotten_after_a_refusal() {
        node.on(BATCH, broken(), problem(404, "no-such-path", "not-applied", false));
        gate.countDown();

        try (RaftClient client = client()) {
            assertThatThrownBy(client.submit("INCR n", "key")::join).hasCauseInstanceOf(OutcomeUnknown.class);
        }
    }

    @Test
    void a_command_that_is_refused_fails_alone() {
        node.on(BATCH, ALONE, each(ok("second", 2, 1), problem(400, "invalid-command", "not-applied", false)));

        try (RaftClient client = client()) {
            List<CompletableFuture<Applied>> responses = submit(client, 3);

            assertThat(responses.get(1).join().result()).isEqualTo("second");
            assertThatThrownBy(responses.get(2)::join).hasCauseInstanceOf(InvalidCommand.class);
        }
    }

    @Test
    void a_batch_that_broke_leaves_the_outcome_of_each_command_unknown() {
        node.on(BATCH, ALONE, broken());

        try (RaftClient client = client()) {
            List<CompletableFuture<Applied>> responses = submit(client, 3);

            assertThatThrownBy(responses.get(1)::join).hasCauseInstanceOf(OutcomeUnknown.class);
            assertThatThrownBy(responses.get(2)::join).hasCauseInstanceOf(OutcomeUnknown.class);
        }
        assertThat(node.received(BATCH)).hasSize(2);
    }

    @Test
    void a_refusal_of_the_whole_is_a_refusal_of_each() {
        node.on("/submit", ok("alone", 1, 1), problem(503, "no-leader", "not-applied", true), ok("again", 2, 1));

        try (RaftClient client = client()) {
            assertThat(submit(client, 3))
                    .extracting(response -> response.join().result())
                    .containsExactly("alone", "again", "again");
        }
    }

    @Test
    void a_batch_with_too_few_responses_leaves_the_outcome_of_each_command_unknown() {
        node.on(BATCH, ALONE, each(ok("second", 2, 1)));

        try (RaftClient client = client()) {
            List<CompletableFuture<Applied>> responses = submit(client, 3);

            assertThatThrownBy(responses.get(1)::join).hasCauseInstanceOf(OutcomeUnknown.class);
            assertThatThrownBy(responses.get(2)::join).hasCauseInstanceOf(OutcomeUnknown.class);
        }
    }

    @Test
    void a_response_to_a_batch_that_is_no_frames_is_none_of_a_node() {
        node.on(BATCH, ALONE, new FakeNode.Response(200, "hello"));

        try (RaftClient client = client()) {
            List<CompletableFuture<Applied>> responses = submit(client, 3);

            assertThatThrownBy(responses.get(2)::join)
                    .hasCauseInstanceOf(OutcomeUnknown.class)
                    .hasMessageContaining("does not respond like a node");
        }
    }

    @Test
    void a_response_to_a_batch_that_is_unreadable_leaves_the_outcome_of_each_command_unknown() {
        node.on(BATCH, ALONE, each(ok("second", 2, 1), newer()));

        try (RaftClient client = client()) {
            List<CompletableFuture<Applied>> responses = submit(client, 3);

            assertThat(responses.subList(1, 3))
                    .allSatisfy(response -> assertThatThrownBy(response::join)
                            .hasCauseInstanceOf(OutcomeUnknown.class)
                            .hasMessageContaining(node.url() + ": its responses to a batch are unreadable"));
        }
        assertThat(node.received(BATCH)).hasSize(2);
    }

    /** The cluster was replaced, and refuses the whole batch because of the session of the write. */
    @Test
    void a_read_that_travels_with_a_write_for_another_cluster_is_asked_again() {
        FakeNode.Response session = new FakeNode.Response(200, "{\"session\":12}");
        node.on("/api/v1/sessions", session.ofDisks("a b"), session.ofDisks("x y"))
                .on(
                        "/submit",
                        ok("old", 1, 1).ofDisks("a b"),
                        ok("old", 2, 1).ofDisks("a b"),
                        ok("new", 1, 1).ofDisks("x y"));
        gate.countDown();
        CountDownLatch replaced = new CountDownLatch(1);

        try (RaftClient client = FakeNode.connect(node.url())) {
            client.submit("SET k=1").join();
            node.heldBy(replaced);
            CompletableFuture<Applied> last = client.submit("SET k=2");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.received(BATCH).size() == 2);
            CompletableFuture<Applied> write = client.submit("SET k=3");
            CompletableFuture<Optional<String>> read = client.get("k");
            replaced.countDown();

            assertThat(last.join().result()).isEqualTo("old");
            assertThat(write.join().result()).isEqualTo("new");
            assertThat(read.join()).contains("new");
        }
        assertThat(FakeNode.commands(node.received(BATCH).get(2)))
                .extracting(Command::text)
                .containsExactly("SET k=3", "GET k");
    }

    @Test
    void commands_for_different_clusters_do_not_travel_together() {
        node.on("/submit", ok("OK", 1, 1));
        Duration attemptTimeout = Duration.ofSeconds(60);
        List<CompletableFuture<NodeResponse>> responses = new ArrayList<>();

        try (Handles handles = new Handles(attemptTimeout, node.url())) {
            for (int i = 0; i < 3; i++) {
                ClientRequest command = ClientRequest.command("SET k=" + i).of(new KnownIncarnation("disk" + i));
                Deadline deadline = Deadline.in(attemptTimeout);
                responses.add(handles.open().send(command, deadline, attemptTimeout));
            }
            gate.countDown();
            responses.forEach(CompletableFuture::join);
        }

        assertThat(node.received(BATCH)).hasSize(3);
    }

    @Test
    @Tag("long")
    void a_command_that_waits_behind_pending_ones_is_not_sent_when_its_time_is_over() {
        FakeNode silent = new FakeNode().silentFor("/submit");
        node.on("/submit", ok("OK", 3, 1));
        gate.countDown();
        RaftClient client = FakeNode.settings(silent.url(), node.url())
                .timeout(Duration.ofSeconds(20))
                .attemptTimeout(Duration.ofSeconds(1))
                .sessions(false)
                .build();

        try (silent;
                client) {
            List<CompletableFuture<Applied>> responses = submit(client, 2);

            assertThat(responses.get(1).join().result()).isEqualTo("OK");
            assertThat(silent.received("/submit")).hasSize(1);
        }
    }

    /** A timeout no longer than the attempt timeout must still leave time for batching. */
    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void commands_with_a_short_time_out_travel_together(int factor) {
        RaftClient.Builder settings = FakeNode.settings(node.url())
                .attemptTimeout(FakeNode.LONG.multipliedBy(factor))
                .sessions(false);
        node.on(BATCH, ALONE, each(ok("second", 2, 1), ok("third", 3, 1)));

        try (RaftClient client = settings.build()) {
            submit(client, 3).forEach(CompletableFuture::join);
        }

        assertThat(node.received(BATCH)).hasSize(2);
    }

    /**
     * If late commands joined batches, an overloaded client would send one request for each command, and fall behind even
     * more.
     */
    @Test
    void commands_that_have_little_time_left_travel_together() {
        node.on(BATCH, ALONE, each(ok("second", 2, 1), ok("third", 3, 1)));
        Duration attemptTimeout = FakeNode.LONG.multipliedBy(3);
        List<CompletableFuture<NodeResponse>> responses = new ArrayList<>();

        try (Handles handles = new Handles(attemptTimeout, node.url())) {
            for (int i = 0; i < 3; i++) {
                Deadline late = Deadline.in(FakeNode.LONG);
                ClientRequest command = ClientRequest.command("SET k=" + i);
                responses.add(handles.open().send(command, late, attemptTimeout));
            }
            gate.countDown();
            responses.forEach(CompletableFuture::join);
        }

        assertThat(node.received(BATCH)).hasSize(2);
    }
}
