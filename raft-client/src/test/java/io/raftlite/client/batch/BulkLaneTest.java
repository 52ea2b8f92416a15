package io.raftlite.client.batch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Which batches of one destination leave together. Nothing is sent. */
class BulkLaneTest {
    private static final URI NODE = URI.create("http://localhost:1");
    private static final Duration LONG = Duration.ofHours(1);

    private final Handles handles = new Handles(LONG, NODE);
    private final Destination destination = new Destination(handles.group().caller(), NODE, "/", new BulkWindow());
    private final SendWindow window = new SendWindow();

    @AfterEach
    void close() {
        handles.close();
    }

    @Test
    void large_values_leave_side_by_side_and_a_read_of_another_key_does_not_wait() throws IOException {
        proveLink();
        IntStream.range(0, 40).forEach(i -> add(large("file" + i)));
        add(ClientRequest.command("GET other"));

        assertThat(due()).hasSize(41);
    }

    static Stream<ClientRequest> usesOfKey() {
        return Stream.of(
                ClientRequest.command("GET k"),
                ClientRequest.command("DEL k"),
                large("k"),
                getAndSet("k"),
                ClientRequest.transaction(
                        new StoreTransaction(List.of(Condition.ofVersion("k", 0)), List.of(Step.set("other", "v")))));
    }

    @ParameterizedTest
    @MethodSource("usesOfKey")
    void a_large_value_keeps_its_place_among_the_commands_for_its_key(ClientRequest use) throws IOException {
        proveLink();
        List<ClientRequest> requests = List.of(large("k"), use, large("k"));
        requests.forEach(this::add);

        List<ClientRequest> sent = new ArrayList<>();
        while (!destination.isIdle()) {
            List<Flight> flights = due();
            assertThat(flights).hasSize(1);
            flights.get(0).attempts().forEach(attempt -> sent.add(attempt.request()));
            succeed(flights.get(0), false);
        }

        assertThat(sent).isEqualTo(requests);
    }

    @ParameterizedTest
    @CsvSource({"true, 256, 30", "true, 24, 1", "false, 256, 1"})
    void transactions_that_read_leave_side_by_side_only_as_a_backlog_without_a_stream(
            boolean isStreamAbsent, int count, int requests) throws IOException {
        proveLink();
        IntStream.range(0, count).forEach(i -> add(getAndSet("k")));

        succeed(due().get(0), isStreamAbsent);

        assertThat(due()).hasSize(requests);
    }

    @Test
    void after_timeouts_one_value_leaves_at_a_time_until_the_link_is_quick_again() throws IOException {
        proveLink();
        IntStream.range(0, 4).forEach(i -> add(large("first" + i)));
        due().forEach(flight ->
                destination.ended(flight, sent(flight).end(null, new IOException("timeout")), window, false));
        IntStream.range(0, 4).forEach(i -> add(large("again" + i)));

        List<Flight> alone = due();
        succeed(alone.get(0), false);

        assertThat(alone).hasSize(1);
        assertThat(due()).hasSize(2);
    }

    @Test
    void one_value_proves_the_link_before_others_join_it() {
        IntStream.range(0, 4).forEach(i -> add(large("file" + i)));

        assertThat(due()).hasSize(1);
    }

    @Test
    void a_value_that_others_have_crowded_out_stays_before_a_later_write_until_it_is_refused_alone()
            throws IOException {
        proveLink();
        ClientRequest older = large("k");
        add(older);
        add(ClientRequest.command("SET k=new"));
        ByteBuffer body = UTF_8.encode(
                FakeNode.problem(429, "overloaded", "not-applied", true).body());
        NodeResponse refusal = NodeResponse.of(NODE, 429, "", "application/problem+json", body);

        for (boolean isAlone : List.of(false, true)) {
            Flight flight = due().get(0);
            SentBatch refused = sent(flight).end(refusal, null);
            destination.ended(flight, refused, window, false);

            assertThat(flight.attempts()).extracting(Attempt::request).containsExactly(older);
            assertThat(refused.isCrowdedOut(0)).isNotEqualTo(isAlone);
        }
    }

    private void proveLink() throws IOException {
        add(large("probe"));
        succeed(due().get(0), false);
    }

    private static ClientRequest large(String key) {
        return ClientRequest.transaction(new StoreTransaction(List.of(), List.of(Step.set(key, "v".repeat(200_000)))));
    }

    private static ClientRequest getAndSet(String key) {
        return ClientRequest.transaction(new StoreTransaction(List.of(), List.of(Step.get(key), Step.set(key, "v"))));
    }

    private void add(ClientRequest request) {
        destination.add(new Attempt(request, false, Deadline.in(LONG), Deadline.in(LONG), (response, failure) -> {}));
    }

    private List<Flight> due() {
        return destination.takeDue(null, window);
    }

    private SentBatch sent(Flight flight) {
        return new SentBatch(destination, flight, ended -> {});
    }

    private void succeed(Flight flight, boolean isStreamAbsent) throws IOException {
        ByteBuffer body = CommandFrames.append(
                ByteBuffer.allocate(0), new CommandFrames.Done(ByteBuffer.allocate(0), 1, 1, false));
        NodeResponse response = NodeResponse.of(NODE, NodeResponse.OK, "", CommandFrames.CONTENT_TYPE, body.flip());
        destination.ended(flight, sent(flight).end(response, null), window, isStreamAbsent);
    }
}
