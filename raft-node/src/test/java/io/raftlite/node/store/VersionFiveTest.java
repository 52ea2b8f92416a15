package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.calls.Calls;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What version 5 of the store corrects, and what an older store does with the same calls. */
class VersionFiveTest {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final String COMPARE = "/api/v1/compare-and-set";

    private static OneNode at(int version) throws Exception {
        OneNode node = OneNode.atVersion3();
        raise(node, version);
        return node;
    }

    /** Returns a store that cannot rise, because its learner Z is down. */
    private static OneNode heldAt(int version) throws Exception {
        OneNode node = at(version);
        node.addAbsentLearner("Z");
        return node;
    }

    private static void raise(OneNode node, int version) throws Exception {
        assertThat(node.send("POST", "/api/v1/members/upgrade", "{\"to\":" + version + "}")
                        .statusCode())
                .isEqualTo(200);
    }

    private static long versionOf(OneNode node) {
        return node.node().served().report().versions().orElseThrow().inForce();
    }

    private static RaftClient clientOf(OneNode node) {
        return RaftClient.connect(node.node().config().advertise().toString());
    }

    private static void setForAMonth(RaftClient client, String key, String value) {
        client.transaction().set(key, value, MONTH).submit().join();
    }

    private static void assertLastsAMonth(RaftClient client, String key, String value) {
        assertThat(client.get(key).join()).contains(value);
        assertThat(client.ttl(key).join().orElseThrow()).isBetween(MONTH.minusHours(1), MONTH);
    }

