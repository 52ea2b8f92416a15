package io.raftlite.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.config.NodeConfigReader;
import io.raftlite.node.config.Setting;
import io.raftlite.node.config.Settings;
import io.raftlite.node.host.NodeSecurity;
import io.raftlite.ports.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors of the command line. */
class NodeProgramTest {
    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String line) {
        return NodeProgram.run(new PrintWriter(out, true), new PrintWriter(err, true), line.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "--id A --prot 7001,unknown flag --prot; did you mean --port?",
        "--id A --prot=7001,unknown flag --prot; did you mean --port?",
        "--id A --peer http://localhost:1,unknown flag --peer; did you mean --peers?",
        "demo --prot 1,unknown flag --prot; did you mean --port?",
        "demmo,unexpected word 'demmo'; did you mean demo?",
        "demo partitoin A,unexpected word 'partitoin'; did you mean partition?"
    })
    void a_mistyped_word_is_refused_with_the_nearest_one(String line, String sentence) {
        assertThat(run(line)).isEqualTo(2);

        assertThat(err.toString().lines()).containsExactly("raft-node: " + sentence, "See raft-node --help.");
    }

    @Test
    void a_node_with_few_file_descriptors_is_warned_of_its_clients() {
        assertThat(NodeCommand.fileLimitWarning(25))
                .hasValueSatisfying(warning -> assertThat(warning).contains("ulimit -n 1024"));
        assertThat(NodeCommand.fileLimitWarning(409)).isEmpty();
    }

    @Test
    void a_value_may_be_the_name_of_a_subcommand() {
        assertThat(run("--id demo --data data --cluster help --print-config")).isZero();

        assertThat(out.toString()).contains("id=demo", "data=data", "cluster=help");
    }

    @Test
    void help_is_a_command() {
        assertThat(run("help")).isZero();
        assertThat(run("help recover")).isZero();

        assertThat(run("help data dump")).isZero();
        assertThat(run("help nobody")).isEqualTo(2);

        assertThat(out.toString()).contains("--peers", "Usage: raft-node recover ", "Usage: raft-node data dump ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "--help", "-hV", "--help=true", "help"})
    void each_way_to_ask_for_help_lists_the_commands_and_the_flags_in_groups(String line) {
        assertThat(run(line)).isZero();

        assertThat(out.toString())
                .containsSubsequence(
                        "Commands:",
                        "bench-disk",
                        "The node and its cluster:",
                        "--peers URL",
                        "TLS and tokens:",
                        "--tls-ca FILE");
    }

    /** Picocli prints to standard error if it cannot format a description. */
    @Test
    @Tag("jvm")
    void help_writes_nothing_to_the_standard_error_stream() {
        PrintStream before = System.err;
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
        try {
            assertThat(run("demo --help")).isZero();
            assertThat(run("demo drop --help")).isZero();
        } finally {
            System.setErr(before);
        }

        assertThat(written.toString(StandardCharsets.UTF_8)).isEmpty();
        assertThat(out.toString()).contains("0 to 100 %.");
    }

    @Test
    @Tag("long")
    void a_disk_is_measured_without_a_trace_and_a_missing_directory_is_refused() throws IOException {
        assertThat(run("bench-disk " + directory)).isZero();
        assertThat(out.toString())
                .containsPattern("p50 [0-9.]+ ms, p99 [0-9.]+ ms")
                .contains("writes per second");
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).isEmpty();
        }

        assertThat(run("bench-disk " + directory.resolve("none"))).isEqualTo(2);
        assertThat(err.toString()).startsWith("raft-node: there is no directory");
    }

    @Test
    void an_interface_that_this_machine_does_not_have_is_no_port_in_use() {
        assertThat(run("--id A --in-memory --bind 192.0.2.1 --insecure --check"))
                .isEqualTo(1);

        assertThat(err.toString())
                .startsWith("raft-node: cannot listen on 192.0.2.1:5000")
                .contains("correct --bind");
    }

    @Test
    void a_check_writes_in_the_nearest_directory_and_leaves_no_trace() throws IOException {
        Path data = directory.resolve("none/yet");
        assertThat(check(data)).isZero();
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).isEmpty();
        }

        Files.writeString(directory.resolve("none"), "a file");
        assertThat(check(data)).isEqualTo(1);
        assertThat(err.toString()).contains("is not a directory; correct --data");
    }

    @Test
    void a_check_reports_what_a_start_would_refuse() throws Exception {
        int port = FreePorts.next();
        String line = "--id A --port " + port + " --data " + directory.resolve("data");
        RaftNode.start(NodeConfigReader.read(
                        Settings.of(Map.of(
                                Setting.ID, "A",
                                Setting.PORT, String.valueOf(port),
                                Setting.DATA, directory.resolve("data").toString())),
                        new ArrayList<>()))
                .close();
        assertThat(run(line + " --check")).isZero();
        assertThat(run(line + " --cluster other --check")).isEqualTo(1);
        assertThat(err.toString()).contains("it belongs to cluster").contains("correct --peers or --cluster");

        Path log = directory.resolve("data/wal-0000000000000001.log");
        byte[] bytes = Files.readAllBytes(log);
        bytes[0] ^= 1;
        Files.write(log, bytes);
        assertThat(run(line + " --check")).isEqualTo(1);
        assertThat(err.toString()).contains("wal-0000000000000001.log");

        try (ServerSocket taken = new ServerSocket(port)) {
            assertThat(run(line + " --check")).isEqualTo(1);
            assertThat(err.toString())
                    .contains("port " + taken.getLocalPort() + " on")
                    .contains("give this node another --port");
        }
    }

    private int check(Path data) throws IOException {
        return run("--id A --port " + FreePorts.next() + " --data " + data + " --check");
    }

    @Test
    void a_check_covers_the_log_level_too() {
        assertThat(run("--id A --in-memory --log-level loud --check")).isEqualTo(2);

        assertThat(err.toString()).contains("--log-level: 'loud' is not one of");
    }

    @Test
    void a_check_asks_the_node_to_join_as_a_start_does() throws IOException {
        String nobody = "http://localhost:" + FreePorts.next();

        assertThat(run("--id A --in-memory --port " + FreePorts.next() + " --join " + nobody + " --check"))
                .isEqualTo(1);

        assertThat(err.toString()).contains("--join: " + nobody + " does not say which cluster it belongs to");
    }

    @Test
    void a_wrong_line_of_a_file_is_named_whoever_finds_it() throws IOException {
        Path file = directory.resolve("node.conf");
        String source = " comes from line 3 of " + file + ")";
        int port = FreePorts.next();

        Files.writeString(file, "id=A\nport=" + port + "\npriority=high");
        assertThat(run("--config " + file + " --check")).isEqualTo(2);
        assertThat(err.toString()).contains("'high' is not in 0..100 (--priority" + source);

        Files.writeString(file, "id=A\nport=" + port + "\ndata=" + file);
        assertThat(run("--config " + file + " --check")).isEqualTo(1);
        assertThat(err.toString()).contains("is not a directory", "(--data" + source);
    }

    @ParameterizedTest
    @ValueSource(strings = {"65534", "x", ""})
    void a_demo_needs_three_ports_in_a_row(String port) {
        assertThat(run("demo --port=" + port)).isEqualTo(2);

        assertThat(err.toString()).startsWith("raft-node: --port: '" + port + "' is not a port in 1..65533");
    }

    /** Returns the commands for node A in the refusal of an open node, each with START in place of the user's own words. */
    private List<String> printedStarts(String moreFlags) {
        String arguments = "--id A --bind 0.0.0.0 --data " + directory + moreFlags;
        assertThat(run(arguments + " --check")).isEqualTo(2);
        return err.toString()
                .lines()
                .filter(line -> line.contains("--id A"))
                .map(line -> line.strip()
                        .replaceFirst("raft-node --id A --bind 0.0.0.0 --data \\S+", "START")
                        .replaceFirst("--tls-cert .*ca.pem", "TLS"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --tokens=", " --tokens "})
    void a_new_open_node_prints_a_secured_start_and_an_insecure_one(String noTokens) {
        assertThat(printedStarts(noTokens)).containsExactly("START TLS --tokens tokens.txt", "START --insecure");
    }

    @Test
    void an_open_node_with_data_prints_the_variable_and_then_the_transition() throws NodeException {
        RaftNode.start(NodeConfig.builder("raft", "A", Map.of("A", URI.create("http://localhost:5000")))
                        .mounted()
                        .data(directory)
                        .build())
                .close();

        assertThat(printedStarts(""))
                .containsExactly(
                        "RAFT_INSECURE=true START",
                        "RAFT_INSECURE=true START TLS --tls-transition",
                        "RAFT_INSECURE=true START TLS",
                        "START TLS --tokens tokens.txt");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://me:sec,ret@b:1", "B=http://me:sec=ret@b:1", "me:secret@b:1"})
    void no_part_of_the_password_of_a_peer_is_printed(String peers) {
        assertThat(run("--id A --check --peers " + peers)).isEqualTo(2);

        assertThat(err.toString()).contains("no password").doesNotContain("sec", "ret");
    }

    @Test
    void only_addresses_lose_their_passwords_in_the_printed_configuration() {
        assertThat(run("--id A --cluster prod:eu@acme --join me:secret@b:1 --print-config"))
                .isZero();

        assertThat(out.toString()).contains("cluster=prod:eu@acme").doesNotContain("secret");
    }

    @Test
    void certificates_for_other_machines_come_with_the_step_for_their_clients() {
        assertThat(run("certs --out " + directory + " A=192.0.2.1")).isZero();

        assertThat(out.toString()).contains("--tls-clients required", "certs --out " + directory + " client");
    }

    @ParameterizedTest
    @CsvSource({"required,false", "optional,true"})
    void a_node_that_requires_client_certificates_does_not_report_that_it_is_open(String clients, boolean isOpen)
            throws NodeException {
        assertThat(run("certs --out " + directory + " A=localhost")).isZero();
        NodeConfig config = NodeConfig.fromEnvironment(Map.of(
                        "RAFT_ID",
                        "A",
                        "RAFT_BIND",
                        "0.0.0.0",
                        "RAFT_ADVERTISE",
                        "https://localhost:5000",
                        "RAFT_TLS_CERT",
                        directory.resolve("A.pem").toString(),
                        "RAFT_TLS_KEY",
                        directory.resolve("A.key").toString(),
                        "RAFT_TLS_CA",
                        directory.resolve("ca.pem").toString(),
                        "RAFT_TLS_CLIENTS",
                        clients))
                .build();

        try (NodeSecurity security = NodeSecurity.of(config)) {
            assertThat(security.status().open()).isEqualTo(isOpen);
        }
    }
}
