package io.raftlite.node;

import io.raftlite.node.cli.NodeProgram;

/** The program {@code raft-node}: runs one node or a demo cluster of three, and has tools for data directories. */
public final class Main {
    private Main() {}

    /** Runs the program; ends the process with 0, 1 (could not start, or halted), 2 (usage) or 70 (a bug). */
    public static void main(String[] arguments) {
        try {
            NodeProgram.main(arguments);
        } catch (NoClassDefFoundError missing) {
            throw new LinkageError("a class of the command line is missing; use the runnable jar", missing);
        }
    }
}
