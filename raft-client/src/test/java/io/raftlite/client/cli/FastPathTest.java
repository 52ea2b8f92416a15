package io.raftlite.client.cli;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
        return new Terminal(
                List.of(arguments),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new PrintWriter(out),
                new PrintWriter(err),
                environment,
                false,
                false,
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
        // Java itself sends a request again whose connection breaks.
        node.on("/submit", broken(), broken(), ok("OK", 7, 2));

        assertThat(run("set", "x", "1")).isZero();

        assertThat(out).hasToString("OK\n");
        assertThat(node.keys()).hasSize(3).containsOnly(node.keys().get(0));
    }

    @Test
    void later_refusal_says_nothing_about_a_write_without_a_response() {
        node.on("/submit", broken(), broken(), problem(413, "too-large", "not-applied", false));

        assertThat(run("set", "x", "1")).isEqualTo(ExitCode.OUTCOME_UNKNOWN);

        assertThat(err.toString()).contains("not known whether the command took effect", "it is too-large");
    }

    @Test
    void refusal_is_reported_unchanged() {
        node.on("/submit", problem(413, "too-large", "not-applied", false));

        assertThat(run("set", "x", "1")).isEqualTo(ExitCode.REFUSED);
    }
}
