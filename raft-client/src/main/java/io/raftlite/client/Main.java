package io.raftlite.client;

import io.raftlite.client.cli.ClientProgram;

/** The program {@code raft-client}: the command line of a cluster. */
public final class Main {
    private Main() {}

    /**
     * Runs the program and exits with its code: 0 done, 1 rejected by the state machine, 2 usage, 3 cluster unavailable, 4
     * outcome unknown, 5 refused, 6 invalid command, 70 a bug.
     */
    public static void main(String[] arguments) {
        try {
            ClientProgram.main(arguments);
        } catch (NoClassDefFoundError missing) {
            throw new LinkageError("a class of the command line is missing; use the runnable jar", missing);
        }
    }
}
