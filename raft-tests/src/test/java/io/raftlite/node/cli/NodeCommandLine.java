package io.raftlite.node.cli;

import java.util.List;
import picocli.CommandLine;

/** Gives the tests of other packages the command line of {@code raft-node}. */
public final class NodeCommandLine {
    private NodeCommandLine() {}

    public static CommandLine withHelp() {
        return NodeProgram.commandLine(List.of("--help"));
    }
}
