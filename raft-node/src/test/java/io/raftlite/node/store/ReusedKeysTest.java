package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.good;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.calls.Calls;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which requests count as the same under one idempotency key, before and after the store rises. */
class ReusedKeysTest {
    private static final String REUSED = "was used for another command";
    private static final String RESTORE = "/api/v1/restore?force=true";
    private static final String ONE = "0000000000000001";
    private static final String TWO = "0000000000000002";

    private static OneNode atThree;
    private static OneNode atFour;

    record Request(String method, String path, String body, String header) {
        Request(String method, String path, String body) {
            this(method, path, body, "");
        }

        Request with(String condition) {
            return new Request(method, path, body, condition);
        }

        String sendTo(OneNode node, String key) throws Exception {
            Map<String, JsonElement> headers = new HashMap<>(Map.of("Idempotency-Key", new JsonPrimitive(key)));
            if (!header.isEmpty()) {
                String[] parts = header.split(": ", 2);
                headers.put(parts[0], new JsonPrimitive(parts[1]));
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
    void version_3_refuses_another_request_and_repeats_the_same() throws Exception {
        for (Pair pair : differentRequests()) {
            String first = pair.first.sendTo(atThree, pair.key);

            assertThat(pair.second.sendTo(atThree, pair.key)).as(pair.key).contains(REUSED);
            assertThat(withoutMark(pair.first.sendTo(atThree, pair.key))).isEqualTo(first);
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

    static List<Request> writesOfOneKey() {
        return List.of(
                new Request("PUT", "kv/m", "v"),
                new Request("DELETE", "kv/m", ""),
                new Request("PUT", "kv/m?ttl=1h", "v"),
                new Request("PUT", "kv/m?lease=" + ONE, "v"),
                new Request("POST", "kv/m", "{\"base64\":\"/w==\"}"),
                new Request("PUT", "kv/m%20n", "v"),
                new Request("DELETE", "kv/m%20n", ""));
    }

    @ParameterizedTest
    @MethodSource("writesOfOneKey")
    void version_4_refuses_a_write_with_another_condition_and_repeats_the_same(Request write) throws Exception {
        List<String> conditions = List.of(
                "", "If-Match: *", "If-Match: \"1\"", "If-Match: \"2\"", "If-None-Match: *", "If-None-Match: \"1\"");
        for (String condition : conditions) {
            String key = (write.method + write.path + condition).replace('"', '_');
            String first = write.with(condition).sendTo(atFour, key);

            for (String other : conditions) {
                if (!other.equals(condition)) {
                    assertThat(write.with(other).sendTo(atFour, key))
                            .as("%s, then %s", condition, other)
                            .contains(REUSED);
                }
            }
            assertThat(withoutMark(write.with(condition).sendTo(atFour, key))).isEqualTo(first);
        }
    }

    private static Request setIfVersion(long version) {
        return new Request(
                "POST",
                "txn",
                "{\"if\":[{\"key\":\"n\",\"version\":" + version + "}],\"then\":[{\"set\":\"n\",\"value\":\"v\"}]}");
    }

    private static Request putIfVersion(long version) {
        return new Request("PUT", "kv/n", "v", "If-Match: \"" + version + "\"");
    }

    private static long write(OneNode node) throws Exception {
        return good(node.submit("SET n=old")).get("index").getAsLong();
    }

    @Test
    void a_write_with_an_older_version_of_its_key_is_not_acknowledged() throws Exception {
        for (OneNode node : List.of(atThree, atFour)) {
            for (LongFunction<Request> request :
                    List.<LongFunction<Request>>of(ReusedKeysTest::putIfVersion, ReusedKeysTest::setIfVersion)) {
                long older = write(node);
                long current = write(node);
                String key = "if-" + current;
                String first = request.apply(current).sendTo(node, key);

                assertThat(first).contains("\"success\":true");
                assertThat(request.apply(older).sendTo(node, key)).contains(REUSED);
                assertThat(withoutMark(request.apply(current).sendTo(node, key)))
                        .isEqualTo(first);
            }
        }
    }

    @Test
    void the_condition_of_a_write_before_version_5_counts_after_the_rise_and_a_restart(@TempDir Path data)
            throws Exception {
        NodeConfig config = OneNode.onDisk(data).build();
        long older;
        long current;
        try (OneNode node = OneNode.atVersion3(config)) {
            older = write(node);
            current = write(node);
            assertThat(putIfVersion(current).sendTo(node, "once")).contains("\"success\":true");
            node.node().raiseVersion(5).join();

            assertThat(putIfVersion(older).sendTo(node, "once")).contains(REUSED);
            node.node().takeSnapshot().join();
        }

        try (OneNode node = OneNode.start(config)) {
            assertThat(putIfVersion(older).sendTo(node, "once")).contains(REUSED);
            assertThat(putIfVersion(current).sendTo(node, "once")).contains("\"replayed\":true");
        }
    }

    /** A node of release 2.0 submits the transaction alone. */
    @Test
    void a_write_through_an_earlier_node_keeps_its_result_for_its_retry() throws Exception {
        long older = write(atFour);
        long current = write(atFour);
        StoreTransaction transaction =
                new StoreTransaction(List.of(Condition.ofVersion("n", current)), List.of(Step.set("n", "v")));
        long index = atFour.node()
                .submit(transaction.encoded(), new Origin.Keyed("earlier"))
                .join()
                .index();

        var _ = putIfVersion(current).sendTo(atFour, "earlier");

        assertThat(putIfVersion(older).sendTo(atFour, "earlier")).contains(REUSED);
        assertThat(putIfVersion(index).sendTo(atFour, "earlier")).contains(REUSED);
        assertThat(new Request("PUT", "kv/n", "v").sendTo(atFour, "earlier")).contains(REUSED);
        assertThat(putIfVersion(current).sendTo(atFour, "earlier"))
                .contains("\"index\":" + index + ",", "\"replayed\":true");
    }

    @Test
    void a_retry_gets_its_result_at_a_node_that_takes_its_tag_for_that_of_another_cluster() throws Exception {
        long current = write(atFour);
        String first = putIfVersion(current).sendTo(atFour, "disks");

        String retry =
                new Request("PUT", "kv/n", "v", "If-Match: \"" + current + "-00000000\"").sendTo(atFour, "disks");

        assertThat(withoutMark(retry)).contains("\"success\":true").isEqualTo(first);
    }

    @Test
    void a_write_that_was_refused_before_a_restore_is_applied_after_it() throws Exception {
        try (OneNode node = OneNode.atVersion3()) {
            Request needsRise = new Request("PUT", "kv/m%20n", "v");
            byte[] backup = node.backup();
            node.addAbsentLearner("Z");
            assertThat(needsRise.sendTo(node, "once")).contains("Z does not respond");
            node.removeMember("Z");
            rise(node);

            assertThat(node.restore("?force=true", backup).statusCode()).isEqualTo(200);

            assertThat(needsRise.sendTo(node, "once")).contains("\"success\":true");
        }
    }

    @Test
    void the_request_of_one_client_does_not_count_for_another_with_the_same_key() throws Exception {
        long older = write(atFour);
        long current = write(atFour);
        setAs("alice", older).join();
        setAs("bob", current).join();

        assertThatThrownBy(setAs("bob", older)::join).hasMessageContaining(REUSED);
        assertThat(setAs("alice", older).join().replayed()).isTrue();
    }

    @Test
    void one_of_two_concurrent_requests_with_the_same_key_is_refused() throws Exception {
        long older = write(atFour);
        long current = write(atFour);

        List<CompletableFuture<Boolean>> accepted = Stream.of(setAs("carol", current), setAs("carol", older))
                .map(result -> result.handle((_, failure) -> failure == null))
                .toList();

        assertThat(accepted).map(CompletableFuture::join).containsExactlyInAnyOrder(true, false);
    }

    private static CompletableFuture<Applied> setAs(String client, long version) {
        Calls calls = atFour.node().served().calls();
        Origin.Keyed key = new Origin.Keyed("shared");
        ByteBuffer command =
                new StoreTransaction(List.of(Condition.ofVersion("n", version)), List.of(Step.set("n", "v"))).encoded();
        return new ReusedKeyDetector(calls, atFour.machine(), client, key)
                .run(command, () -> calls.execute(client, command, key));
    }

    @Test
    void a_write_and_its_retry_take_no_no_ops_at_version_5() throws Exception {
        try (OneNode node = OneNode.start()) {
            long current = write(node);

            var _ = putIfVersion(current).sendTo(node, "once");
            var _ = putIfVersion(current).sendTo(node, "once");

            assertThat(write(node)).isEqualTo(current + 2);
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
