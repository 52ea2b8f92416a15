package io.raftlite.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/** Opens the client's command line to the tests of other packages. */
public final class ClientInternals {
    private ClientInternals() {}

    /** Runs the program without input and without a terminal, as with {@code 2>&1}, and returns its exit code. */
    public static int run(List<String> arguments, Map<String, String> environment, OutputStream output) {
        PrintWriter out = new PrintWriter(output, false, UTF_8);
        PrintWriter err = new PrintWriter(output, true, UTF_8);
        int exitCode = ClientProgram.run(new Terminal(
                arguments, InputStream.nullInputStream(), output, out, err, environment, false, false, () -> false));
        out.flush();
        return exitCode;
    }
}
