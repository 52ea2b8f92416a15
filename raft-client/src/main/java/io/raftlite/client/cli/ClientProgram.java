package io.raftlite.client.cli;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.admin.BadPathException;
import io.raftlite.common.Invisible;
import io.raftlite.common.Passwords;
import io.raftlite.common.Platform;
import io.raftlite.common.TemporaryFile;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import picocli.CommandLine;

/** The program {@code raft-client}: the command line of a cluster. */
public final class ClientProgram {
    private static final String HELP_HINT = "see raft-client --help";

    private ClientProgram() {}

    /**
     * Runs the program and exits with its code: 0 done, 1 negative result, 2 usage, 3 cluster unavailable, 4 outcome
     * unknown, 5 refused, 6 invalid command, 70 a bug.
     */
    public static void main(String[] arguments) {
        // Other programs read the output, so it does not depend on the locale.
        Locale.setDefault(Locale.ROOT);
        Runtime.getRuntime().addShutdownHook(new Thread(TemporaryFile::deleteAll));
        StandardOutput output = new StandardOutput(new FileOutputStream(FileDescriptor.out), Path.of("/dev/stdout"));
        boolean isInteractive = isInteractive();
        // Values are printed as they are stored, whatever the locale. But a console of Windows shows only its code
        // page.
        Charset charset = Platform.IS_WINDOWS && isInteractive
                ? Objects.requireNonNull(System.console()).charset()
                : StandardCharsets.UTF_8;
        Terminal terminal = new Terminal(
                List.of(arguments),
                System.in,
                new FileOutputStream(FileDescriptor.out),
                new PrintWriter(output, false, charset),
                new PrintWriter(new FileOutputStream(FileDescriptor.err), true, charset),
                System.getenv(),
                isInteractive,
                output.isDevice(isInteractive),
                () -> StandardOutput.isDevice(Path.of("/dev/stderr")));
        System.exit(checkOutput(run(terminal), terminal, output));
    }

    /**
     * Returns the final exit code of a run. If its output was lost, the error says so, because the command may have been
     * done and must not be repeated.
     */
    static int checkOutput(int exitCode, Terminal terminal, StandardOutput output) {
        terminal.out().flush();
        if (output.failure().isEmpty()) {
            return exitCode;
        }
        String reason = String.valueOf(output.failure().get().getMessage());
        printError(
                terminal.err(), "the result is lost or incomplete, standard output cannot be written: " + reason, "");
        terminal.err().flush();
        return exitCode == ExitCode.DONE ? ExitCode.OUTCOME_UNKNOWN : exitCode;
    }

    /** Returns whether input and output are a terminal. */
    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console without a terminal.
    private static boolean isInteractive() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    static int run(Terminal terminal) {
        FastPath fastPath = new FastPath();
        return fastPath.tryExecute(terminal) ? ExitCode.DONE : run(terminal, fastPath, client -> {});
    }

    /**
     * Runs a command that the fast path has not done.
     *
     * @param adjust lets a test change the settings of each client, after the options
     */
    static int run(Terminal terminal, FastPath fastPath, Consumer<RaftClient.Builder> adjust) {
        CommandLine line = RaftClientCommand.commandLine(terminal, fastPath, adjust)
                .setOut(terminal.out())
                .setErr(terminal.err())
                .setCaseInsensitiveEnumValuesAllowed(true)
                // Words that begin with @ are not files, and -hello is not -h with a value.
                .setExpandAtFiles(false)
                .setPosixClusteredShortOptionsAllowed(false)
                // A group may be named like a subcommand.
                .setAllowSubcommandsAsOptionParameters(true)
                .setParameterExceptionHandler((wrong, arguments) -> reportUsageError(wrong, terminal.err()))
                .setExecutionExceptionHandler((failure, ran, parsed) -> failed(
                        AllGroups.withGroupHint(failure, (RaftClientCommand)
                                ran.getCommandSpec().root().userObject()),
                        terminal));
        try {
            return line.execute(Arguments.sort(line, terminal.arguments()));
        } catch (UsageException wrong) {
            return failed(wrong, terminal);
        } finally {
            line.<RaftClientCommand>getCommand().close();
            terminal.out().flush();
            terminal.err().flush();
        }
    }

    private static int reportUsageError(CommandLine.ParameterException wrong, PrintWriter err) {
        String name = wrong.getCommandLine().getCommandSpec().qualifiedName();
        String error = String.valueOf(wrong.getMessage());
        String hint = "see " + name + " --help";
        if (wrong instanceof CommandLine.UnmatchedArgumentException unmatched) {
            String words = "'" + String.join(" ", unmatched.getUnmatched()) + "'";
            if (unmatched.isUnknownOption()) {
                List<String> near = unmatched.getSuggestions();
                error = name + " has no option " + words;
                hint = (near.isEmpty() ? "" : "did you mean " + String.join(" or ", near) + "? ")
                        + "put words that begin with a dash after --; " + hint;
            } else {
                error = words + " is more than " + name + " takes; nothing was done";
            }
        }
        printError(err, error, hint);
        return ExitCode.USAGE;
    }

    private static int failed(Exception failure, Terminal terminal) {
        int exitCode = report(failure, terminal.err());
        if (exitCode == ExitCode.BUG && terminal.arguments().contains("--debug")) {
            failure.printStackTrace(terminal.err());
        }
        return exitCode;
    }

    /** Prints a failure, and returns its exit code. */
    static int report(Exception failure, PrintWriter err) {
        if (failure instanceof UsageException usage) {
            printError(err, String.valueOf(usage.getMessage()), usage.hint());
            return ExitCode.USAGE;
        }
        if (failure instanceof RaftClientException error) {
            printError(err, String.valueOf(error.getMessage()), error.hintForShell());
            return ExitCode.of(error);
        }
        if (failure instanceof BadPathException bad) {
            printError(err, String.valueOf(bad.getMessage()), bad.hint());
            return ExitCode.USAGE;
        }
        if (failure instanceof IOException unreadable) {
            String reason = unreadable instanceof AccessDeniedException ? "access denied: " : "";
            printError(err, "a file cannot be read or written: " + reason + unreadable.getMessage(), HELP_HINT);
            return ExitCode.USAGE;
        }
        printError(err, "this is a bug: " + failure, "run it again with --debug, and report what it prints");
        return ExitCode.BUG;
    }

    static void printError(PrintWriter err, String error, String hint) {
        err.println("error: " + Invisible.inLine(Passwords.hide(error)));
        if (!hint.isEmpty()) {
            err.println("hint: " + Invisible.inLine(hint));
        }
    }
}
