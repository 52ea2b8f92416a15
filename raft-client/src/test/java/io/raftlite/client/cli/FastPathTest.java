package io.raftlite.client.cli;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FastPathTest {
    private final FakeNode node = new FakeNode().on("/submit", ok("\\\"a\\\"", 7, 2));
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final FastPath attempt = CliRunner.fastPath();

    @AfterEach
    void close() {
        node.close();
    }

    private Terminal terminal(Map<String, String> environment, String... arguments) {
        return terminal(environment, /* isOutputTerminal= */ false, arguments);
    }

    private Terminal terminal(Map<String, String> environment, boolean isOutputTerminal, String... arguments) {
        return new Terminal(
                List.of(arguments),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new PrintWriter(out),
                new PrintWriter(err),
                environment,
                false,
                isOutputTerminal,
                () -> false);
    }

    private Terminal terminal(String... arguments) {
        return terminal(Map.of("RAFT_ENDPOINTS", node.url().toString()), arguments);
    }

    private int run(String... arguments) {
        return CliRunner.run(terminal(arguments));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get,x",
                "GET x",
                "set,x,1 2",
                "del,x,y",
                "set,x,",
                "SET x=1",
                "SET,x=1",
                "incr,x,2",
                "CAS x \"a\" \\b"
            })
    void command_is_the_one_that_the_command_line_sends(String words) {
        String[] arguments = words.split(",", -1);

        assertThat(attempt.tryExecute(terminal(arguments))).isTrue();
        assertThat(run(arguments)).isZero();

        assertThat(out).hasToString("\"a\"\n\"a\"\n");
        assertThat(node.received("/submit"))
                .hasSize(2)
                .extracting(FakeNode.Received::body)
                .containsOnly(node.received("/submit").get(0).body());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "get",
                "get,a=b",
                "get,x,-w",
                "set,x",
                "set,x,-",
                "set,x,-1",
                "set,a b,c",
                "set,x,1,2",
                "SET",
                "SETS x=1",
                "del,a b",
                "del",
                "status",
                "scan,a,b",
                "scan,a,--keys",
                "get,x,--group",
                "get,x,--group,No/name",
                "get,x,--group,a,--group,b",
                "put x 1",
                "-o,json,get,x",
                "--timeout,1s,get,x",
                "get,x,-e",
                "get,\uFFFD",
                "get,x,-e,https://localhost:1",
                "get,x,-e,http://localhost:1,-e,http://localhost:2",
                "get,x,-e,http://a:b@localhost:1",
                "get,x,-e,http://localhost:1/raft"
            })
    void other_commands_are_left_to_the_command_line(String words) {
        assertThat(attempt.tryExecute(terminal(words.split(",")))).isFalse();

        assertThat(node.received("/submit")).isEmpty();
    }

    @Test
    void strict_command_of_the_store_is_fast_too() {
        assertThat(attempt.tryExecute(terminal("--strict", "set", "a", "1"))).isTrue();
        assertThat(attempt.tryExecute(terminal("--strict", "put", "a", "1"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"'get,x,--group,a', '', a", "'get,x', b, b", "'--group,a,get,x', b, a"})
    void the_option_names_the_group_before_the_variable(String words, String variable, String group) {
        node.on("/groups/" + group + "/submit", ok("1", 7, 2));
        Map<String, String> environment = Map.of("RAFT_ENDPOINTS", node.url().toString(), "RAFT_GROUP", variable);

        assertThat(attempt.tryExecute(terminal(environment, words.split(",")))).isTrue();

        assertThat(out).hasToString("1\n");
    }

    @Test
    void the_group_of_a_context_counts_unless_something_else_names_a_group_or_the_nodes(@TempDir Path home) {
        node.on("/groups/a/submit", ok("of a", 7, 2)).on("/groups/b/submit", ok("of b", 7, 2));
        Map<String, String> saved = Map.of("HOME", home.toString());
        String url = node.url().toString();
        assertThat(CliRunner.run(terminal(saved, "context", "save", "test", "-e", url, "--group", "a")))
                .isZero();
        out.getBuffer().setLength(0);

        assertThat(attempt.tryExecute(terminal(saved, "get", "x"))).isTrue();
        assertThat(attempt.tryExecute(terminal(Map.of("HOME", home.toString(), "RAFT_GROUP", "b"), "get", "x")))
                .isTrue();
        assertThat(attempt.tryExecute(terminal(saved, "get", "x", "-e", url))).isTrue();

        assertThat(out).hasToString("of a\nof b\n\"a\"\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_scan_of_one_page_prints_what_the_command_line_does(boolean isTerminal) {
        node.on("/api/v1/kv", new FakeNode.Response(200, """
            {"items":[{"key":"a b+&/1","value":"x\\ty\\u001b","version":3},{"key":"é","value":"","version":4}],"next":null}"""));
        Map<String, String> environment = Map.of("RAFT_ENDPOINTS", node.url().toString());

        assertThat(attempt.tryExecute(terminal(environment, isTerminal, "scan", "a b+&")))
                .isTrue();
        String fast = out.toString();
        assertThat(CliRunner.run(terminal(environment, isTerminal, "scan", "--prefix", "a b+&")))
                .isZero();

        assertThat(fast).startsWith("\"a b+&/1\"=x").endsWith("\né=\n");
        assertThat(out).hasToString(fast + fast);
        assertThat(node.received("/api/v1/kv").getFirst().pathAndQuery()).endsWith("prefix=a%20b%2B%26");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"items\":[{\"key\":\"a\",\"value\":\"1\"}],\"next\":\"a\"}",
                "{\"items\":[{\"key\":\"a\",\"value\":\"1\"},{\"key\":\"b\",\"value\":\"1\\r2\"}]}",
                "{\"items\":[{\"key\":\"a\",\"value\":\"1\"},{\"key\":\"b\",\"valueBase64\":\"/w==\"}]}",
                "{\"items\":[1]}",
                "{}",
                "<html>"
            })
    void any_other_scan_is_left_to_the_command_line_before_a_line_is_printed(String page) {
        node.on("/api/v1/kv", new FakeNode.Response(200, page));

        assertThat(attempt.tryExecute(terminal("scan"))).isFalse();

        assertThat(node.received("/api/v1/kv")).hasSize(1);
        assertThat(out).hasToString("");
    }

    @Test
    void token_is_left_to_the_command_line() {
        Map<String, String> environment =
                Map.of("RAFT_ENDPOINTS", node.url().toString(), "RAFT_TOKEN_FILE", "/tmp/token");

        assertThat(attempt.tryExecute(terminal(environment, "get", "x"))).isFalse();

        assertThat(node.received("/submit")).isEmpty();
    }

    @Test
    void node_that_does_not_listen_is_passed_over() {
        assertThat(attempt.tryExecute(terminal("get", "x", "-e", FakeNode.dead() + "," + node.url())))
                .isTrue();
    }

    @Test
    void write_without_a_response_is_sent_again_with_its_key() {
        node.on("/submit", broken(), ok("OK", 7, 2));

        assertThat(run("set", "x", "1")).isZero();

        assertThat(out).hasToString("OK\n");
        assertThat(node.keys()).hasSize(2).containsOnly(node.keys().get(0));
    }

    @Test
    void later_refusal_says_nothing_about_a_write_without_a_response() {
        node.on("/submit", broken(), problem(413, "too-large", "not-applied", false));

        assertThat(run("set", "x", "1")).isEqualTo(ExitCode.OUTCOME_UNKNOWN);

        assertThat(err.toString()).contains("not known whether the command took effect", "it is too-large");
    }

    @ParameterizedTest
    @CsvSource({"413, too-large", "401, unauthorized"})
    void refusal_is_reported_unchanged(int status, String code) {
        node.on("/submit", problem(status, code, "not-applied", false));

        assertThat(run("set", "x", "1")).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void refusal_of_the_next_node_says_nothing_about_a_write_whose_node_has_died() throws Exception {
        node.on("/submit", problem(503, "no-leader", "not-applied", true));
        ServerSocket dying = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Thread death = Thread.ofPlatform().start(() -> {
            try (Socket connection = dying.accept();
                    dying) {
                InputStream in = connection.getInputStream();
                for (int next = 0; next != '}' && next >= 0; ) {
                    next = in.read();
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
        String endpoints = "localhost:" + dying.getLocalPort() + "," + node.url();

        assertThat(attempt.tryExecute(terminal("set", "x", "1", "-e", endpoints)))
                .isFalse();

        death.join();
        assertThat(attempt.isOutcomeUnknown()).isTrue();
    }

    @Test
    void a_group_may_have_the_name_of_a_subcommand() {
        node.on("/groups/logs/submit", problem(413, "too-large", "not-applied", false));

        assertThat(run("--group", "logs", "set", "x", "1")).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void a_scan_without_a_prefix_asks_its_group_for_all_keys() {
        node.on("/groups/a/api/v1/kv", new FakeNode.Response(200, "{\"items\":[]}"));

        assertThat(attempt.tryExecute(terminal("scan", "--group", "a"))).isTrue();

        assertThat(node.received("/groups/a/api/v1/kv").getFirst().pathAndQuery())
                .endsWith("&prefix=");
    }
}