    @Test
    void a_compare_and_set_keeps_ttl_and_lease_in_a_new_store() throws Exception {
        try (OneNode node = OneNode.start();
                RaftClient client = clientOf(node)) {
            setForAMonth(client, "a b", "is idle");
            Lease lease = client.lease(Duration.ofHours(1));
            client.transaction().set("worker", "is idle", lease).submit().join();

            assertThat(client.compareAndSet("a b", "is idle", "is busy").join()).isTrue();
            assertThat(client.compareAndSet("a b", "is idle", "is gone").join()).isFalse();
            assertThat(node.send("POST", COMPARE, "{\"key\":\"worker\",\"expected\":\"is idle\",\"value\":\"busy\"}")
                            .statusCode())
                    .isEqualTo(200);

            assertLastsAMonth(client, "a b", "is busy");
            lease.close();
            Awaitility.await().until(() -> client.get("worker").join().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void a_compare_and_set_raises_an_older_store(int version) throws Exception {
        try (OneNode node = at(version);
                RaftClient client = clientOf(node)) {
            setForAMonth(client, "worker", "is idle");

            assertThat(client.compareAndSet("worker", "is idle", "is busy").join())
                    .isTrue();

            assertLastsAMonth(client, "worker", "is busy");
            assertThat(versionOf(node)).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void a_store_that_cannot_rise_refuses_only_the_compare_and_set_of_an_expiring_key(int version) throws Exception {
        try (OneNode node = heldAt(version);
                RaftClient client = clientOf(node)) {
            setForAMonth(client, "worker", "is idle");
            client.set("motd", "good day").join();

            assertThat(client.compareAndSet("motd", "good day", "good night").join())
                    .isTrue();
            assertThat(client.compareAndSet("motd", "good day", "bye bye").join())
                    .isFalse();
            assertThat(client.compareAndSet("absent", "good day", "bye bye").join())
                    .isFalse();
            assertThat(client.compareAndSet("worker", "is gone", "is busy").join())
                    .isFalse();
            assertThatThrownBy(() ->
                            client.compareAndSet("worker", "is idle", "is busy").join())
                    .hasMessageContaining("raft-client members upgrade");

            assertLastsAMonth(client, "worker", "is idle");
            assertThat(versionOf(node)).isEqualTo(version);
        }
    }

    @Test
    void a_write_of_the_same_value_fails_no_compare_and_set_in_an_older_store() throws Exception {
        try (OneNode node = heldAt(4);
                RaftClient client = clientOf(node)) {
            for (int round = 0; round < 5; round++) {
                client.set("k", "a b").join();

                List<CompletableFuture<Boolean>> all = IntStream.range(0, 16)
                        .mapToObj(_ -> client.compareAndSet("k", "a b", "a b"))
                        .toList();

                assertThat(all).allMatch(CompletableFuture::join);
            }
        }
    }

    @Test
    void a_key_that_gets_a_ttl_during_a_compare_and_set_keeps_it_in_an_older_store() throws Exception {
        try (OneNode node = heldAt(4);
                RaftClient client = clientOf(node)) {
            client.set("worker", "is idle").join();
            Calls calls = node.node().served().calls();

            CompletableFuture<Applied> result = new CompareAndSet(
                            calls, Content.of("is idle"), Step.set("worker", "is busy"))
                    .run(new Origin.Keyed("once"), (command, origin) -> {
                        boolean followsRead = StoreTransaction.decode(command).versionNeeded() < 5;
                        CompletableFuture<?> otherWrite = followsRead
                                ? client.transaction()
                                        .set("worker", "is idle", MONTH)
                                        .submit()
                                : CompletableFuture.completedFuture(null);
                        return otherWrite.thenCompose(_ -> calls.submit(command, origin));
                    });

            assertThatThrownBy(result::join).hasMessageContaining("would lose its TTL");
            assertLastsAMonth(client, "worker", "is idle");
        }
    }

    @Test
    void the_retry_of_a_compare_and_set_gets_its_result_before_and_after_the_rise() throws Exception {
        String body = "{\"key\":\"k\",\"expected\":\"1\",\"value\":\"2\"}";
        try (OneNode node = heldAt(4)) {
            node.submit("SET k=1");
            assertThat(node.sendWithKey("POST", COMPARE, body, "once").statusCode())
                    .isEqualTo(200);

            assertThat(node.sendWithKey("POST", COMPARE, body, "once").body()).contains("\"replayed\":true");
            node.send("PUT", "/api/v1/kv/k?ttl=1h", "1");
            assertThat(node.sendWithKey("POST", COMPARE, body, "once").body()).contains("\"replayed\":true");
            assertThat(node.sendWithKey("POST", COMPARE, body, "early").statusCode())
                    .isEqualTo(409);
            node.removeMember("Z");
            raise(node, 5);
            assertThat(node.sendWithKey("POST", COMPARE, body, "once").body()).contains("\"replayed\":true");
            assertThat(node.sendWithKey("POST", COMPARE, body, "early").statusCode())
                    .isEqualTo(200);
        }
    }

    private static HttpResponse<byte[]> put(OneNode node, String tag) throws Exception {
        Map<String, JsonElement> headers =
                Map.of("Idempotency-Key", new JsonPrimitive("once"), "If-Match", new JsonPrimitive(tag));
        return node.send("PUT", "/api/v1/kv/k", headers, "v".getBytes(StandardCharsets.UTF_8));
    }

    private static String tagOf(HttpResponse<?> response) {
        return response.headers().firstValue("ETag").orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void a_used_idempotency_key_with_a_later_tag_is_refused(int version) throws Exception {
        try (OneNode node = at(version)) {
            String first = tagOf(node.send("PUT", "/api/v1/kv/k", "old"));
            String own = tagOf(put(node, first));

            assertThat(put(node, own).statusCode()).isEqualTo(400);
            assertThat(put(node, first).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void version_5_refuses_any_other_tag_but_not_the_same_one_at_a_node_that_does_not_know_its_disks()
            throws Exception {
        try (OneNode node = OneNode.start()) {
            String stale = tagOf(node.send("PUT", "/api/v1/kv/k", "older"));
            String first = tagOf(node.send("PUT", "/api/v1/kv/k", "old"));
            assertThat(put(node, first).statusCode()).isEqualTo(200);

            assertThat(put(node, stale).statusCode()).isEqualTo(400);
            assertThat(put(node, first.replaceFirst("-.*", "-00000000\"")).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void a_get_after_a_write_of_its_key_is_refused() throws Exception {
        try (OneNode node = OneNode.start();
                RaftClient client = clientOf(node)) {
            for (String write :
                    List.of("{\"set\":\"a\",\"value\":\"new\"}", "{\"delete\":\"a\"}", "{\"deletePrefix\":\"a\"}")) {
                client.set("a", "old").join();

                assertThat(node.send("POST", "/api/v1/txn", "{\"then\":[" + write + ",{\"get\":\"a\"}]}")
                                .body())
                        .contains("follows a write");
                assertThat(client.get("a").join()).contains("old");
                assertThat(node.send(
                                        "POST",
                                        "/api/v1/txn",
                                        "{\"then\":[{\"get\":\"a\"}," + write + ",{\"get\":\"b\"}]}")
                                .statusCode())
                        .isEqualTo(200);
            }
        }
    }

    private static byte[] backupWithExpiringKeys() throws Exception {
        try (OneNode node = OneNode.start();
                RaftClient client = clientOf(node)) {
            client.set("permanent", "saved").join();
            List.of("cart", "held", "was-permanent").forEach(key -> setForAMonth(client, key, "saved"));
            client.transaction()
                    .set("worker", "saved", client.lease(Duration.ofHours(1)))
                    .submit()
                    .join();
            return node.backup();
        }
    }

    @Test
    void a_restore_brings_keys_with_a_ttl_back_and_leaves_live_ones_alone(@TempDir Path data) throws Exception {
        byte[] backup = backupWithExpiringKeys();
        NodeConfig config = OneNode.onDisk(data).build();
        try (OneNode node = OneNode.start(config);
                RaftClient client = clientOf(node)) {
            setForAMonth(client, "held", "live");
            client.set("was-permanent", "live").join();
            List<String> changes = new CopyOnWriteArrayList<>();
            try (var _ = client.watch(
                    "was-permanent", 0, change -> changes.add(change.value().orElse("deleted")))) {
                assertThat(node.restore("?force=true", backup).body()).contains("\"keys\":4");

                Awaitility.await().until(() -> changes.contains("saved"));
            }
            assertThat(changes).containsExactly("live", "saved");
            node.node().takeSnapshot().join();
        }
        try (OneNode node = OneNode.start(config);
                RaftClient client = clientOf(node)) {
            assertLastsAMonth(client, "cart", "saved");
            assertLastsAMonth(client, "was-permanent", "saved");
            assertLastsAMonth(client, "held", "live");
            assertThat(client.ttl("permanent").join()).isEmpty();
            assertThat(client.get("worker").join()).isEmpty();
        }
    }

    private static byte[] backupWithTtl(String key) throws Exception {
        try (OneNode node = OneNode.start();
                RaftClient client = clientOf(node)) {
            setForAMonth(client, key, "saved");
            return node.backup();
        }
    }

    @Test
    void the_keys_of_two_restores_share_no_ttl() throws Exception {
        try (OneNode node = OneNode.start();
                RaftClient client = clientOf(node)) {
            node.restore("", backupWithTtl("first"));
            node.restore("?force=true", backupWithTtl("second"));

            assertThat(client.delete("second").join()).isTrue();

            assertLastsAMonth(client, "first", "saved");
        }
    }

    @Test
    void restored_keys_expire_also_in_a_store_that_has_had_no_other_command(@TempDir Path data) throws Exception {
        byte[] backup;
        try (OneNode node = OneNode.start();
                RaftClient client = clientOf(node)) {
            client.transaction()
                    .set("brief", "1", Duration.ofSeconds(3))
                    .set("cart", "saved", MONTH)
                    .submit()
                    .join();
            backup = node.backup();
        }
        NodeConfig config = OneNode.onDisk(data).build();
        try (OneNode node = OneNode.start(config)) {
            assertThat(node.restore("", backup).statusCode()).isEqualTo(200);
            node.node().takeSnapshot().join();
        }
        try (OneNode node = OneNode.start(config);
                RaftClient client = clientOf(node)) {
            Awaitility.await().until(() -> client.get("brief").join().isEmpty());
            assertLastsAMonth(client, "cart", "saved");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void a_restore_of_keys_with_a_ttl_raises_an_older_store(int version) throws Exception {
        byte[] backup = backupWithTtl("cart");
        try (OneNode node = at(version);
                RaftClient client = clientOf(node)) {
            assertThat(node.restore("", backup).body()).contains("\"keys\":1");

            assertLastsAMonth(client, "cart", "saved");
            assertThat(versionOf(node)).isEqualTo(5);
        }
    }

    @Test
    void the_restore_of_a_program_raises_an_older_store_too(@TempDir Path files) throws Exception {
        Path file = Files.write(files.resolve("backup"), backupWithTtl("cart"));
        try (OneNode node = at(4);
                RaftClient client = clientOf(node)) {
            node.node().restore(file);

            assertLastsAMonth(client, "cart", "saved");
            assertThat(versionOf(node)).isEqualTo(5);
        }
    }

    @Test
    void a_store_that_cannot_rise_refuses_to_restore_keys_with_a_ttl() throws Exception {
        byte[] backup = backupWithTtl("cart");
        try (OneNode node = heldAt(4);
                RaftClient client = clientOf(node)) {
            HttpResponse<String> refusal = node.restore("", backup);

            assertThat(refusal.statusCode()).isEqualTo(409);
            assertThat(refusal.body()).contains("cannot rise from version 4 to 5: Z does not respond");
            assertThat(client.count("").join()).isZero();
            assertThat(versionOf(node)).isEqualTo(4);
        }
    }

    @Test
    void a_restore_that_is_refused_for_another_reason_raises_no_version() throws Exception {
        byte[] backup = backupWithTtl("cart");
        try (OneNode node = at(4)) {
            node.submit("SET k=v");

            assertThat(node.restore("", backup).body()).contains("not-empty");

            assertThat(versionOf(node)).isEqualTo(4);
        }
    }

    @Test
    void a_backup_of_version_5_does_not_raise_an_older_store_beyond_its_data() throws Exception {
        byte[] backup;
        try (OneNode node = OneNode.start();
                RaftClient client = clientOf(node)) {
            client.set("a b", "1").join();
            backup = node.backup();
        }
        try (OneNode node = at(3)) {
            assertThat(node.restore("", backup).statusCode()).isEqualTo(200);

            assertThat(versionOf(node)).isEqualTo(4);
        }
    }

    @Test
    void a_cluster_that_starts_from_a_backup_has_its_keys_with_a_ttl(@TempDir Path data) throws Exception {
        Path file = Files.write(data.resolve("backup"), backupWithExpiringKeys());

        try (OneNode node = OneNode.start(
                        OneNode.onDisk(data.resolve("A")).restore(file).build());
                RaftClient client = clientOf(node)) {
            assertLastsAMonth(client, "cart", "saved");
            assertThat(client.count("").join()).isEqualTo(4);
        }
    }

    @Test
    void a_retry_after_a_restore_into_new_nodes_does_not_count_twice() throws Exception {
        String increment = "{\"command\":\"INCR n\"}";
        byte[] backup;
        try (OneNode node = OneNode.start()) {
            node.sendWithKey("POST", "/submit", increment, "once");
            backup = node.backup();
        }
        try (OneNode node = OneNode.start();
                RaftClient client = clientOf(node)) {
            node.restore("", backup);

            assertThat(node.sendWithKey("POST", "/submit", increment, "once").body())
                    .contains("was applied before");
            assertThat(client.get("n").join()).contains("1");
        }
    }
}
