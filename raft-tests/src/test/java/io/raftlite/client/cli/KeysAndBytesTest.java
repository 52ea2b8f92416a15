package io.raftlite.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.KeyPage;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.ScanOption;
import io.raftlite.client.TransactionResult;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.Lock;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftGroups;
import io.raftlite.ports.LocalNodes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bytes, any text as a key, listings and the delete by prefix, in Java and on the command line. The endpoint lacks the group. */
class KeysAndBytesTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final LocalNodes<RaftGroups> NODES = new LocalNodes<>();

    /** In base64: /wAK */
    private static final byte[] BYTES = {(byte) 0xff, 0, '\n'};

    private static @TempDir Path directory;
    private static URI endpoint;
    private static RaftClient cluster;
    private static RaftClient client;

    private record Run(int exitCode, String out, String err, ByteArrayOutputStream bytes) {
        List<String> lines() {
            assertThat(exitCode).as(err).isZero();
            return out.lines().toList();
        }
    }

    @BeforeAll
    static void start() throws NodeException {
        NODES.reserve("A", "B");
        for (String id : NODES.addresses().keySet()) {
            NodeConfig config = NodeConfig.builder("shop", id, NODES.addresses())
                    .data(directory.resolve(id))
                    .build();
            NODES.put(id, RaftGroups.builder(config).stores().start());
        }
        endpoint = NODES.addresses().get("A");
        cluster =
                RaftClient.builder().endpoints(List.of(endpoint)).timeout(WAIT).build();
        cluster.admin().createGroup("orders", "store", List.of("B"), WAIT);
        client = cluster.group("orders");
    }

    @AfterAll
    static void stop() {
        cluster.close();
        NODES.close();
    }

    private static Run run(String... arguments) {
        return run(false, new byte[0], arguments);
    }

    private static Run run(boolean isTerminal, byte[] input, String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = ClientProgram.run(terminal(isTerminal, input, bytes, out, err, arguments));
        return new Run(exitCode, out.toString(), err.toString(), bytes);
    }

    private static Terminal terminal(
            boolean isTerminal,
            byte[] input,
            ByteArrayOutputStream bytes,
            StringWriter out,
            StringWriter err,
            String... arguments) {
        return new Terminal(
                List.of(arguments),
                new ByteArrayInputStream(input),
                bytes,
                new PrintWriter(out),
                new PrintWriter(err),
                Map.of("RAFT_ENDPOINTS", endpoint.toString(), "RAFT_GROUP", "orders", "NO_COLOR", "1"),
                isTerminal,
                isTerminal,
                () -> false);
    }

    @Test
    void a_listing_in_a_pipe_has_one_note_about_values_of_several_lines() {
        client.transaction()
                .set("ini/a", "x=1\ny=2")
                .set("ini/b", "\n")
                .submit()
                .join();

        Run scan = run("scan", "ini/");

        assertThat(scan.out).isEqualTo("ini/a=x=1\ny=2\nini/b=\n\n");
        assertThat(scan.err.lines()).singleElement().asString().contains("ini/a", "--keys or -o json");
        assertThat(run("scan", "ini/", "--keys").err + run("scan", "ini/", "-o", "json").err)
                .isEmpty();
        assertThat(run(false, "get ini/a".getBytes(UTF_8), "submit", "--txn", "-").err)
                .contains("several lines");
    }

    @Test
    void a_watch_advises_exec_for_a_value_of_several_lines_unless_it_has_that_option() {
        // The binary value ends each watch.
        client.transaction()
                .set("hook/a", "x=1\ny=2")
                .setBytes("hook/b", BYTES)
                .submit()
                .join();

        assertThat(run("scan", "hook/", "--watch").err).contains("use -o json or --exec");
        assertThat(run("scan", "hook/", "--watch", "--exec", "exit 0").err).doesNotContain("several lines");
    }

    @Test
    void a_watch_notes_a_delete_and_ends_at_the_awaited_value() {
        run("set", "ready", "no");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Terminal terminal = terminal(
                false, new byte[0], new ByteArrayOutputStream(), out, err, "get", "ready", "--watch", "--until", "yes");
        CompletableFuture<Integer> exitCode =
                CompletableFuture.supplyAsync(() -> ClientProgram.run(terminal), task -> new Thread(task).start());

        await().atMost(WAIT).until(() -> out.toString().equals("no\n"));
        run("del", "ready");
        await().atMost(WAIT).until(() -> err.toString().contains("'ready' was deleted"));
        assertThat(exitCode).isNotDone();
        run("set", "ready", "yes");

        assertThat(exitCode).succeedsWithin(WAIT).isEqualTo(ExitCode.DONE);
        assertThat(out).hasToString("no\nyes\n");
        run("set", "ready", "");
        assertThat(run("get", "ready", "--watch", "--until", "").lines()).containsExactly("");
    }

    @Test
    void set_and_get_keep_every_byte_if_they_opt_in() {
        assertThat(run(false, BYTES, "set", "file", "-").exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(run(false, BYTES, "set", "file", "-", "--binary").lines()).containsExactly("OK");

        assertThat(run("get", "file", "--binary").bytes.toByteArray()).isEqualTo(BYTES);
        assertThat(run("scan", "file", "--binary").lines()).containsExactly("file base64 /wAK");
        assertThat(run("get", "file", "--binary", "-o", "json").out).contains("\"base64\":\"/wAK\"");
        assertThat(run(true, new byte[0], "get", "file", "--binary").err).contains("garble");
    }

    @Test
    void a_command_that_reads_text_names_the_option_for_bytes() {
        client.setBytes("hint", BYTES).join();
        client.setBytes("hint 2", BYTES).join();

        assertThat(List.of(
                        run("get", "hint"),
                        run("get", "hint 2"),
                        run("GET hint"),
                        run("INCR hint"),
                        run("scan", "hint"),
                        run("get", "hint", "--watch"),
                        run("scan", "hint", "--watch")))
                .allSatisfy(refused -> {
                    assertThat(refused.exitCode).as(refused.err).isEqualTo(5);
                    assertThat(refused.out).isEmpty();
                    assertThat(refused.err).contains("is binary", "--binary").doesNotContain("binary=true");
                });
    }

    @Test
    void only_a_new_kind_of_key_is_printed_in_quotes() {
        run("set", "q/a b", "1").lines();
        run("set", "--", "q/a=b", "c=d").lines();
        run("set", "q/plain", "2").lines();

        assertThat(run("scan", "q/").lines()).containsExactly("\"q/a b\"=1", "\"q/a=b\"=c=d", "q/plain=2");
        assertThat(run("get", "q/a=b").lines()).containsExactly("c=d");
        assertThat(run("del", "q/a b", "q/plain", "q/none").lines()).containsExactly("2");
    }

    @Test
    void a_key_with_an_equals_sign_needs_dashes_only_before_a_value_among_the_arguments() {
        Run refused = run("set", "eq=hello", "world");
        run(false, "piped".getBytes(UTF_8), "set", "eq=in", "--file", "-").lines();

        assertThat(refused.exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err).contains("raft-client set 'eq=hello world'", "raft-client set -- ");
        assertThat(run("scan", "eq").lines()).containsExactly("\"eq=in\"=piped");
        assertThat(run("get", "eq=hello").err).contains("raft-client set -- ");
    }

    @Test
    void a_node_without_the_group_tells_the_rights_in_it() throws IOException {
        try (InputStream rights =
                endpoint.resolve("/groups/orders/api/v1/rights").toURL().openStream()) {
            assertThat(new String(rights.readAllBytes(), UTF_8)).contains("\"write\":[\"\"]");
        }
    }

    @Test
    void scan_lists_children_and_keys_and_counts() {
        client.transaction()
                .set("ls/a", "1")
                .setBytes("ls/b/1", BYTES)
                .set("ls/b/2", "")
                .submit()
                .join();

        assertThat(run("scan", "ls/", "--children").lines()).containsExactly("ls/a=1", "ls/b/");
        assertThat(run("scan", "ls/", "--keys").lines()).containsExactly("ls/a", "ls/b/1", "ls/b/2");
        assertThat(run("scan", "ls/", "--count").lines()).containsExactly("3");
        assertThat(client.count("ls/", ScanOption.CHILDREN).join()).isEqualTo(2);
        assertThat(client.scan("ls/", "ls/a", 1, ScanOption.CHILDREN).join().items())
                .singleElement()
                .matches(KeyPage.Item::isFolder);
    }

    @Test
    void a_terminal_shows_the_count_and_asks_before_a_delete_by_prefix() {
        client.transaction()
                .set("rm/a", "")
                .set("rm/b", "")
                .set("rm0", "")
                .submit()
                .join();

        Run declined = run(true, "n\n".getBytes(UTF_8), "del", "--prefix", "rm/");

        assertThat(declined.out + declined.err).contains("Remove 2 keys with the prefix rm/");
        assertThat(run("del", "--prefix", "").err).contains("del --all");
        assertThat(run("del", "--prefix", "rm/").lines()).containsExactly("2");
        assertThat(client.deletePrefix("rm").join()).isEqualTo(1);
    }

    @Test
    void a_transaction_from_a_file_has_bytes_quoted_keys_and_a_delete_by_prefix() {
        client.setBytes("txn/a b", BYTES).join();
        String text = """
            if "txn/a b" base64 /wAK
            get "txn/a b"
            delete prefix txn/
            for 1h set txn/c base64 /w==
            """;

        assertThat(run(false, text.getBytes(UTF_8), "submit", "--txn", "-").lines())
                .containsExactly("\"txn/a b\" base64 /wAK");
        assertThat(run("scan", "txn/", "--binary").lines()).containsExactly("txn/c base64 /w==");
    }

    @Test
    void get_prints_what_is_left_of_a_ttl() {
        client.transaction()
                .set("ttl", "", Duration.ofHours(1))
                .set("ttl2", "")
                .submit()
                .join();

        assertThat(run("get", "ttl", "--ttl").out.strip()).matches("3\\d{3}s");
        assertThat(run("get", "ttl2", "--ttl").lines()).containsExactly("none");
        assertThat(run("get", "tt", "--ttl").exitCode).isEqualTo(ExitCode.NEGATIVE_RESULT);
    }

    @Test
    void the_typed_calls_take_any_text_as_a_key() {
        for (String key : List.of("j a=b\n\0+%", "j " + "\u20ac".repeat(5_000))) {
            assertThat(client.get(key).join()).isEmpty();
            assertThat(client.setIfAbsent(key, "1").join()).isTrue();
            assertThat(client.setIfAbsent(key, "2").join()).isFalse();
            assertThat(client.compareAndSet(key, "2", "3").join()).isFalse();
            assertThat(client.compareAndSet(key, "1", "").join()).isTrue();
            assertThat(client.get(key).join()).contains("");
            assertThat(client.delete(key).join()).isTrue();
        }
    }

    @Test
    void a_program_that_reads_text_gets_an_error_for_bytes() {
        client.setBytes("java", BYTES).join();
        TransactionResult read = client.transaction().get("java").submit().join();
        TransactionResult failed =
                client.transaction().ifValue("java", "").delete("java").submit().join();

        assertThatThrownBy(client.get("java")::join)
                .cause()
                .isInstanceOfSatisfying(
                        RaftClientException.Refused.class,
                        refused -> assertThat(refused.hint()).contains("getBytes()"));
        assertThatThrownBy(() -> read.value("java")).hasMessageContaining("is binary");
        assertThatThrownBy(failed.failed().get(0)::value).hasMessageContaining("is binary");
        assertThat(client.compareAndSet("java", "a", "b").join()).isFalse();
        assertThat(read.bytes("java")).contains(BYTES);
        assertThat(client.getBytes("java").join()).contains(BYTES);
        assertThat(client.getBytes("jav").join()).isEmpty();
    }

    @Test
    void cached_keys_follow_bytes_and_a_delete_by_prefix() {
        client.setBytes("cache/a", BYTES).join();
        try (CachedKeys cache = new CachedKeys(client, "cache/")) {
            assertThat(cache.getBytes("cache/a")).contains(BYTES);
            assertThatThrownBy(cache::all).hasMessageContaining("is binary");

            client.transaction()
                    .deletePrefix("cache/")
                    .setBytes("cache/b", BYTES)
                    .submit()
                    .join();

            await().atMost(WAIT)
                    .untilAsserted(() -> assertThat(cache.allBytes()).containsOnlyKeys("cache/b"));
        }
    }

    @Test
    void binary_values_hide_neither_the_locks_nor_the_status() {
        client.setBytes(" first", BYTES).join();
        try (Lease lease = client.lease(WAIT);
                Lock lock = Lock.acquire(client, "nightly", WAIT)) {
            client.transaction().setBytes("leased", BYTES, lease).submit().join();

            assertThat(run("usage", "--for", "1ms").out).contains("nightly", String.valueOf(lock.token()));
            assertThat(run("health").exitCode).isZero();
        }
    }

    @Test
    void nothing_advises_to_raise_the_version_of_a_new_store() {
        cluster.admin().createGroup("text", "store", List.of("A"), WAIT);
        cluster.group("text").set("k", "v").join();

        assertThat(run("doctor", "--group", "text").out).isNotEmpty().doesNotContain("members upgrade");
        assertThat(run("members", "--group", "text").lines()).noneMatch(line -> line.contains("in force"));
    }

    @Test
    void a_node_without_the_group_forwards_an_export() throws IOException {
        client.setBytes("out/a", BYTES).join();

        try (InputStream lines = endpoint.resolve("/groups/orders/api/v1/export?prefix=out/")
                .toURL()
                .openStream()) {
            assertThat(new String(lines.readAllBytes(), UTF_8)).endsWith("/wAK\"}\n{\"end\":true,\"keys\":1}\n");
        }
    }

    @Test
    void the_question_before_a_delete_names_the_locks_under_its_prefix() {
        try (Lease lease = client.lease(WAIT)) {
            client.transaction()
                    .append("held/job/", "me", lease)
                    .append("held2/", "me", lease)
                    .set("held/worker", "up", lease)
                    .submit()
                    .join();

            assertThat(run(true, "n\n".getBytes(UTF_8), "del", "--prefix", "held/").err)
                    .contains("1 lock in use", ": held/job. [y/N]");
        }
    }

    @Test
    void set_takes_a_ttl_and_scan_takes_its_prefix_as_an_option() {
        assertThat(run("set", "brief/a b", "1", "--ttl", "1h").lines()).containsExactly("OK");
        assertThat(run("set", "brief/c=2=3", "--ttl", "365d").lines()).containsExactly("OK");

        assertThat(client.ttl("brief/a b").join()).isPresent();
        assertThat(client.ttl("brief/c").join()).isPresent();
        assertThat(run("scan", "--prefix", "brief/").lines()).containsExactly("\"brief/a b\"=1", "brief/c=2=3");
        assertThat(run("scan", "a", "--prefix", "b").exitCode).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void a_delete_works_although_its_locks_cannot_be_listed() {
        try (Lease lease = client.lease(WAIT)) {
            // A page ends with a key that is too long for the request of the next one.
            for (int i = 0; i < 6; i++) {
                client.transaction()
                        .set("long/" + i + "k".repeat(20_000), "v".repeat(900_000), lease)
                        .submit()
                        .join();
            }

            assertThat(run(true, "y\n".getBytes(UTF_8), "del", "--prefix", "long/").err)
                    .contains("may remove locks");
            assertThat(client.count("long/").join()).isZero();
        }
    }
}
