package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.detail;
import static io.raftlite.node.store.ApiResponses.good;
import static io.raftlite.node.store.ApiResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.raftlite.node.kv.StoreReplacement;
import io.raftlite.replica.Origin;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Snapshots, backups and restores over HTTP. */
class ApiBackupTest {
    private OneNode cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = OneNode.start();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String items(OneNode node) throws Exception {
        return good(node.send("GET", "/api/v1/kv?limit=1000", "")).getAsJsonArray("items").asList().stream()
                .map(item -> item.getAsJsonObject().get("key").getAsString() + "="
                        + item.getAsJsonObject().get("value").getAsString())
                .toList()
                .toString();
    }

    @Test
    void a_snapshot_holds_what_is_applied_and_the_status_shows_it() throws Exception {
        long written = good(cluster.submit("SET x=1")).get("index").getAsLong();

        JsonObject snapshot = good(cluster.send("POST", "/api/v1/snapshot", ""));

        assertThat(snapshot.get("index").getAsLong()).isGreaterThanOrEqualTo(written);
        assertThat(snapshot.get("bytes").getAsLong()).isPositive();
        JsonObject status = good(cluster.send("GET", "/api/v1/status", ""));
        assertThat(status.getAsJsonObject("snapshot").get("index")).isEqualTo(snapshot.get("index"));
        assertThat(status.getAsJsonObject("snapshot").get("term")).isEqualTo(snapshot.get("term"));
        assertThat(status.get("firstLogIndex").getAsLong())
                .isLessThanOrEqualTo(snapshot.get("index").getAsLong() + 1);
    }

    /** Repeats many times, because the response may overtake the status of the node. */
    @Test
    void each_response_reports_the_size_of_the_snapshot_that_was_taken() throws Exception {
        for (int i = 1; i <= 20; i++) {
            cluster.submit("SET x=" + "v".repeat(1_000 * i));

            JsonObject snapshot = good(cluster.send("POST", "/api/v1/snapshot", ""));

            assertThat(snapshot.get("bytes").getAsLong()).as("snapshot " + i).isGreaterThan(1_000L * i);
        }
    }

    @Test
    void a_backup_comes_into_another_cluster_of_the_same_name_as_it_was() throws Exception {
        cluster.submit("SET a=1");
        cluster.submit("SET ü=größer");
        // More than one batch of a restore, and more than one chunk of a backup.
        String large = "v".repeat(300_000);
        cluster.send("PUT", "/api/v1/kv/large1", large);
        cluster.send("PUT", "/api/v1/kv/large2", large);
        byte[] backup = cluster.backup();
        cluster.submit("SET later=1");

        try (OneNode other = OneNode.start()) {
            JsonObject restored = good(other.restore("", backup));

            assertThat(restored.get("keys").getAsLong()).isEqualTo(4);
            assertThat(items(other)).isEqualTo("[a=1, large1=" + large + ", large2=" + large + ", ü=größer]");
            assertThat(good(other.submit("SET goes=on")).get("index").getAsLong())
                    .isGreaterThan(restored.get("index").getAsLong());
        }
    }

    @Test
    void values_of_any_size_that_a_store_can_hold_come_back() throws Exception {
        String wide = "\u20ac".repeat(240_000);
        cluster.send("PUT", "/api/v1/kv/a", "s".repeat(10_000));
        cluster.send("PUT", "/api/v1/kv/b", "l".repeat((1 << 20) - "SET b=".length()));
        cluster.send("PUT", "/api/v1/kv/c", wide);
        cluster.send("PUT", "/api/v1/kv/d", wide);
        byte[] backup = cluster.backup();

        try (OneNode other = OneNode.start()) {
            assertThat(good(other.restore("", backup)).get("keys").getAsLong()).isEqualTo(4);
            assertThat(other.send("GET", "/api/v1/kv/d?raw", "").body()).isEqualTo(wide);
        }
    }

    /** Whoever restores it needs to know which indexes the old cluster has used. */
    @Test
    void a_backup_has_the_last_index_in_it() throws Exception {
        long written = good(cluster.submit("SET a=1")).get("index").getAsLong();

        Matcher index =
                Pattern.compile(" index=(\\d+)").matcher(new String(cluster.backup(), StandardCharsets.ISO_8859_1));

        assertThat(index.find()).isTrue();
        assertThat(Long.parseLong(index.group(1))).isGreaterThanOrEqualTo(written);
    }

    /** As {@code curl --data-binary monday.raft} does, which should have an @. */
    @Test
    void the_name_of_a_file_is_no_backup() throws Exception {
        HttpResponse<String> refused = cluster.restore("", "monday.raft".getBytes(StandardCharsets.UTF_8));

        assertThat(problem(refused)).isEqualTo("400 bad-backup");
        assertThat(refused.body()).contains("--data-binary @monday.raft");
    }

    @Test
    void the_backup_of_an_empty_store_comes_into_an_empty_one() throws Exception {
        byte[] backup = cluster.backup();

        assertThat(good(cluster.restore("", backup)).get("keys").getAsLong()).isZero();
    }

