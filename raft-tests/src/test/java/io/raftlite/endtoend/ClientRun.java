package io.raftlite.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlite.client.cli.ClientInternals;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command of {@code raft-client} that has run to its end. It runs in the test's JVM unless it {@linkplain #needsProcess
 * needs a process}, because the start of a JVM takes much more CPU time than the command.
 *
 * <p>A test whose subject is the process, such as its signals, pipes, locale or heap, starts {@link Jars#clientCommand} itself.
 *
 * @param lines standard output and standard error
 */
record ClientRun(int exitCode, List<String> lines) {
    /** These start programs, add shutdown hooks, run until a signal, or use the standard output or the resources of the process. */
    private static final Set<String> OF_A_PROCESS =
            Set.of("lock", "elect", "bench", "export", "context", "-w", "--watch", "-f", "--follow");

    /** These take files, whose names may be relative to the working directory. */
    private static final Set<String> WITH_FILES =
            Set.of("backup", "restore", "import", "--file", "--txn", "--bundle", "--restore");

    /** The files of the connection are in no regular output, so they can be given by their absolute paths. */
    private static final Map<String, String> VARIABLES_OF_FILE_OPTIONS = Map.of(
            "--tls-ca", "RAFT_TLS_CA",
            "--tls-cert", "RAFT_TLS_CERT",
            "--tls-key", "RAFT_TLS_KEY",
            "--tls-key-password-file", "RAFT_TLS_KEY_PASSWORD_FILE",
            "--token-file", "RAFT_TOKEN_FILE");

    /** These leave work to the nodes. {@code recover} is not among them, because it takes effect at the next start. */
    private static final Pattern ADMINISTRATIVE =
            Pattern.compile(" ((members|groups) (?!list )[a-z]+|transfer|drain|restore) ");

    /** The limit for a command that hangs; the longest ones move dozens of groups. */
    private static final Duration LIMIT = Duration.ofMinutes(5);

    String text() {
        return String.join("\n", lines);
    }

    /**
     * Runs a command without input, as if in this working directory and with these additional variables. If an administrative command
     * succeeds, this waits until the members have settled, so that the test's next step does not race with their background work.
     */
    static ClientRun of(Path directory, List<String> arguments, Map<String, String> environment)
            throws InterruptedException {
        return withoutSettling(directory, arguments, environment).settle(directory, arguments, environment);
    }

    /** Like {@link #of}, for a cluster that cannot settle, or a test of what happens before it has. */
    static ClientRun withoutSettling(Path directory, List<String> arguments, Map<String, String> environment)
            throws InterruptedException {
        if (needsProcess(arguments)) {
            return inProcess(Jars.clientJar(), directory, arguments, environment);
        }
        return inThisJvm(resolveFiles(directory, arguments), variables(directory, environment));
    }

    /** Like {@link #of}, for the jar of any release. */
    static ClientRun ofRelease(Path jar, Path directory, List<String> arguments) throws InterruptedException {
        return jar.equals(Jars.clientJar())
                ? of(directory, arguments, Map.of())
                : inProcess(jar, directory, arguments, Map.of()).settle(directory, arguments, Map.of());
    }

    private ClientRun settle(Path directory, List<String> arguments, Map<String, String> environment) {
        if (exitCode == 0 && isAdministrative(arguments)) {
            Map<String, String> variables = variables(directory, withOptions(environment, arguments));
            SettledCheck.awaitMembers(
                    ClusterProbe.of(variables),
                    List.of(variables.get("RAFT_ENDPOINTS").split(",", -1)),
                    () -> "if that is right after " + arguments + ", use withoutSettling. It printed:\n" + text());
        }
        return this;
    }

    static boolean isAdministrative(List<String> arguments) {
        return ADMINISTRATIVE.matcher(" " + String.join(" ", arguments) + " ").find();
    }

    /** Returns the variables, overridden by the options that have the same meaning. */
    private static Map<String, String> withOptions(Map<String, String> environment, List<String> arguments) {
        Map<String, String> variables = new HashMap<>(environment);
        List<String> words = arguments.stream()
                .flatMap(word -> Stream.of(word.split("=", 2)))
                .toList();
        for (int i = 1; i < words.size(); i++) {
            String option = words.get(i - 1);
            if (option.equals("-e") || option.equals("--endpoints")) {
                variables.put("RAFT_ENDPOINTS", words.get(i));
            } else if (VARIABLES_OF_FILE_OPTIONS.containsKey(option)) {
                variables.put(VARIABLES_OF_FILE_OPTIONS.get(option), words.get(i));
            }
        }
        return variables;
    }

    static boolean needsProcess(List<String> arguments) {
        List<String> names =
                arguments.stream().map(word -> word.split("=", 2)[0]).toList();
        boolean hasAbsolutePath = arguments.stream().anyMatch(word -> word.startsWith("/"));
        // The program sets the root locale for its JVM, which a test must not do.
        boolean hasOtherFormats = !Set.of("", "en")
                .contains(Locale.getDefault(Locale.Category.FORMAT).getLanguage());
        return hasOtherFormats
                || !Collections.disjoint(names, OF_A_PROCESS)
                || (!Collections.disjoint(names, WITH_FILES) && !hasAbsolutePath);
    }

    private static ClientRun inProcess(
            Path jar, Path directory, List<String> arguments, Map<String, String> environment)
            throws InterruptedException {
        List<String> command = Jars.clientCommand(jar);
        command.addAll(arguments);
        try (RunningProcess process = RunningProcess.start(directory, command, environment)) {
            return new ClientRun(process.awaitExit(LIMIT), process.lines());
        }
    }

    private static List<String> resolveFiles(Path directory, List<String> arguments) {
        List<String> resolved = new ArrayList<>();
        String previous = "";
        for (String word : arguments) {
            String[] parts = word.split("=", 2);
            if (VARIABLES_OF_FILE_OPTIONS.containsKey(previous)) {
                resolved.add(directory.resolve(word).toString());
            } else if (parts.length == 2 && VARIABLES_OF_FILE_OPTIONS.containsKey(parts[0])) {
                resolved.add(parts[0] + "=" + directory.resolve(parts[1]));
            } else {
                resolved.add(word);
            }
            previous = word;
        }
        return resolved;
    }

    private static Map<String, String> variables(Path directory, Map<String, String> environment) {
        Map<String, String> variables = new HashMap<>(System.getenv());
        RunningProcess.isolate(variables);
        environment.forEach((name, value) -> variables.put(
                name,
                VARIABLES_OF_FILE_OPTIONS.containsValue(name) && !value.isEmpty()
                        ? directory.resolve(value).toString()
                        : value));
        return variables;
    }

    private static ClientRun inThisJvm(List<String> arguments, Map<String, String> environment)
            throws InterruptedException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        FutureTask<Integer> command = new FutureTask<>(() -> ClientInternals.run(arguments, environment, output));
        Thread thread = new Thread(command, "command line");
        thread.setDaemon(true);
        thread.start();
        try {
            int exitCode = command.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            return new ClientRun(exitCode, output.toString(UTF_8).lines().toList());
        } catch (ExecutionException | TimeoutException noExitCode) {
            throw new AssertionError(arguments + " has no exit code:\n" + output.toString(UTF_8), noExitCode);
        } finally {
            command.cancel(true);
        }
    }
}
