package io.raftlite.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.StableLeader;
import io.raftlite.node.store.OneNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.CommandFrames;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members run a state machine that is not the store; clients send it bytes, mostly through one that does not lead. */
class MachineRoutesTest {
    private static final String SUBMIT = "/api/v1/machine/submit";
    private static final String READ = "/api/v1/machine/read";
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final List<RaftNode> nodes = new ArrayList<>();
    private static final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static RaftNode leader;
    private static RaftNode follower;

    @BeforeAll
    static void start() throws Exception {
        Map<String, URI> members = new TreeMap<>();
        for (String id : List.of("A", "B", "C")) {
            members.put(id, URI.create("http://localhost:" + FreePorts.next()));
        }
        for (String id : members.keySet()) {

            NodeConfig config = NodeConfig.builder("ledgers", id, members)
                    .inMemory()
                    .electionTimeout(StableLeader.ELECTION_TIMEOUT)
                    .build();
            nodes.add(RaftNode.start(config, new Ledger()));
        }
        StableLeader.elect(nodes.get(0));
        for (RaftNode node : nodes) {
            node.await(status -> !status.leader().isNone() && status.appliedIndex() > 0, LIMIT)
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        leader = nodes.get(0);
        follower = nodes.get(1);
    }

    @AfterAll
    static void stop() {
        StableLeader.close(nodes);
    }

    private static HttpResponse<byte[]> send(RaftNode node, String path, byte[] body, String... headers)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(node.config().advertise() + path))
                .timeout(LIMIT)
                .POST(BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofByteArray());
    }

    private static long sum(RaftNode node) throws Exception {
        return Ledger.number(send(node, READ, new byte[0]).body());
    }

    private static String problem(HttpResponse<byte[]> response) {
        return problem(response.statusCode(), response.body());
    }

    private static String problem(int status, byte[] document) {
        String text = new String(document, StandardCharsets.UTF_8);
        return status + " "
                + JsonParser.parseString(text).getAsJsonObject().get("code").getAsString();
    }

    /** Writes a frame; numbered in a session if {@code place} has three numbers. */
    private static void frame(DataOutputStream out, byte[] command, long... position) throws Exception {
        out.writeInt(1 + Long.BYTES * position.length + command.length);
        out.writeByte(position.length == 0 ? 0 : 1);
        for (long number : position) {
            out.writeLong(number);
        }
        out.write(command);
    }

    private static List<ByteBuffer> responses(HttpResponse<byte[]> response) {
        assertThat(response.statusCode())
                .as(new String(response.body(), StandardCharsets.UTF_8))
                .isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).hasValue(CommandFrames.CONTENT_TYPE);
        return CommandFrames.split(ByteBuffer.wrap(response.body()));
    }

    private static long result(ByteBuffer response) {
        return response.getLong(response.position() + 1 + 2 * Long.BYTES);
    }

    private static String problem(ByteBuffer response) {
        ByteBuffer frame = response.duplicate();
        assertThat(frame.get()).isEqualTo((byte) 2);
        byte[] document = new byte[frame.remaining()];
        frame.get(document);
        int status = JsonParser.parseString(new String(document, StandardCharsets.UTF_8))
                .getAsJsonObject()
                .get("status")
                .getAsInt();
        return problem(status, document);
    }

    @Test
    void any_member_takes_the_bytes_of_a_command_and_responds_with_those_of_the_machine() throws Exception {
        for (RaftNode node : nodes) {
            long before = sum(node);

            HttpResponse<byte[]> response = send(node, SUBMIT, Ledger.number(-200));

            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("Content-Type")).hasValue("application/octet-stream");
            assertThat(response.body()).isEqualTo(Ledger.number(before - 200));
            assertThat(Long.parseLong(
                            response.headers().firstValue("X-Raft-Index").orElseThrow()))
                    .isPositive();
            assertThat(response.headers().firstValue("X-Raft-Term"))
                    .hasValue(String.valueOf(leader.status().term()));
            assertThat(response.headers().firstValue("X-Raft-Replayed")).isEmpty();
        }
    }

    @Test
    void a_command_with_a_key_is_applied_once_whoever_takes_it() throws Exception {
        HttpResponse<byte[]> first = send(follower, SUBMIT, Ledger.number(5), "Idempotency-Key", "payment-1");

        HttpResponse<byte[]> second = send(leader, SUBMIT, Ledger.number(5), "Idempotency-Key", "payment-1");

        assertThat(second.body()).isEqualTo(first.body()).isEqualTo(Ledger.number(sum(leader)));
        assertThat(second.headers().firstValue("X-Raft-Index"))
                .isEqualTo(first.headers().firstValue("X-Raft-Index"));
        assertThat(second.headers().firstValue("X-Raft-Replayed")).hasValue("true");
    }

    private static long session() throws Exception {
        String response =
                new String(send(follower, "/api/v1/sessions", new byte[0]).body(), StandardCharsets.UTF_8);
        return JsonParser.parseString(response).getAsJsonObject().get("session").getAsLong();
    }

    @Test
    void a_command_numbered_in_a_session_is_applied_once_whoever_takes_it() throws Exception {
        String numbered = SUBMIT + "?session=" + session() + "&sequence=1&seen=0";
        HttpResponse<byte[]> first = send(leader, numbered, Ledger.number(6));

        HttpResponse<byte[]> second = send(follower, numbered, Ledger.number(6));

        assertThat(second.body()).isEqualTo(first.body()).isEqualTo(Ledger.number(sum(leader)));
        assertThat(second.headers().firstValue("X-Raft-Replayed")).hasValue("true");
        assertThat(problem(send(follower, SUBMIT + "?session=1&sequence=1", Ledger.number(6))))
                .isEqualTo("410 session-expired");
    }

    @Test
    void a_batch_is_applied_in_its_order_and_a_bad_command_fails_alone() throws Exception {
        long session = session();
        long before = sum(leader);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        frame(out, Ledger.number(1));
        frame(out, Ledger.number(0));
        frame(out, Ledger.number(10), session, 1, 0);
        frame(out, new byte[(1 << 20) + 1]);
        frame(out, Ledger.number(10), session, 1, 0);

        List<ByteBuffer> responses =
                responses(send(follower, SUBMIT, bytes.toByteArray(), "Content-Type", CommandFrames.CONTENT_TYPE));

        assertThat(responses).hasSize(5);
        assertThat(result(responses.get(0))).isEqualTo(before + 1);
        assertThat(problem(responses.get(1))).isEqualTo("400 invalid-command");
        assertThat(result(responses.get(2))).isEqualTo(before + 11);
        assertThat(problem(responses.get(3))).isEqualTo("413 too-large");
        assertThat(responses.get(4).get(0)).as("replayed").isEqualTo((byte) 1);
        assertThat(result(responses.get(4))).isEqualTo(before + 11);
        assertThat(sum(follower)).isEqualTo(before + 11);
    }

    @ParameterizedTest
    @ValueSource(strings = {"linearizable", "lease", "stale"})
    void a_query_gets_the_consistency_that_it_asks_for(String consistency) throws Exception {
        HttpResponse<byte[]> written = send(leader, SUBMIT, Ledger.number(7));
        String index = written.headers().firstValue("X-Raft-Index").orElseThrow();

        HttpResponse<byte[]> read =
                send(follower, READ + "?consistency=" + consistency + "&minIndex=" + index, new byte[0]);

        assertThat(read.body()).isEqualTo(written.body());
        assertThat(read.headers().firstValue("X-Raft-Consistency")).hasValue(consistency);
        assertThat(read.headers().firstValue("X-Raft-Staleness").isPresent()).isEqualTo(consistency.equals("stale"));
    }

    @Test
    void queries_are_batched_as_far_as_memory_allows() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (int i = 0; i < 5; i++) {
            frame(
                    out,
                    ByteBuffer.allocate(Integer.BYTES)
                            .putInt(BatchResults.MAX_RESULT_BYTES / 4)
                            .array());
        }

        List<ByteBuffer> responses =
                responses(send(follower, READ, bytes.toByteArray(), "Content-Type", CommandFrames.CONTENT_TYPE));

        assertThat(responses).hasSize(5);
        assertThat(responses.stream().filter(response -> response.get(0) == 0)).hasSize(4);
        assertThat(responses.stream().filter(response -> response.get(0) == 2).map(MachineRoutesTest::problem))
                .containsExactly("503 overloaded");
    }

    @Test
    void a_client_that_asks_for_the_leader_learns_its_address() throws Exception {
        HttpResponse<byte[]> response = send(follower, SUBMIT + "?forward=false", Ledger.number(8));

        assertThat(problem(response)).isEqualTo("307 not-leader");
        assertThat(response.headers().firstValue("Location"))
                .hasValue(leader.config().advertise() + SUBMIT + "?forward=false");
    }

    @Test
    void a_wrong_request_gets_a_problem_document() throws Exception {
        String batch = CommandFrames.CONTENT_TYPE;

        assertThat(problem(send(follower, SUBMIT, new byte[0]))).isEqualTo("400 invalid-command");
        assertThat(problem(send(follower, SUBMIT, new byte[(1 << 20) + 1]))).isEqualTo("413 too-large");
        assertThat(problem(send(follower, READ, new byte[(1 << 20) + 1]))).isEqualTo("413 too-large");
        assertThat(problem(send(follower, SUBMIT + "?session=9", Ledger.number(9))))
                .isEqualTo("400 malformed");
        assertThat(problem(send(follower, READ + "?consistency=fresh", new byte[0])))
                .isEqualTo("400 malformed");
        assertThat(problem(send(follower, SUBMIT, new byte[0], "Content-Type", batch)))
                .isEqualTo("400 malformed");
        assertThat(problem(send(follower, SUBMIT, new byte[] {0, 0, 0, 9, 0}, "Content-Type", batch)))
                .isEqualTo("400 malformed");
        assertThat(problem(send(follower, "/api/v1/machine", Ledger.number(9)))).isEqualTo("404 no-such-path");
        HttpRequest get = HttpRequest.newBuilder(URI.create(follower.config().advertise() + SUBMIT))
                .build();
        HttpResponse<byte[]> refused = client.send(get, BodyHandlers.ofByteArray());
        assertThat(problem(refused)).isEqualTo("405 method-not-allowed");
        assertThat(refused.headers().firstValue("Allow")).hasValue("POST");
        assertThat(send(follower, "/api/v1/status", new byte[0]).headers().firstValue("Allow"))
                .hasValue("GET, HEAD");
    }

    /** The commands of the store's clients are checked first, because restores are commands too. */
    @Test
    void the_store_has_no_such_paths() throws Exception {
        byte[] command = "SET x=1".getBytes(StandardCharsets.UTF_8);
        List<String> spellings = List.of(
                SUBMIT,
                READ,
                "/api/v1//machine/submit",
                "/api/v1/machine/submit/",
                "/api/v1/%6dachine/submit",
                "/api/v1/machine;a=b/submit",
                "/api/v1/machine%2Fsubmit",
                "/api/v1/x/../machine/submit");
        try (OneNode store = OneNode.start()) {
            for (String path : spellings) {
                assertThat(problem(store.sendBytes(path, "application/octet-stream", command)))
                        .as(path)
                        .isEqualTo("404 no-such-path");
            }
        }
    }
}