    @Test
    void a_store_that_holds_something_is_replaced_by_force_only() throws Exception {
        cluster.submit("SET old=1");
        byte[] backup = cluster.backup();
        cluster.submit("SET new=2");

        assertThat(problem(cluster.restore("", backup))).isEqualTo("409 not-empty");
        assertThat(detail(cluster.restore("", backup))).contains("the backup belongs to this cluster, 'raft'");
        assertThat(problem(cluster.restore("?force=false", backup))).isEqualTo("409 not-empty");
        assertThat(items(cluster)).isEqualTo("[new=2, old=1]");

        good(cluster.restore("?force=true", backup));
        assertThat(items(cluster)).isEqualTo("[old=1]");
    }

    @Test
    void a_login_with_a_time_to_live_outlives_a_restore() throws Exception {
        cluster.submit("SET a=1");
        byte[] backup = cluster.backup();
        good(cluster.send("PUT", "/api/v1/kv/login?ttl=1h", "ann"));

        good(cluster.restore("?force=true", backup));

        assertThat(items(cluster)).isEqualTo("[a=1, login=ann]");
    }

    @Test
    void a_restore_that_is_repeated_with_its_idempotency_key_erases_no_later_write() throws Exception {
        cluster.submit("SET a=1");
        byte[] backup = cluster.backup();
        Map<String, JsonElement> key = Map.of("Idempotency-Key", new JsonPrimitive("monday"));
        assertThat(cluster.send("POST", "/api/v1/restore?force=true", key, backup)
                        .statusCode())
                .isEqualTo(200);
        cluster.submit("SET later=2");

        HttpResponse<byte[]> repeated = cluster.send("POST", "/api/v1/restore?force=true", key, backup);

        assertThat(repeated.body())
                .asString(StandardCharsets.UTF_8)
                .contains("\"code\":\"restored\"", "this one has done nothing");
        assertThat(items(cluster)).isEqualTo("[a=1, later=2]");
    }

    @Test
    void a_restore_does_nothing_while_an_earlier_one_with_its_key_may_still_run() throws Exception {
        byte[] backup = cluster.backup();
        cluster.submit("SET later=2");
        cluster.node()
                .served()
                .calls()
                .submitOwn("", StoreReplacement.announcement(), new Origin.Keyed("monday"))
                .join();

        HttpResponse<byte[]> repeated = cluster.send(
                "POST", "/api/v1/restore?force=true", Map.of("Idempotency-Key", new JsonPrimitive("monday")), backup);

        assertThat(repeated.body()).asString(StandardCharsets.UTF_8).contains("\"code\":\"restored\"");
        assertThat(items(cluster)).isEqualTo("[later=2]");
    }

    @Test
    void the_backup_of_another_cluster_is_taken_by_force_only() throws Exception {
        cluster.submit("SET a=1");
        byte[] backup = cluster.backup();

        try (OneNode other = OneNode.start("berlin")) {
            HttpResponse<String> refusal = other.restore("", backup);
            assertThat(problem(refusal)).isEqualTo("409 wrong-cluster");
            assertThat(detail(refusal)).isEqualTo("the backup belongs to the cluster 'raft', this one is 'berlin'");
            assertThat(items(other)).isEqualTo("[]");
            other.submit("SET b=2");
            assertThat(detail(other.restore("", backup))).contains("'berlin'", "its store is not empty");

            good(other.restore("?force", backup));
            assertThat(items(other)).isEqualTo("[a=1]");
        }
    }

    @Test
    void the_refusal_distinguishes_clusters_with_the_same_name() throws Exception {
        byte[] backup = cluster.backup();

        try (OneNode other = OneNode.start()) {
            other.submit("SET b=2");

            assertThat(detail(other.restore("", backup))).contains("another cluster that is also named 'raft'");
        }
    }

    @Test
    void what_is_no_backup_is_refused_even_by_force() throws Exception {
        cluster.submit("SET a=1");

        for (String garbage : new String[] {"", "garbage", "RAFTBACK", "RAFTBACK\0\0\0\2", "x".repeat(100_000)}) {
            assertThat(problem(cluster.restore("?force", garbage.getBytes(StandardCharsets.UTF_8))))
                    .isEqualTo("400 bad-backup");
        }
        assertThat(items(cluster)).isEqualTo("[a=1]");
    }

    @Test
    void a_backup_with_any_bit_flipped_is_refused() throws Exception {
        cluster.submit("SET a=1");
        byte[] backup = cluster.backup();
        cluster.submit("SET b=2");

        for (int bit = 0; bit < backup.length * 8; bit += 5) {
            byte[] damaged = backup.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(problem(cluster.restore("?force", damaged)))
                    .as("bit " + bit)
                    .isEqualTo("400 bad-backup");
        }
        assertThat(items(cluster)).isEqualTo("[a=1, b=2]");
    }

    @Test
    void a_backup_that_is_cut_short_or_goes_on_is_refused() throws Exception {
        cluster.submit("SET a=1");
        byte[] backup = cluster.backup();
        cluster.submit("SET b=2");

        for (int length = 0; length < backup.length; length += 3) {
            assertThat(problem(cluster.restore("?force", Arrays.copyOf(backup, length))))
                    .as("length " + length)
                    .isEqualTo("400 bad-backup");
        }
        assertThat(problem(cluster.restore("?force", Arrays.copyOf(backup, backup.length + 1))))
                .isEqualTo("400 bad-backup");
        assertThat(items(cluster)).isEqualTo("[a=1, b=2]");
    }
}
