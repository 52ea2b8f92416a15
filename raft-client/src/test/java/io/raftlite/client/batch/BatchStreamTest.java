package io.raftlite.client.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Consistency;
import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.text.Endpoint;
import io.raftlite.common.Pacing;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.QueueQuery.Question;
import io.raftlite.protocol.StreamFrames;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client's end of a stream. The test plays the node, byte for byte. */
class BatchStreamTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private record Request(int number, String target) {}

    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final URI url = URI.create("http://localhost:" + port.getLocalPort());
    private final Handles handles = new Handles(LONG, url);
    private final HttpCaller caller = handles.group().caller();
    private final BatchCaller batches = new BatchCaller(caller, handles.queues());
    private final List<Socket> accepted = new ArrayList<>();
    private Socket stream;

    BatchStreamTest() throws IOException {}

    @BeforeEach
    void open() throws IOException {
        port.setSoTimeout(60_000);
        openStream(handles);
    }

    private void openStream(Handles client) throws IOException {
        BatchStreams streams = client.queues().of(url).streams();
        streams.offered();
        streams.openIfOffered(client.group().caller(), url);
        stream = accept("GET /api/v1/batches ");
        write(stream, "HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: raft-lite-batches\r\n\r\n");
        await().pollInterval(Duration.ofMillis(2)).atMost(LONG).until(() -> streams.current() != null);
    }

    @AfterEach
    void close() throws IOException {
        handles.close();
        port.close();
        for (Socket socket : accepted) {
            socket.close();
        }
    }

    private Socket accept(String requestLine) throws IOException {
        Socket socket = port.accept();
        accepted.add(socket);
        socket.setSoTimeout(60_000);
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) new DataInputStream(socket.getInputStream()).readByte());
        }
        assertThat(head).startsWith(requestLine);
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Completes with the status of the response, or with how the command has failed. */
    private CompletableFuture<String> send(String group, String command, Duration timeout) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Attempt.Reply reply = (response, failure) -> outcome.complete(
                response != null
                        ? String.valueOf(response.status())
                        : ((HttpFailure) failure).sent() ? "unknown" : "not sent");
        Deadline deadline = Deadline.in(timeout);
        batches.call(
                Endpoint.group(url, group),
                new Attempt(ClientRequest.command(command), false, deadline, deadline, reply));
        return outcome;
    }

    private CompletableFuture<String> send(String group) {
        return send(group, "SET x=1", LONG);
    }

    private Request read() throws IOException {
        DataInputStream in = new DataInputStream(stream.getInputStream());
        int length = in.readInt();
        Request request = new Request(in.readInt(), in.readUTF());
        in.skipNBytes(length - Integer.BYTES - Short.BYTES - request.target.length());
        return request;
    }

    private void respond(int number, int status) throws IOException {
        DataOutputStream out = new DataOutputStream(stream.getOutputStream());
        out.writeInt(12);
        out.writeInt(number);
        out.writeShort(status);
        out.write(new byte[6]);
    }

    private void succeed(int number) throws IOException {
        ByteBuffer body = CommandFrames.append(
                ByteBuffer.allocate(0), new CommandFrames.Done(ByteBuffer.allocate(0), 1, 1, false));
        ByteBuffer frame = ByteBuffer.allocate(256);
        new StreamFrames.Response(number, 200, "", "", CommandFrames.CONTENT_TYPE, body.flip()).appendTo(size -> frame);
        stream.getOutputStream().write(frame.array(), 0, frame.position());
    }

    /** Sends a command of which only one fits into a batch. */
    private CompletableFuture<String> sendLarge(String key) {
        return send("a", "SET " + key + "=" + "v".repeat(150_000), LONG);
    }

    /** Returns the target of the next batch, after a command for a new group; that is next if nothing else may be sent. */
    private String nextAfter(String group) throws IOException {
        var _ = send(group);
        return read().target;
    }

    /** The address may have passed to another cluster, which then declines the batch. */
    @Test
    void a_batch_for_a_learned_address_names_the_disks_of_the_cluster() throws IOException {
        try (FakeNode endpoint = new FakeNode().on("/work", new FakeNode.Response(200, "{}").ofDisks("s1 s2"));
                Handles other = new Handles(LONG, endpoint.url())) {
            HttpCaller learner = other.group().caller();
            learner.get(endpoint.url(), "/work", LONG).join();
            openStream(other);
            Deadline deadline = Deadline.in(LONG);

            new BatchCaller(learner, other.queues())
                    .call(
                            url,
                            new Attempt(
                                    ClientRequest.command("SET x=1"),
                                    false,
                                    deadline,
                                    deadline,
                                    (response, failure) -> {}));

            DataInputStream in = new DataInputStream(stream.getInputStream());
            ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            assertThat(StreamFrames.Request.read(frame.getInt(), frame).incarnation())
                    .isEqualTo("s1 s2");
        }
    }

    /** Requests may still reach the right node on an older connection, so nothing else would end the stream. */
    @Test
    void a_stream_that_another_cluster_declines_is_closed() throws IOException {
        try (FakeNode endpoint = new FakeNode().on("/work", new FakeNode.Response(200, "{}").ofDisks("s1 s2"));
                Handles other = new Handles(LONG, endpoint.url())) {
            HttpCaller learner = other.group().caller();
            learner.get(endpoint.url(), "/work", LONG).join();
            openStream(other);
            Deadline deadline = Deadline.in(LONG);
            new BatchCaller(learner, other.queues())
                    .call(url, new Attempt(ClientRequest.command("SET x=1"), false, deadline, deadline, (_, _) -> {}));
            ByteBuffer declined = ByteBuffer.allocate(64);

            new StreamFrames.Response(read().number, StreamFrames.DECLINED, "x1 x2", "", "", ByteBuffer.allocate(0))
                    .appendTo(size -> declined);
            stream.getOutputStream().write(declined.array(), 0, declined.position());

            assertThat(stream.getInputStream().read()).isEqualTo(-1);
        }
    }

    /** Without disks to name, nothing on the stream would make another cluster decline the batch. */
    @Test
    void a_batch_for_a_learned_address_waits_for_a_probe_while_the_disks_are_unknown() throws IOException {
        try (FakeNode endpoint = new FakeNode();
                Handles other = new Handles(LONG, endpoint.url())) {
            openStream(other);
            Deadline deadline = Deadline.in(LONG);

            new BatchCaller(other.group().caller(), other.queues())
                    .call(
                            Endpoint.group(url, "a"),
                            new Attempt(
                                    ClientRequest.command("SET x=1"),
                                    false,
                                    deadline,
                                    deadline,
                                    (response, failure) -> {}));

            accept("GET /groups/a/api/v1/cluster ");
            assertThat(stream.getInputStream().available()).isZero();
        }
    }

    @Test
    void full_batches_overlap_once_the_link_has_carried_one() throws IOException {
        var _ = List.of(sendLarge("k"), sendLarge("k"), sendLarge("k"), sendLarge("k"));
        Request first = read();
        assertThat(nextAfter("b")).startsWith("/groups/b/");

        succeed(first.number);

        assertThat(List.of(read(), read())).allMatch(batch -> batch.target.startsWith("/groups/a/"));
        assertThat(nextAfter("c")).startsWith("/groups/c/");
    }

    @ParameterizedTest
    @CsvSource({"GET k, /groups/b/", "get other, /groups/b/", "GET other, /groups/a/"})
    void a_read_does_not_overtake_a_write_of_its_key(String read, String next) throws IOException {
        var _ = List.of(sendLarge("first"), sendLarge("k"));
        succeed(read().number);
        read();

        var _ = List.of(send("a", read, LONG), sendLarge("x"), sendLarge("x"));

        assertThat(nextAfter("b")).startsWith(next);
    }

    @Test
    void no_batch_overtakes_one_that_is_repeated_as_a_request() throws IOException {
        var _ = send("a");
        respond(read().number, 421);
        accept("POST /groups/a/");

        var _ = sendLarge("k");

        assertThat(nextAfter("b")).startsWith("/groups/b/");
    }

    @Test
    void waiting_behind_batches_that_get_responses_does_not_use_up_an_attempt() {
        long second = 1_000_000_000;
        Attempt attempt = new Attempt(
                ClientRequest.command("GET k"),
                false,
                Deadline.in(Duration.ofSeconds(2), 0),
                Deadline.in(Duration.ofSeconds(10), 0),
                (response, failure) -> {});

        assertThat(attempt.sendByNanos(-second)).isEqualTo(second);
        assertThat(attempt.sendByNanos(5 * second)).isEqualTo(6 * second);
        assertThat(attempt.atNanos(9 * second)).isEqualTo(10 * second);
    }

    @ParameterizedTest
    @CsvSource({"2, /groups/a/", "1, /groups/b/"})
    void the_batches_of_all_groups_limit_the_overlapping(int free, String next) throws IOException {
        for (int i = free; i < Pacing.MAX_IN_FLIGHT; i++) {
            nextAfter("other" + i);
        }
        nextAfter("a");

        var _ = sendLarge("k");

        assertThat(nextAfter("b")).startsWith(next);
    }

    @ParameterizedTest
    @CsvSource({"1, Backlog", "30, HttpFailure"})
    void a_late_command_blames_the_node_only_if_that_is_silent(int silentSeconds, String expected) {
        Destination destination = new Destination(caller, url, "/", new BulkWindow());
        long respondedNanos = destination.respondedNanos();
        Deadline deadline = Deadline.in(LONG, respondedNanos - LONG.toNanos() / 2);
        List<String> failures = new ArrayList<>();
        destination.add(new Attempt(
                ClientRequest.command("GET k"),
                false,
                deadline,
                deadline,
                (response, failure) -> failures.add(failure.getClass().getSimpleName())));
        List<Runnable> late = new ArrayList<>();

        destination.takeLate(respondedNanos + Duration.ofSeconds(silentSeconds).toNanos(), late);
        late.forEach(Runnable::run);

        assertThat(failures).containsExactly(expected);
        assertThat(destination.isIdle()).isTrue();
    }

    @Test
    void the_window_stays_within_what_a_small_node_takes() throws IOException {
        List<CompletableFuture<String>> markers = List.of(send("x"), send("y"));
        List<Request> ofMarkers = List.of(read(), read());
        for (int i = 0; i < 50; i++) {
            var _ = sendLarge("k");
        }
        for (int i = 0; i < 30; i++) {
            succeed(read().number);
        }
        for (int i = 0; i < 15; i++) {
            read();
        }
        // The second result comes in a delivery of its own, so the window has counted all responses by then.
        for (int i = 0; i < markers.size(); i++) {
            succeed(ofMarkers.get(i).number);
            markers.get(i).join();
        }

        assertThat(nextAfter("b")).startsWith("/groups/b/");
    }

    @Test
    void responses_find_their_groups_in_any_order() throws IOException {
        CompletableFuture<String> first = send("a");
        Request ofA = read();
        CompletableFuture<String> second = send("b");

        respond(read().number, 502);
        assertThat(second.join()).isEqualTo("502");
        respond(ofA.number, 501);

        assertThat(first.join()).isEqualTo("501");
        assertThat(ofA.target).isEqualTo("/groups/a/api/v1/submit-batch?forward=false");
    }

    @Test
    void a_declined_batch_is_repeated_as_a_request_and_the_stream_stays() throws IOException {
        CompletableFuture<String> declined = send("a");

        respond(read().number, 421);
        write(accept("POST /groups/a/api/v1/submit-batch?"), "HTTP/1.1 403 No\r\nContent-Length: 0\r\n\r\n");

        assertThat(declined.join()).isEqualTo("403");
        var _ = send("b");
        assertThat(read().target).startsWith("/groups/b/");
    }

    @Test
    void a_broken_stream_leaves_the_outcome_of_its_batches_unknown_and_later_ones_are_requests() throws IOException {
        CompletableFuture<String> sent = send("a");
        read();
        var _ = send("a");

        stream.close();

        assertThat(sent.join()).isEqualTo("unknown");
        accept("POST /groups/a/");
    }

    @Test
    void a_timeout_ends_the_stream_only_after_the_other_batches_have_their_responses() throws IOException {
        CompletableFuture<String> longTimeout = send("a");
        Request ofLongTimeout = read();
        CompletableFuture<String> hasty = send("b", "SET x=1", Duration.ofSeconds(1));
        Request ofHasty = read();

        assertThat(hasty.join()).isEqualTo("unknown");
        respond(ofHasty.number, 500);
        respond(ofLongTimeout.number, 501);

        assertThat(longTimeout.join()).isEqualTo("501");
        assertThat(stream.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void a_command_behind_a_batch_without_a_response_fails_unsent_and_the_batch_still_times_out() throws IOException {
        Duration timeout = Duration.ofSeconds(2);
        CompletableFuture<String> sent = send("a", "SET x=1", timeout);
        CompletableFuture<String> waiting = send("a", "SET x=2", Duration.ofMillis(1_100));

        assertThat(waiting.join()).isEqualTo("not sent");
        assertThat(sent.join()).isEqualTo("unknown");
    }

    @Test
    void closing_also_ends_a_stream_that_another_one_has_replaced() throws IOException {
        CompletableFuture<String> sent = send("a", "SET x=1", Duration.ofMinutes(20));
        read();
        Socket replaced = stream;
        handles.queues().onNodeStopping(url);
        open();

        handles.close();

        assertThat(replaced.getInputStream().read()).isEqualTo(-1);
        assertThat(sent.join()).isEqualTo("unknown");
    }

    @Test
    void a_response_to_no_batch_ends_the_stream() throws IOException {
        CompletableFuture<String> sent = send("a");

        respond(read().number + 1, 200);

        assertThat(sent.join()).isEqualTo("unknown");
    }

    @Test
    void a_node_that_reads_nothing_blocks_no_caller_and_closing_fails_all_commands() {
        String large = "SET x=" + "v".repeat(150_000);
        List<CompletableFuture<String>> outcomes = new ArrayList<>();
        for (int group = 0; group < 100; group++) {
            outcomes.add(send("g" + group, large, Duration.ofMinutes(20)));
        }

        handles.close();

        assertThat(outcomes).extracting(CompletableFuture::join).isSubsetOf("unknown", "not sent");
    }

    @Test
    void a_callback_that_waits_for_another_command_gets_its_result() throws IOException {
        CompletableFuture<String> inner = caller.connections()
                .callbacks()
                .relay(send("a"))
                .thenApply(first -> send("a").join());

        respond(read().number, 501);
        respond(read().number, 502);

        assertThat(inner.join()).isEqualTo("502");
    }

    @Test
    void an_interrupted_caller_does_not_break_the_stream() throws IOException {
        Thread.currentThread().interrupt();
        CompletableFuture<String> sent = send("a");
        assertThat(Thread.interrupted()).isTrue();

        respond(read().number, 501);

        assertThat(sent.join()).isEqualTo("501");
    }

    private CompletableFuture<Integer> sendAlone(Duration wait) {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        QueueQuery query = new QueueQuery(Question.WAITERS_AHEAD, "jobs", 41, 0, "");
        ClientRequest poll = ClientRequest.queue(query, Consistency.LINEARIZABLE, wait);
        Deadline deadline = Deadline.in(LONG);
        batches.call(
                Endpoint.group(url, "a"),
                new Attempt(
                        poll,
                        false,
                        deadline,
                        deadline,
                        (response, _) -> status.complete(response == null ? 0 : response.status())));
        return status;
    }

    @Test
    void frames_that_travel_alone_neither_wait_for_other_batches_nor_delay_them() throws IOException {
        CompletableFuture<Integer> first = sendAlone(Duration.ofSeconds(1));
        Request ofFirst = read();
        CompletableFuture<String> write = send("a");
        Request ofWrite = read();
        CompletableFuture<Integer> second = sendAlone(Duration.ofSeconds(2));
        Request ofSecond = read();

        respond(ofSecond.number, 502);
        assertThat(second).succeedsWithin(LONG).isEqualTo(502);
        respond(ofWrite.number, 503);
        assertThat(write).succeedsWithin(LONG).isEqualTo("503");
        respond(ofFirst.number, 501);

        assertThat(first).succeedsWithin(LONG).isEqualTo(501);
        assertThat(ofFirst.target).isEqualTo("/groups/a/api/v1/submit-batch?wait=1000ms&forward=false");
        assertThat(ofSecond.target).isEqualTo("/groups/a/api/v1/submit-batch?wait=2000ms&forward=false");
    }
}
