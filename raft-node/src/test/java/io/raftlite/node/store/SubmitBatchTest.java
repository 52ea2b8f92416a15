package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.detail;
import static io.raftlite.node.store.ApiResponses.good;
import static io.raftlite.node.store.ApiResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.node.api.BatchResults;
import io.raftlite.protocol.CommandFrames;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@ParameterizedClass
@MethodSource("io.raftlite.node.store.OneNode#ofEachKind")
class SubmitBatchTest {
    @Parameter
    OneNode cluster;

    private HttpResponse<String> send(String body) throws Exception {
        return cluster.send("POST", "/api/v1/submit-batch", body);
    }

    private List<JsonObject> lines(String... lines) throws Exception {
        HttpResponse<String> response = send(String.join("\n", lines));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body()
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
    }

    private static String command(String text) {
        return "{\"command\":\"" + text + "\"}";
    }

    @Test
    void each_line_gets_its_response_in_order_and_a_bad_one_fails_alone() throws Exception {
        cluster.send("POST", "/submit", command("SET old=1"));

        List<JsonObject> responses = lines(
                command("SET b1=x"),
                "no json",
                command("SET b2"),
                command("GET old"),
                command("GET missing"),
                command("CAS old 2 3"),
                "{\"data\":\"//79\"}",
                command("INCR b3"));

        assertThat(responses).hasSize(8);
        assertThat(responses.get(0).get("result").getAsString()).isEqualTo("OK");
        assertThat(responses.get(0).get("index").getAsLong()).isPositive();
        assertThat(responses.get(1).get("code").getAsString()).isEqualTo("malformed");
        assertThat(responses.get(2).get("code").getAsString()).isEqualTo("invalid-command");
        assertThat(responses.get(2).get("status").getAsInt()).isEqualTo(400);
        assertThat(responses.get(3).get("result").getAsString()).isEqualTo("1");
        assertThat(responses.get(4).get("code").getAsString()).isEqualTo("not-found");
        assertThat(responses.get(5).get("detail").getAsString()).isEqualTo("NO 1");
        assertThat(responses.get(6).get("success").getAsBoolean()).isTrue();
        assertThat(responses.get(7).get("result").getAsString()).isEqualTo("1");
        assertThat(cluster.send("GET", "/api/v1/kv/b1?raw", "").body()).isEqualTo("x");
    }

    @Test
    void commands_take_effect_in_the_order_of_their_lines() throws Exception {
        List<JsonObject> responses = lines(command("SET o=1"), command("INCR o"), command("INCR o"));

        assertThat(responses)
                .extracting(response -> response.get("result").getAsString())
                .containsExactly("OK", "2", "3");
    }

    @Test
    void a_query_runs_at_its_position_among_the_writes_of_its_key() throws Exception {
        for (int round = 0; round < 20; round++) {
            String key = "placed" + round;

            List<JsonObject> responses = lines(
                    command("get " + key),
                    command("SET " + key + "=1"),
                    command("CAS " + key + " 2 3"),
                    command("GET " + key),
                    command("INCR " + key),
                    command("GET " + key),
                    command("DEL other " + key),
                    command("GET " + key));

            assertThat(responses)
                    .extracting(response -> response.has("result")
                            ? response.get("result").getAsString()
                            : response.get("code").getAsString())
                    .containsExactly("not-found", "OK", "compare-failed", "1", "2", "2", "1", "not-found");
        }
    }

    @Test
    void a_numbered_line_that_comes_again_is_not_applied_again() throws Exception {
        long session = good(cluster.send("POST", "/api/v1/sessions", ""))
                .get("session")
                .getAsLong();
        String first = "{\"command\":\"INCR twice\",\"session\":" + session + ",\"sequence\":1,\"seen\":0}";

        List<JsonObject> responses = lines(first, first);

        assertThat(responses)
                .extracting(response -> response.get("result").getAsString())
                .containsExactly("1", "1");
        assertThat(responses.get(1).get("replayed").getAsBoolean()).isTrue();
    }

    @Test
    void queries_whose_responses_are_too_large_together_are_to_be_asked_again() throws Exception {
        int size = 1_000_000;
        cluster.send("PUT", "/api/v1/kv/large", "x".repeat(size));
        String[] queries = new String[12];
        Arrays.fill(queries, command("GET large"));

        List<JsonObject> responses = lines(queries);

        int answered = BatchResults.MAX_RESULT_BYTES / size;
        assertThat(responses.subList(0, answered))
                .allSatisfy(response ->
                        assertThat(response.get("result").getAsString()).hasSize(size));
        assertThat(responses.subList(answered, 12)).allSatisfy(response -> {
            assertThat(response.get("code").getAsString()).isEqualTo("overloaded");
            assertThat(response.get("retryable").getAsBoolean()).isTrue();
        });
    }

