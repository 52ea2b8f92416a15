package io.raftlite.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.raftlite.client.KeyImport;
import io.raftlite.client.KeyImport.Omission;
import io.raftlite.client.KeyImport.Reason;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Transaction;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.ports.LocalNodes;
import io.raftlite.protocol.AsciiJsonOutput;
import io.raftlite.testing.StoreExtension;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import okio.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Exports and imports the keys of a node in this process, from Java and from the command line. */
class ExportImportTest {
    private static final byte[] BINARY = {0, (byte) 0xFF, '\n'};
    private static final Duration HOUR = Duration.ofHours(1);

    @RegisterExtension
    final StoreExtension store = new StoreExtension();

    @TempDir
    Path directory;

    private RaftClient client;

    private record Output(int exitCode, String out, String err) {}

    @BeforeEach
    void connect() {
        client = store.client().timeout(Duration.ofMinutes(1)).build();
    }

    @AfterEach
    void close() {
        client.close();
    }

    private Output run(String input, String... words) {
        return run(store.url(), input, words);
    }

    private static Output run(URI node, String input, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("-e", node.toString(), "--timeout", "1m"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        int exitCode = ClientProgram.run(new Terminal(
                arguments,
                stream(input),
                out,
                new PrintWriter(out, false, UTF_8),
                new PrintWriter(err),
                Map.of(),
                false,
                false,
                () -> false));
        return new Output(exitCode, out.toString(UTF_8), err.toString());
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    private static String line(String key, String value) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
    }

    private static String lines(int count) {
        return IntStream.range(0, count).mapToObj(i -> line("k/" + i, "v" + i)).collect(Collectors.joining());
    }

    @Test
    void a_pipe_moves_bytes_any_key_and_a_ttl_but_reports_the_key_of_a_lease() {
        try (Lease lease = client.lease(HOUR)) {
            client.transaction()
                    .setBytes("app/logo", BINARY)
                    .set("app/a b=ü", "two\nlines")
                    .set("app/session", "ann", HOUR)
                    .set("app/worker", "up", lease)
                    .set("other", "1")
                    .submit()
                    .join();
            Output export = run("", "export", "--prefix", "app/");
            assertThat(run("", "export", "--prefix", "").out()).hasLineCount(7);
            client.transaction().deleteAll().submit().join();

            Output imported = run(export.out(), "import", "--file", "-");

            assertThat(imported.exitCode()).isEqualTo(ExitCode.NEGATIVE_RESULT);
            assertThat(imported.out()).isEqualTo("3 keys created, 0 replaced, 0 unchanged, 1 left out\n");
            assertThat(imported.err()).contains("with a lease", "app/worker").doesNotContain("version");
        }
        assertThat(client.count("").join()).isEqualTo(3);
        assertThat(client.getBytes("app/logo").join().orElseThrow()).isEqualTo(BINARY);
        assertThat(client.get("app/a b=ü").join()).contains("two\nlines");
        assertThat(client.ttl("app/session").join().orElseThrow()).isBetween(HOUR.dividedBy(2), HOUR);
    }

    @Test
    void a_group_whose_keys_all_have_a_ttl_is_restored() throws Exception {
        String all = directory.resolve("all").toString();
        try (LocalNodes<RaftGroups> nodes = new LocalNodes<>()) {
            nodes.reserve("A");
            URI node = nodes.addresses().get("A");
            NodeConfig config = NodeConfig.builder("shop", "A", nodes.addresses())
                    .data(directory.resolve("A"))
                    .heartbeat(Duration.ofMillis(20))
                    .electionTimeout(Duration.ofMillis(100))
                    .build();
            nodes.put("A", RaftGroups.builder(config).stores().start());
            run(node, "", "groups", "create", "orders", "--on", "A");
            run(node, "for 1h set a = 1", "submit", "--txn", "-", "--group=orders");

            run(node, "", "backup", all);
            run(node, "", "groups", "delete", "orders", "--yes");

            assertThat(run(node, "", "restore", all).out()).contains("1 key restored");
            assertThat(run(node, "", "get", "a", "--ttl", "--group=orders").out())
                    .matches("3\\d{3}s\n");

            run(node, "for 1h set a = 2", "submit", "--txn", "-", "--group=orders");
            assertThat(run(node, "", "restore", all).exitCode()).isEqualTo(ExitCode.REFUSED);
        }
    }

    @Test
    void a_backup_gives_the_same_lines_without_a_cluster() throws IOException {
        client.transaction()
                .setBytes("app/logo", BINARY)
                .set("other", "1")
                .submit()
                .join();
        String backup = directory.resolve("backup").toString();
        Path file = directory.resolve("app.jsonl");
        client.admin().backup(Path.of(backup));
        List<String> live = run("", "export", "--prefix", "app/").out().lines().toList();
        store.stop();

        String[] export = {"export", "--backup", backup, "--prefix", "app/", "--file", file.toString()};

        assertThat(run("", export).out()).contains("1 key at index");
        assertThat(Files.readAllLines(file)).hasSize(3).endsWith(live.get(1), live.get(2));
        assertThat(run("", export).err()).contains("exists");
        assertThat(run("", "export", "--backup", file.toString()))
                .extracting(Output::exitCode, Output::out)
                .containsExactly(ExitCode.USAGE, "");
    }

    @Test
    void a_response_that_ends_without_its_last_line_is_an_error_and_leaves_no_file() throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/api/v1/export", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write(("{\"export\":1,\"prefix\":\"\",\"index\":3}\n" + line("a", "1")).getBytes(UTF_8));
            exchange.close();
        });
        proxy.start();
        try (RaftClient cut =
                RaftClient.connect("127.0.0.1:" + proxy.getAddress().getPort())) {
            assertThatThrownBy(() -> cut.exportKeys("").to(directory.resolve("f")))
                    .isInstanceOf(RaftClientException.Unavailable.class)
                    .hasMessageContaining("without the last line");
            assertThatThrownBy(() -> cut.exportKeys("").to(new ByteArrayOutputStream()))
                    .hasMessageContaining("discard what was written");
        } finally {
            proxy.stop(0);
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void an_error_in_the_last_line_stops_the_import_before_the_first_key() {
        Output output = run(lines(3_000) + "{\"key\":\"x\"}", "import", "--file", "-");

        assertThat(output.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(output.err()).contains("line 3001");
        assertThat(client.count("").join()).isZero();
    }

    @Test
    void an_interrupted_import_can_be_repeated_and_a_dry_run_predicts_the_result() throws IOException {
        KeyImport interrupted = client.importKeys().reportingTo(progress -> {
            if (progress.step().startsWith("importing") && progress.bytes() > progress.totalBytes() / 2) {
                throw new RaftClientException.Unavailable("cut off", "unreachable", "");
            }
        });
        assertThatThrownBy(() -> interrupted.from(stream(lines(3_000)))).hasMessageContaining("can be repeated");
        long written = client.count("").join();

        KeyImport.Result predicted = client.importKeys().dryRun().from(stream(lines(3_000)));

        assertThat(written).isBetween(1L, 2_999L);
        assertThat(client.importKeys().from(stream(lines(3_000))))
                .isEqualTo(new KeyImport.Result(3_000 - written, 0, written, List.of()))
                .isEqualTo(predicted);
    }

    @Test
    void a_value_that_another_client_writes_meanwhile_is_replaced_only_on_request() throws IOException {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        KeyImport raced = client.importKeys().reportingTo(progress -> {
            if (progress.step().startsWith("importing") && isFirst.getAndSet(false)) {
                client.set("k/1", "theirs").join();
            }
        });

        assertThat(raced.from(stream(lines(3))).omissions())
                .containsExactly(new Omission(Reason.CONFLICT, 1, List.of("k/1")));
        assertThat(client.get("k/1").join()).contains("theirs");
        assertThat(run(lines(4), "import", "--file", "-", "--overwrite"))
                .isEqualTo(new Output(0, "1 key created, 1 replaced, 2 unchanged, 0 left out\n", ""));
        assertThat(client.get("k/1").join()).contains("v1");
    }

    @Test
    void two_entries_for_one_key_are_applied_in_the_order_of_the_file() throws IOException {
        client.importKeys().from(stream(line("a", "1") + line("a", "2")));
        client.importKeys().overwriting().from(stream(line("b", "1") + line("b", "2")));

        assertThat(client.get("a").join()).contains("1");
        assertThat(client.get("b").join()).contains("2");
    }

    @Test
    void the_largest_value_is_taken_and_compared_although_a_response_cannot_hold_two() throws IOException {
        String largest = "x".repeat((1 << 20) - 51);
        String file = line("a", largest) + line("b", largest) + line("c", largest + "x");

        assertThat(client.importKeys().from(stream(file)))
                .isEqualTo(new KeyImport.Result(2, 0, 0, List.of(new Omission(Reason.TOO_LARGE, 1, List.of("c")))));
        assertThat(client.importKeys()
                        .from(stream(line("a", "") + line("b", "")))
                        .omissions())
                .containsExactly(new Omission(Reason.CONFLICT, 2, List.of("a", "b")));
    }

    @Test
    void only_a_real_import_of_something_new_raises_the_version_of_an_older_store() throws Exception {
        try (LocalNodes<RaftNode> nodes = new LocalNodes<>()) {
            nodes.reserve("A");
            NodeConfig config = NodeConfig.builder("shop", "A", nodes.addresses())
                    .data(directory.resolve("A"))
                    .build();
            try (RaftNode withoutVersions = RaftNode.start(config, new KeyValueMachine())) {
                withoutVersions.ready().join();
            }
            RaftNode older = nodes.put("A", RaftNode.start(config));
            URI node = nodes.addresses().get("A");
            String spaced = line("a b", "1") + line("ü ".repeat(5_000), "1");
            String text = "{\"key\":\"text\",\"base64\":\"MQ==\",\"ttlMillis\":60000}";
            assertThat(run(node, text, "import", "--file", "-").exitCode()).isZero();

            assertThat(run(node, spaced, "import", "--file", "-", "--dry-run").exitCode())
                    .isZero();
            assertThat(older.versionStatus().orElseThrow().inForce()).isEqualTo(3);
            assertThat(run(node, spaced, "import", "--file", "-").exitCode()).isZero();
            assertThat(older.versionStatus().orElseThrow().inForce()).isEqualTo(4);
            assertThat(run(node, spaced, "import", "--file", "-", "--dry-run").toString())
                    .contains("2 unchanged");
        }
    }

    @Test
    void a_token_moves_the_keys_of_its_prefixes_in_one_group() throws Exception {
        Path tokens = Files.writeString(
                directory.resolve("tokens"),
                "ops admin sha256:"
                        + ByteString.encodeUtf8("admin-token").sha256().hex() + "\n"
                        + "ci write orders=a/ write orders=b/ sha256:"
                        + ByteString.encodeUtf8("ci-token").sha256().hex() + "\n");
        String ops = "--token-file=" + Files.writeString(directory.resolve("ops"), "admin-token");
        String ci = "--token-file=" + Files.writeString(directory.resolve("ci"), "ci-token");
        String file = line("a/1", "1") + line("b/ 2", "2");
        try (LocalNodes<RaftGroups> nodes = new LocalNodes<>()) {
            nodes.reserve("A");
            URI node = nodes.addresses().get("A");
            NodeConfig config = NodeConfig.builder("shop", "A", nodes.addresses())
                    .data(directory.resolve("A"))
                    .tokens(tokens)
                    .build();
            try (RaftGroups withoutVersions = RaftGroups.start(config)) {
                withoutVersions.group("orders", new KeyValueMachine()).ready().join();
            }
            nodes.put("A", RaftGroups.start(config)).store("orders").ready().join();

            assertThat(run(node, file, "import", "-f", "-", "--group=orders", ci)
                            .toString())
                    .contains("2 keys created");
            assertThat(run(node, file, "import", "-f", "-", "--dry-run", "--group=orders", ci)
                            .toString())
                    .contains("2 unchanged");
            assertThat(run(node, "", "export", "--prefix=b/", "--group=orders", ci)
                            .toString())
                    .contains(line("b/ 2", "2"));

            assertThat(List.of(
                            run(node, line("c", "3"), "import", "-f", "-", "--group=orders", ci),
                            run(node, "", "export", "--prefix=c", "--group=orders", ci),
                            run(node, "", "export", "--prefix=a/", "--group=orders"),
                            run(node, "", "export", "--prefix=a/", ops)))
                    .allMatch(output -> output.exitCode() == ExitCode.REFUSED
                            && output.out().isEmpty());
            String mixed = lines(600).replace("k/", "a/new") + line("c", "3");
            assertThat(run(node, mixed, "import", "-f", "-", "--group=orders", ci)
                            .err())
                    .contains("may not write the key 'c'; nothing was done");
            assertThat(run(node, "", "scan", "a/new", "--group=orders", ci)).isEqualTo(new Output(0, "", ""));
        }
    }

    @Test
    void a_dry_run_with_a_read_only_token_prints_its_counts_and_one_note() throws Exception {
        Path tokens = Files.writeString(
                directory.resolve("tokens"),
                "ci read sha256:" + ByteString.encodeUtf8("ci-token").sha256().hex() + "\n");
        String ci = "--token-file=" + Files.writeString(directory.resolve("ci"), "ci-token");
        try (LocalNodes<RaftGroups> nodes = new LocalNodes<>()) {
            nodes.reserve("A");
            URI node = nodes.addresses().get("A");
            NodeConfig config = NodeConfig.builder("shop", "A", nodes.addresses())
                    .data(directory.resolve("A"))
                    .tokens(tokens)
                    .build();
            nodes.put("A", RaftGroups.start(config)).store("orders").ready().join();

            Output dryRun = run(node, lines(2), "import", "-f", "-", "--dry-run", "--group=orders", ci);

            assertThat(dryRun.exitCode()).as(dryRun.err()).isZero();
            assertThat(dryRun.out()).contains("2 keys created");
            assertThat(dryRun.err()).containsOnlyOnce("the token may not write");
        }
    }

    @Test
    void json_tells_a_script_what_was_left_out() {
        String file =
                "[{\"key\":\"a\",\"flags\":7,\"value\":\"MQ==\"}]{\"kvs\":[{\"key\":\"/w==\",\"value\":\"MQ==\"}]}";

        assertThat(run(file, "import", "--file", "-", "-o", "json"))
                .isEqualTo(new Output(ExitCode.NEGATIVE_RESULT, """
                        {"dryRun":false,"created":1,"replaced":0,"unchanged":0,"leftOut":1,"omissions":[\
                        {"reason":"binary-key","keys":1,"examples":["/w=="]},\
                        {"reason":"flags","keys":1,"examples":["a"]}]}
                        """, ""));
    }

    @Test
    void an_export_is_ascii_wherever_a_write_cuts_its_characters() throws IOException {
        String text = "ü€😀".repeat(9_000);
        client.set("ü", text).join();

        String export = run("", "export", "--prefix", "ü").out();
        ByteArrayOutputStream cut = new ByteArrayOutputStream();
        try (AsciiJsonOutput ascii = new AsciiJsonOutput(cut)) {
            for (byte single : text.getBytes(UTF_8)) {
                ascii.write(single);
            }
        }

        assertThat(export).matches("\\p{ASCII}*").contains(line("\\u00fc", cut.toString(UTF_8)));
        assertThat(client.importKeys().from(stream(export)).unchanged()).isOne();
    }

    @Test
    void a_file_of_etcd_without_values_empties_no_value() {
        String file = "{\"kvs\":[{\"key\":\"YQ==\"}]}";
        assertThat(run(file, "import", "-f", "-", "--overwrite").toString()).contains("1 key created", "--keys-only");
        client.set("a", "1").join();

        Output output = run(file, "import", "-f", "-", "--overwrite");

        assertThat(output.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(output.err()).contains("would empty 1 value");
        assertThat(client.get("a").join()).contains("1");
    }

    @Test
    void a_dry_run_names_the_format_the_first_key_and_namespaces_that_merge() {
        String file = "[{\"key\":\"a\",\"value\":\"MQ==\"},{\"key\":\"b\",\"namespace\":\"shop\"}]";

        Output output = run(file, "import", "-f", "-", "--dry-run");

        assertThat(output.out()).hasLineCount(1);
        assertThat(output.err()).contains("format of Consul", "'a', with 1 byte", "default/shop");
    }

    @Test
    void scan_prints_all_keys() {
        Transaction many = client.transaction();
        IntStream.range(0, 250).forEach(i -> many.set("k" + i, "1"));
        many.submit().join();

        assertThat(run("", "scan").out().lines()).hasSize(250);
    }

    @Test
    void a_file_is_stored_with_its_last_newline() throws IOException {
        Path file = Files.writeString(directory.resolve("value"), "one \n\n");

        run("", "set", "k", "--file", file.toString());

        assertThat(client.get("k").join()).contains("one \n\n");
    }

    @Test
    void a_value_that_no_variable_holds_ends_the_watch_before_its_command() {
        client.set("k", "x".repeat(200_000)).join();
        Path mark = directory.resolve("ran");

        Output output = run("", "scan", "--watch", "--exec", "echo >'" + mark + "'");

        assertThat(output.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(output.err()).contains("RAFT_VALUE holds at most");
        assertThat(mark).doesNotExist();
    }

    @Test
    void a_restore_without_input_says_so() {
        assertThat(run("", "restore", "-").err()).contains("standard input is empty");
    }
}
