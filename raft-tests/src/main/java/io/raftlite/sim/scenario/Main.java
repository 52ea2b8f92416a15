package io.raftlite.sim.scenario;

import io.raftlite.tls.TextFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.stream.Collectors;

/**
 * Runs scenarios from the command line, and prints each file with its actual transcript.
 *
 * <p>The exit code is 0 if all transcripts are as expected, 1 if one differs from its file, and 2 if a file cannot be
 * read or a command cannot be executed; then an error names its line and column.
 *
 * @hidden
 */
public final class Main {
    private Main() {}

    /** Runs the files in {@code arguments}, in order, until the first error. */
    public static void main(String[] arguments) {
        System.exit(run(arguments, System.out, System.err));
    }

    static int run(String[] arguments, PrintStream out, PrintStream errors) {
        if (arguments.length == 0) {
            errors.println("usage: java -cp … io.raftlite.sim.scenario.Main FILE.scenario …");
            return 2;
        }
        boolean same = true;
        for (String file : arguments) {
            try {
                String text = read(file);
                String actual = Scenario.of(file, text).run();
                out.print(actual);
                same &= actual.equals(text);
            } catch (IOException unreadable) {
                errors.println(file + " cannot be read: " + unreadable.getMessage());
                return 2;
            } catch (ScenarioException wrong) {
                errors.println(wrong.getMessage());
                return 2;
            }
        }
        return same ? 0 : 1;
    }

    private static String read(String file) throws IOException {
        try (InputStream in = new FileInputStream(file)) {
            return TextFiles.lines(in.readAllBytes()).stream()
                    .map(line -> line + "\n")
                    .collect(Collectors.joining());
        }
    }
}