    @Test
    void a_comparison_gets_a_response_although_the_value_is_too_large_for_it() throws Exception {
        cluster.send("PUT", "/api/v1/kv/large", "x".repeat(1_000_000));
        String[] comparisons = new String[9];
        Arrays.fill(comparisons, command("CAS large y z"));

        List<JsonObject> responses = lines(comparisons);

        assertThat(responses)
                .extracting(response -> response.get("code").getAsString())
                .containsOnly("compare-failed");
        assertThat(responses.get(7).get("detail").getAsString()).hasSize("NO ".length() + 1_000_000);
        assertThat(responses.get(8).get("detail").getAsString()).contains("too large");
    }

    @Test
    void an_empty_batch_and_one_that_is_too_long_are_refused_as_a_whole() throws Exception {
        String tooLong = String.join("\n", Collections.nCopies(CommandFrames.MAX_COMMANDS + 1, command("INCR many")));

        HttpResponse<String> empty = send("\n\n");
        HttpResponse<String> longer = send(tooLong);

        assertThat(problem(empty)).isEqualTo("400 malformed");
        assertThat(detail(empty)).contains("at least one command");
        assertThat(problem(longer)).isEqualTo("400 malformed");
        assertThat(detail(longer)).contains("at most 1024 commands");
        assertThat(cluster.send("GET", "/api/v1/kv/many", "").statusCode()).isEqualTo(404);
    }

    @Test
    void frames_get_frames_in_response_and_a_bad_one_fails_alone() throws Exception {
        cluster.submit("SET framed-before=1");

        HttpResponse<byte[]> response = sendFrames(
                frame(new byte[] {0}, "SET framed=1"),
                frame(new byte[] {7}, "SET framed=2"),
                frame(new byte[] {0}, "GET framed-before"),
                frame(new byte[] {0}, "GET unframed"));

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains(CommandFrames.CONTENT_TYPE);
        ByteBuffer frames = ByteBuffer.wrap(response.body());
        assertThat(next(frames)).startsWith("0 ").endsWith(" OK");
        assertThat(next(frames)).startsWith("2 {").contains("\"code\":\"malformed\"", "unknown kind 7");
        assertThat(next(frames)).startsWith("0 ").endsWith(" 1");
        assertThat(next(frames)).startsWith("2 {").contains("\"code\":\"not-found\"");
        assertThat(frames.remaining()).isZero();
    }

    @Test
    void a_framed_command_that_comes_again_in_its_session_is_not_applied_again() throws Exception {
        long session = good(cluster.send("POST", "/api/v1/sessions", ""))
                .get("session")
                .getAsLong();
        byte[] head = ByteBuffer.allocate(25)
                .put((byte) 1)
                .putLong(session)
                .putLong(1)
                .putLong(0)
                .array();
        byte[] once = frame(head, "INCR framed-twice");

        ByteBuffer frames = ByteBuffer.wrap(sendFrames(once, once).body());

        assertThat(next(frames)).startsWith("0 ").endsWith(" 1");
        assertThat(next(frames)).startsWith("1 ").endsWith(" 1");
    }

    @Test
    void frames_that_cannot_be_told_apart_are_refused_as_a_whole() throws Exception {
        byte[] good = frame(new byte[] {0}, "SET uncut=1");

        for (byte[] bad : List.of(
                new byte[] {0, 0, 0}, new byte[] {0, 0, 0, 0}, new byte[] {0, 0, 0, 9, 0}, new byte[] {-1, -1, -1, -1, 0
                })) {
            HttpResponse<byte[]> response = sendFrames(good, bad);

            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(new String(response.body(), StandardCharsets.UTF_8))
                    .contains("frame 2 of the batch is incomplete");
        }
        assertThat(cluster.send("GET", "/api/v1/kv/uncut", "").statusCode()).isEqualTo(404);
    }

    private HttpResponse<byte[]> sendFrames(byte[]... frames) throws Exception {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (byte[] frame : frames) {
            body.write(frame);
        }
        return cluster.sendBytes("/api/v1/submit-batch", CommandFrames.CONTENT_TYPE, body.toByteArray());
    }

    private static byte[] frame(byte[] head, String command) {
        byte[] text = command.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 + head.length + text.length)
                .putInt(head.length + text.length)
                .put(head)
                .put(text)
                .array();
    }

    /** Returns the kind of the next frame, its index if it has one, and its text. */
    private static String next(ByteBuffer frames) {
        int length = frames.getInt();
        byte kind = frames.get();
        String place = kind == 2 ? "" : frames.getLong() + "@" + frames.getLong() + " ";
        byte[] text = new byte[length - (kind == 2 ? 1 : 17)];
        frames.get(text);
        return kind + " " + place + new String(text, StandardCharsets.UTF_8);
    }

    @Test
    void a_consistency_that_there_is_not_is_refused() throws Exception {
        assertThat(problem(cluster.send("POST", "/api/v1/submit-batch?consistency=perhaps", command("GET x"))))
                .isEqualTo("400 malformed");
    }
}
