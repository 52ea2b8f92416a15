package io.raftlite.client.cli;

import io.raftlite.client.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the command line in this JVM, and captures its output. */
final class CliRunner {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Map<String, String> environment = new HashMap<>();
    private byte[] input = new byte[0];

    /** Creates a runner whose commands go to {@code endpoint} by default. */
    CliRunner(URI endpoint) {
        environment.put("RAFT_ENDPOINTS", endpoint.toString());
    }

    /** Sets the standard input of the next commands. */
    CliRunner with(byte[] standardInput) {
        input = standardInput;
        return this;
    }

    CliRunner with(String standardInput) {
        return with(standardInput.getBytes(StandardCharsets.UTF_8));
    }

    /** Sets an environment variable of the next commands. */
    CliRunner withVariable(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /** Runs a command; returns the exit code. */
    int run(String... arguments) {
        return run(new Terminal(
                List.of(arguments),
                new ByteArrayInputStream(input),
                bytes,
                new PrintWriter(out),
                new PrintWriter(err),
                environment,
                false,
                false,
                () -> false));
    }

    /** Runs a command like {@link ClientProgram#run(Terminal)}, with long timeouts unless it has {@code --timeout}. */
    static int run(Terminal terminal) {
        FastPath fastPath = fastPath();
        boolean hasTimeout = terminal.arguments().stream().anyMatch(word -> word.startsWith("--timeout"));
        return fastPath.tryExecute(terminal)
                ? ExitCode.DONE
                : ClientProgram.run(terminal, fastPath, hasTimeout ? FakeNode::patient : FakeNode::withLongTimeouts);
    }

    static FastPath fastPath() {
        int millis = (int) FakeNode.LONG.toMillis();
        return new FastPath(millis, millis);
    }

    String out() {
        return out.toString();
    }

    String err() {
        return err.toString();
    }

    /** Returns the binary output. */
    byte[] bytes() {
        return bytes.toByteArray();
    }
}
