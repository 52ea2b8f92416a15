package io.raftlite.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which requests count as the same under one idempotency key, before and after the store rises to version 4. */
class ReusedKeysTest {
    private static final String REUSED = "was used for another command";
    private static final String RESTORE = "/api/v1/restore?force=true";
    private static final String ONE = "0000000000000001";
    private static final String TWO = "0000000000000002";

    private static OneNode atThree;
    private static OneNode atFour;

    private record Request(String method, String path, String body, String ifMatch) {
        Request(String method, String path, String body) {
            this(method, path, body, "");
        }

        String sendTo(OneNode node, String key) throws Exception {
            Map<String, JsonElement> headers = new HashMap<>(Map.of("Idempotency-Key", new JsonPrimitive(key)));
            if (!ifMatch.isEmpty()) {
                headers.put("If-Match", new JsonPrimitive(ifMatch));
            }
            return new String(
                    node.send(method, "/api/v1/" + path, headers, body.getBytes(UTF_8))
                            .body(),
                    UTF_8);
        }
    }

    record Pair(String key, Request first, Request second) {}

    @BeforeAll
    static void start() throws Exception {
        atThree = withLeases(OneNode.atVersion3());
        atFour = withLeases(OneNode.atVersion3());
        rise(atFour);
        // Else the first compare-and-set would raise them.
        atThree.addAbsentLearner("Z");
        atFour.addAbsentLearner("Z");
    }

    @AfterAll
    static void stop() {
        atThree.close();
        atFour.close();
    }

    private static OneNode withLeases(OneNode node) throws Exception {
        node.send("POST", "/api/v1/leases", "{\"ttl\":\"1h\",\"leases\":[\"" + ONE + "\",\"" + TWO + "\"]}");
        return node;
    }

    private static void rise(OneNode node) throws Exception {
        assertThat(node.send("POST", "/api/v1/members/upgrade", "{\"to\":4}").statusCode())
                .isEqualTo(200);
    }

    @Test
    void a_key_in_a_frame_is_the_key_of_a_single_request() throws Exception {
        var _ = atFour.send(
                "POST",
                "/submit",
                Map.of("Idempotency-Key", new JsonPrimitive("framed")),
                "{\"command\":\"INCR framed\"}".getBytes(UTF_8));

        try (RaftClient client =
                RaftClient.connect(atFour.node().config().advertise().toString())) {
            assertThat(client.submit("INCR framed", "framed").join().replayed()).isTrue();
            assertThat(client.submit("INCR other", "framed")
                            .handle((done, failure) -> failure)
                            .join())
                    .hasMessageContaining(REUSED);
            assertThat(client.submit("INCR framed", "next").join().result()).isEqualTo("2");
        }
    }

    private static Request lock(String name, String lease) {
        return new Request("POST", "locks/" + name + "?lease=" + lease, "");
    }

    private static Request open(String lease) {
        return new Request("POST", "leases", "{\"ttl\":\"1h\",\"lease\":\"" + lease + "\"}");
    }

    private static Request compare(String expected) {
        return new Request("POST", "compare-and-set", "{\"key\":\"c\"," + expected + "\"value\":\"v\"}");
    }

    private static Request transaction(String lease) {
        return new Request("POST", "txn", "{\"then\":[{\"set\":\"t\",\"value\":\"v\",\"lease\":\"" + lease + "\"}]}");
    }

    static List<Pair> differentRequests() {
        Request put = new Request("PUT", "kv/c", "v");
        return List.of(
                new Pair("lock", lock("a", ONE), lock("a", TWO)),
                new Pair("chosen id", open(ONE), open(TWO)),
                new Pair("expected", compare("\"expected\":\"1\","), compare("\"expected\":\"2\",")),
                new Pair("put, then compare", put, compare("\"expected\":\"1\",")),
                new Pair("put, then create", put, compare("")),
                new Pair("create, then put", compare(""), put),
                new Pair("step", transaction(ONE), transaction(TWO)),
                new Pair(
                        "lease",
                        new Request("PUT", "kv/p?lease=" + ONE, "v"),
                        new Request("PUT", "kv/p?lease=" + TWO, "v")));
    }

