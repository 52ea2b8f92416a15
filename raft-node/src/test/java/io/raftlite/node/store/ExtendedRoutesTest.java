package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.detail;
import static io.raftlite.node.store.ApiResponses.good;
import static io.raftlite.node.store.ApiResponses.json;
import static io.raftlite.node.store.ApiResponses.problem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.raftlite.http.ByteBudget;
import io.raftlite.protocol.BackupFormat;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bytes, any text as a key, listings, the delete by prefix and the export, over HTTP. */
class ExtendedRoutesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String NOT_TEXT = "409 not-text";

    /** In base64: /wDD */
    private static final byte[] BYTES = {(byte) 0xff, 0, (byte) 0xc3};

    private static OneNode node;

    @BeforeAll
    static void start() throws Exception {
        node = OneNode.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static HttpResponse<String> get(String path) throws Exception {
        return node.send("GET", "/api/v1/" + path, "");
    }

    private static HttpResponse<String> post(String path, String body) throws Exception {
        return node.send("POST", "/api/v1/" + path, body.replace('\'', '"'));
    }

    private static long setBytes(String key) throws Exception {
        return index(post("kv/" + key, "{'base64':'/wDD'}"));
    }

    private static long set(String key) throws Exception {
        return index(post("kv/" + key, "{'value':'v'}"));
    }

    private static long index(HttpResponse<String> response) {
        return good(response).get("index").getAsLong();
    }

    private static String field(JsonObject json, String name) {
        return json.get(name).toString().replace('"', '\'').replaceAll(",'(version|index)':\\d+", "");
    }

    private static long version(OneNode of) throws Exception {
        return good(of.send("GET", "/api/v1/status", ""))
                .getAsJsonObject("versions")
                .get("inForce")
                .getAsLong();
    }

    @Test
    void a_put_keeps_every_byte_only_if_it_opts_in() throws Exception {
        byte[] every = new byte[256];
        IntStream.range(0, every.length).forEach(i -> every[i] = (byte) i);

        assertThat(node.send("PUT", "/api/v1/kv/put", Map.of(), every).statusCode())
                .isEqualTo(400);
        assertThat(node.send("PUT", "/api/v1/kv/put?binary=true", Map.of(), every)
                        .statusCode())
                .isEqualTo(200);

        assertThat(node.send("GET", "/api/v1/kv/put?raw&binary", Map.of(), new byte[0])
                        .body())
                .isEqualTo(every);
    }

    @Test
    void a_value_has_exactly_one_valid_field() throws Exception {
        for (String body : List.of("{'base64':'!'}", "{'base64':'','value':''}", "{}")) {
            assertThat(problem(post("kv/wrong", body))).as(body).isEqualTo("400 malformed");
        }
    }

    @Test
    void text_and_reads_do_not_raise_the_version_but_a_backup_with_bytes_does() throws Exception {
        setBytes("backup/a%20b");
        try (OneNode other = OneNode.atVersion3()) {
            good(other.send("PUT", "/api/v1/kv/k?binary=true", "\u00fc"));
            good(other.send("POST", "/api/v1/kv/k?ttl=1h", "{\"base64\":\"w7w=\"}"));
            good(other.send("POST", "/api/v1/txn?binary=true", "{\"then\":[{\"get\":\"k\"},{\"delete\":\"k\"}]}"));
            other.send("GET", "/api/v1/kv/a%20b?binary=true", "");
            good(other.send("GET", "/api/v1/kv?children&count&binary", ""));
            other.send("GET", "/api/v1/export", "");
            assertThat(version(other)).isEqualTo(3);

            good(other.restore("?force=true", node.backup()));

            assertThat(version(other)).isEqualTo(4);
            assertThat(other.send("GET", "/api/v1/kv/backup/a%20b?binary&raw", Map.of(), new byte[0])
                            .body())
                    .isEqualTo(BYTES);
        }
    }

    @Test
    void a_new_store_takes_any_key_while_a_member_is_down() throws Exception {
        try (OneNode other = OneNode.start()) {
            good(other.submit("SET k=v"));
            other.addAbsentLearner("Z");

            good(other.send("PUT", "/api/v1/kv/a%20b", "v"));

            assertThat(firstEvent(other, "lastIndex")).isNotEmpty().doesNotContain("knowsVersion");
        }
    }

    @Test
    void a_backup_names_version_4_only_while_its_data_needs_it(@TempDir Path files) throws Exception {
        try (OneNode other = OneNode.start()) {
            good(other.send("PUT", "/api/v1/kv/%C3%BC", "a b=c"));
            for (String key : List.of("a%20b", "a%3Db", "a%E3%80%80b", "bytes")) {
                String value = key.equals("bytes") ? "{\"base64\":\"/wDD\"}" : "{\"value\":\"v\"}";
                good(other.send("POST", "/api/v1/kv/" + key, value));
                good(other.send("POST", "/api/v1/kv/" + key, value));
                good(other.restore("?force=true", other.backup()));
                assertThat(BackupFormat.verify(backup(other, files)).version())
                        .as(key)
                        .isEqualTo(4);

                good(other.send("DELETE", "/api/v1/kv/" + key + "?binary=true", ""));

                assertThat(BackupFormat.verify(backup(other, files)).version())
                        .as(key)
                        .isZero();
            }
        }
    }

    @Test
    void a_store_that_begins_with_a_backup_of_text_rises_too(@TempDir Path files) throws Exception {
        Path file;
        try (OneNode lost = OneNode.start()) {
            good(lost.submit("SET k=v"));
            file = backup(lost, files);
        }

        try (OneNode other = OneNode.start(
                OneNode.onDisk(files.resolve("data")).restore(file).build())) {
            assertThat(other.submit("DEL k").body()).contains("\"result\":\"1\"");
            assertThat(version(other)).isEqualTo(5);
        }
    }

    private static Path backup(OneNode of, Path directory) throws Exception {
        return Files.write(directory.resolve("backup"), of.backup());
    }

    private static String firstEvent(OneNode of, String part) throws Exception {
        URI events = URI.create(of.node().config().advertise() + "/api/v1/events");
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(events.toURL().openStream(), UTF_8))) {
            return lines.lines()
                    .limit(200)
                    .filter(line -> line.contains(part))
                    .findFirst()
                    .orElse("");
        }
    }

    @Test
    void the_hint_for_a_missing_key_is_a_command_that_takes_this_key() throws Exception {
        assertThat(json(get("kv/no%20key")).get("hint").getAsString())
                .isEqualTo("set it: raft-client set -- KEY VALUE");
    }

    @Test
    void a_restore_that_cannot_raise_the_version_points_to_the_members() throws Exception {
        setBytes("backup/bytes");
        try (OneNode other = OneNode.atVersion3()) {
            other.addAbsentLearner("Z");

            HttpResponse<String> refused = other.restore("?force=true", node.backup());

            assertThat(detail(refused)).contains("cannot rise");
            assertThat(json(refused).get("hint").getAsString()).contains("raft-client members");
        }
    }

    @Test
    void a_reader_of_text_gets_an_error_and_changes_nothing() throws Exception {
        long version = setBytes("text/k");

        assertThat(List.of(
                        get("kv/text/k"),
                        get("kv/text/k?raw"),
                        get("kv?prefix=text/"),
                        node.submit("GET text/k"),
                        node.submit("CAS text/k a b"),
                        node.submit("INCR text/k"),
                        post("txn", "{'then':[{'get':'text/k'},{'delete':'text/k'}]}"),
                        post("txn", "{'then':[{'delete':'text/a b'},{'get':'text/k'}]}"),
                        post("txn", "{'if':[{'key':'text/k','value':''}],'then':[{'delete':'text/k'}]}")))
                .allSatisfy(response -> {
                    assertThat(problem(response)).isEqualTo(NOT_TEXT);
                    assertThat(detail(response)).contains("'text/k'");
                });
        assertThat(post("submit-batch", "{'command':'GET text/k'}\n{'command':'INCR text/k'}\n")
                        .body()
                        .lines())
                .hasSize(2)
                .allMatch(line -> line.contains("\"code\":\"not-text\""));
        assertThat(good(get("kv/text/k?binary")).get("version").getAsLong()).isEqualTo(version);
    }

    @Test
    void conditions_compare_bytes() throws Exception {
        setBytes("cas");
        String failing = "{'if':[{'key':'cas','value':'/wDD'}],'then':[{'delete':'cas'}]}";

        assertThat(field(json(post("txn?binary", failing)), "failed")).isEqualTo("[{'key':'cas','base64':'/wDD'}]");
        assertThat(problem(post("compare-and-set", "{'key':'cas','expected':'/wDD','value':''}")))
                .isEqualTo("412 compare-failed");
        good(post("compare-and-set", "{'key':'cas','expectedBase64':'/wDD','base64':'/w=='}"));
        assertThat(field(good(get("kv/cas?binary")), "base64")).isEqualTo("'/w=='");
    }

    @Test
    void a_repeated_transaction_that_has_read_bytes_is_applied_once() throws Exception {
        setBytes("once");
        String body = "{\"then\":[{\"get\":\"once\"},{\"delete\":\"once\"}]}";
        JsonObject first = good(node.sendWithKey("POST", "/api/v1/txn?binary", body, "take"));
        set("once");

        JsonObject again = good(node.sendWithKey("POST", "/api/v1/txn?binary", body, "take"));

        assertThat(field(again, "results"))
                .isEqualTo(field(first, "results"))
                .isEqualTo("[{'key':'once','base64':'/wDD'},{'key':'once','deleted':true}]");
        good(get("kv/once"));
    }

    @Test
    void any_text_is_a_key_also_in_a_repeated_or_conditional_request() throws Exception {
        String path = "/api/v1/kv/any/a%20b=c%0A";
        HttpResponse<String> first = node.sendWithKey("PUT", path, "v", "any");

        assertThat(index(node.sendWithKey("PUT", path, "v", "any"))).isEqualTo(index(first));
        assertThat(field(good(get("kv?prefix=any/a+b")), "items")).isEqualTo("[{'key':'any/a b=c\\n','value':'v'}]");
        assertThat(problem(node.sendWithHeader("DELETE", path, "", "If-Match", "\"1\"")))
                .isEqualTo("412 precondition-failed");
        String tag = first.headers().firstValue("ETag").orElseThrow();
        assertThat(field(good(node.sendWithHeader("DELETE", path, "", "If-Match", tag)), "result"))
                .isEqualTo("'1'");
    }

    @Test
    void a_listing_repeats_its_options() throws Exception {
        setBytes("ls/a");
        setBytes("ls/b/1");
        set("ls/b/2");

        JsonObject children = good(get("kv?prefix=ls/&children&keys"));

        assertThat(field(children, "items")).isEqualTo("[{'key':'ls/a'},{'key':'ls/b/','folder':true}]");
        assertThat(children.keySet()).contains("children", "keys");
        assertThat(field(good(get("kv?prefix=ls/&count&limit=1")), "count")).isEqualTo("3");
    }

    @Test
    void a_read_has_what_is_left_of_the_ttl() throws Exception {
        set("ttl?ttl=1h");

        assertThat(good(get("kv/ttl")).get("ttlMillis").getAsLong()).isBetween(3_000_000L, 3_600_025L);
        assertThat(get("kv/ttl?raw").headers().firstValue("X-Raft-TTL")).isPresent();
        set("ttl");
        assertThat(good(get("kv/ttl")).keySet()).doesNotContain("ttlMillis");
        assertThat(get("kv/ttl?raw").headers().firstValue("X-Raft-TTL")).isEmpty();
    }

    @Test
    void a_delete_by_prefix_is_one_event_of_a_watch() throws Exception {
        set("rm/a");
        set("rm/b/c");
        set("rm0");
        try (WatchStream watch = WatchStream.open(node.node().config().advertise(), "?prefix=rm")) {
            JsonObject done = good(post("txn", "{'then':[{'deletePrefix':'rm/'}]}"));

            assertThat(field(done, "results")).isEqualTo("[{'key':'rm/','deleted':true,'count':2}]");
            assertThat(watch.next()).isEqualTo(done.get("index") + " rm/a gone rm/b/c gone");
        }
    }

    @Test
    void a_delete_by_prefix_that_may_be_a_mistake_is_refused() throws Exception {
        assertThat(detail(post("txn", "{'then':[{'deletePrefix':''}]}"))).contains("\"all\":true");
        assertThat(detail(node.send("DELETE", "/api/v1/kv/rm?prefix=true", ""))).contains("deletePrefix");
    }

    @Test
    void a_stream_of_text_ends_with_an_error_at_a_binary_value() throws Exception {
        URI url = node.node().config().advertise();
        long from = set("sse/old");
        try (Stream<String> live = WatchStream.request(url, "?prefix=sse/", "").body();
                Stream<String> bytes =
                        WatchStream.request(url, "?key=sse/b&binary", "").body()) {
            Iterator<String> lines = live.iterator();
            assertThat(lines.next()).startsWith("id: ");
            long before = set("sse/a");
            setBytes("sse/b");
            set("sse/c");
            List<String> expected = List.of(
                    "data: {\"index\":" + before + ",\"changes\":[{\"key\":\"sse/a\",\"value\":\"v\"}]}",
                    "event: error",
                    "data: {\"code\":\"not-text\",\"key\":\"sse/b\"}");

            assertThat(Stream.generate(() -> lines.hasNext() ? lines.next() : "end")
                            .takeWhile(line -> !line.equals("end"))
                            .filter(ExtendedRoutesTest::isContent))
                    .isEqualTo(expected);
            assertThat(get("watch?prefix=sse/&from=" + from).body().lines().filter(ExtendedRoutesTest::isContent))
                    .isEqualTo(expected);
            assertThat(problem(get("watch?prefix=sse/&from=" + before))).isEqualTo(NOT_TEXT);
            assertThat(bytes.filter(ExtendedRoutesTest::isContent).findFirst().orElseThrow())
                    .contains("\"base64\":\"/wDD\"");
        }
    }

    private static boolean isContent(String line) {
        return line.startsWith("data: ") || line.startsWith("event: ");
    }

    @Test
    void a_long_poll_of_text_stops_before_a_binary_value() throws Exception {
        String poll = "watch?prefix=poll/&wait=0s&from=";
        long text = set("poll/a");
        long binary = setBytes("poll/b");

        JsonObject first = good(get(poll + (text - 1)));

        assertThat(first.getAsJsonArray("changes")).hasSize(1);
        assertThat(first.get("index").getAsLong()).isEqualTo(binary - 1);
        assertThat(problem(get(poll + text))).isEqualTo(NOT_TEXT);
        assertThat(field(good(get(poll + text + "&binary")), "changes")).contains("'base64':'/wDD'");
        set("poll/b");
        assertThat(problem(get(poll + text))).isEqualTo("410 history-gone");
    }

    @Test
    void an_export_names_its_index_and_closes_its_view() throws Exception {
        long index = setBytes("out/a");

        assertThat(get("export?prefix=out/").body()).isEqualTo("""
            {"export":1,"prefix":"out/","index":%d}
            {"key":"out/a","base64":"/wDD"}
            {"end":true,"keys":1}
            """.replace("%d", "" + index));
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(node.machine())
                        .extracting("machine.keys.items.openViews")
                        .hasToString("0"));
    }

    @Test
    void four_exports_leave_capacity_for_a_backup() throws Exception {
        ByteBudget.Share exports = node.memoryBudgets().downloads().open("any");
        try {
            await().atMost(LIMIT).until(() -> exports.take(3));
            await().atMost(LIMIT).until(() -> get("export?prefix=none").statusCode() == 200);
            await().atMost(LIMIT).until(() -> exports.take(1));

            assertThat(problem(get("export"))).isEqualTo("503 overloaded");
            assertThat(get("backup").statusCode()).isEqualTo(200);
        } finally {
            exports.close();
        }
    }
}
