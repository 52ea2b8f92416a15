package io.raftlite.sim;

import io.raftlite.tls.TextFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;

/**
 * Checks a history file from the command line: {@code java -cp raft-tests.jar:raft-node.jar io.raftlite.sim.CheckHistory FILE}.
 *
 * <p>The exit code is 0 if the history is linearizable, 1 if it is not, 2 if the file cannot be read or is not a
 * history, and 3 if too many operations were open at once for a decision. A violation is explained on standard output;
 * errors go to standard error.
 *
 * @hidden
 */
public final class CheckHistory {
    static final int LINEARIZABLE = 0;
    static final int VIOLATED = 1;
    static final int BAD_INPUT = 2;
    static final int UNDECIDED = 3;

    private CheckHistory() {}

    /** Checks the history file that the argument names, and exits. */
    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        if (arguments.size() != 1) {
            err.println("usage: java -cp raft-tests.jar:raft-node.jar io.raftlite.sim.CheckHistory FILE");
            return BAD_INPUT;
        }
        String file = arguments.get(0);
        try (InputStream in = new FileInputStream(file)) {
            return verify(
                    HistoryFile.read(new StringReader(String.join("\n", TextFiles.lines(in.readAllBytes())))), out);
        } catch (IOException wrong) {
            err.println(file + ": " + wrong.getMessage());
            return BAD_INPUT;
        } catch (SimulationException tooComplex) {
            err.println(file + ": " + tooComplex.getMessage());
            return UNDECIDED;
        }
    }

    private static int verify(History history, PrintStream out) {
        Optional<Violation> violation = new LinearizabilityChecker().check(history);
        if (violation.isPresent()) {
            out.println(violation.get().explanation());
            return VIOLATED;
        }
        out.println("linearizable: " + history.operations().size() + " operations of "
                + history.operations().stream()
                        .map(Operation::client)
                        .distinct()
                        .count() + " clients on "
                + history.operations().stream().map(Operation::key).distinct().count() + " keys");
        return LINEARIZABLE;
    }
}