    @ParameterizedTest
    @MethodSource("differentRequests")
    void version_4_refuses_another_request_and_repeats_the_same(Pair pair) throws Exception {
        String first = pair.first.sendTo(atFour, pair.key);

        assertThat(pair.second.sendTo(atFour, pair.key)).contains(REUSED);
        assertThat(withoutMark(pair.first.sendTo(atFour, pair.key))).isEqualTo(first);
    }

    @Test
    void version_3_gives_nobody_the_lock_or_the_lease_of_another() throws Exception {
        for (Pair pair : differentRequests().subList(0, 2)) {
            String first = pair.first.sendTo(atThree, pair.key);

            assertThat(pair.second.sendTo(atThree, pair.key)).contains(REUSED);
            assertThat(pair.first.sendTo(atThree, pair.key)).isEqualTo(first);
        }
        assertThat(atThree.node().served().report().versions().orElseThrow().inForce())
                .isEqualTo(3);
    }

    @Test
    void retry_after_a_rise_gets_the_result_from_before_it() throws Exception {
        try (OneNode node = withLeases(OneNode.atVersion3())) {
            node.addAbsentLearner("Z");
            Map<Pair, String> results = new HashMap<>();
            for (Pair pair : differentRequests()) {
                results.put(pair, pair.first.sendTo(node, pair.key));
            }

            node.removeMember("Z");
            rise(node);

            for (Pair pair : differentRequests()) {
                assertThat(withoutMark(pair.first.sendTo(node, pair.key))).isEqualTo(results.get(pair));
            }
            assertThat(lock("a", TWO).sendTo(node, "lock")).contains(REUSED);
        }
    }

    @Test
    void snapshot_keeps_the_keys_of_both_versions_and_of_a_restore(@TempDir Path data) throws Exception {
        NodeConfig config = OneNode.onDisk(data).build();
        Request request = compare("");
        Map<String, JsonElement> restoreKey = Map.of("Idempotency-Key", new JsonPrimitive("restore"));
        byte[] backup;
        List<String> results = new ArrayList<>();
        try (OneNode node = OneNode.atVersion3(config)) {
            backup = node.backup();
            assertThat(node.send("POST", RESTORE, restoreKey, backup).statusCode())
                    .isEqualTo(200);
            results.add(request.sendTo(node, "three"));
            rise(node);
            results.add(request.sendTo(node, "four"));
            assertThat(node.send("POST", "/api/v1/snapshot", "").statusCode()).isEqualTo(200);
        }

        try (OneNode node = OneNode.start(config)) {
            assertThat(List.of(withoutMark(request.sendTo(node, "three")), withoutMark(request.sendTo(node, "four"))))
                    .isEqualTo(results);
            assertThat(compare("\"expected\":\"v\",").sendTo(node, "four")).contains(REUSED);
            assertThat(node.send("POST", RESTORE, restoreKey, backup).statusCode())
                    .isEqualTo(409);
            assertThat(node.send("GET", "/api/v1/kv/c?raw", "").body()).isEqualTo("v");
        }
    }

    @Test
    void version_4_ignores_if_match_whatever_is_written() throws Exception {
        for (Request plain : List.of(
                new Request("PUT", "kv/m", "v"),
                new Request("PUT", "kv/m?ttl=1h", "v"),
                new Request("PUT", "kv/m?lease=" + ONE, "v"),
                new Request("POST", "kv/m", "{\"base64\":\"/w==\"}"),
                new Request("PUT", "kv/m%20n", "v"),
                new Request("DELETE", "kv/m%20n", ""))) {
            String key = plain.method + plain.path;
            String first = plain.sendTo(atFour, key);

            for (String tag : List.of("\"1\"", "*", "\"1-0\"")) {
                String again = new Request(plain.method, plain.path, plain.body, tag).sendTo(atFour, key);

                assertThat(again).contains("\"replayed\":true");
                assertThat(withoutMark(again)).isEqualTo(first);
            }
        }
    }

    private static String withoutMark(String response) {
        return response.replace(",\"replayed\":true", "");
    }

    @Test
    void the_replayed_result_of_another_command_does_not_fail_for_lack_of_memory() {
        Applied other = new Applied(ByteBuffer.wrap(new byte[] {-1}), 1, 1, true);

        assertThat(StoreWrites.withoutText(other)).isSameAs(other);
    }
}
