package io.raftlite.node.cli;

import java.io.PrintWriter;
import java.io.Writer;

/** Opens the node's command line to the tests of other packages. */
public final class NodeProgramInternals {
    private NodeProgramInternals() {}

    /** Runs a command that ends by itself, as with {@code 2>&1}, and returns its exit code. */
    public static int run(Writer output, String... arguments) {
        PrintWriter both = new PrintWriter(output, true);
        return NodeProgram.run(both, both, arguments);
    }
}
