package io.raftlite.endtoend;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** Runs a system command, and waits for its exit. */
final class SystemCommand {
    private SystemCommand() {}

    /** Returns words as a shell needs them: a path may have spaces. */
    static String quoted(List<String> words) {
        return words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /**
     * Runs a program and returns what it printed.
     *
     * @throws IOException with the output and the command, if the program is missing or fails
     */
    static String run(String... command) throws IOException, InterruptedException {
        return run(new ProcessBuilder(command));
    }

    /** Runs Maven as {@link #run} does, with the {@link JvmOptions} of the build. */
    static void maven(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder maven = new ProcessBuilder("mvn", "--batch-mode", "--quiet");
        maven.command().addAll(List.of(arguments));
        maven.environment().putAll(JvmOptions.ofTheBuild());
        maven.environment().merge("MAVEN_OPTS", Jars.C1_ONLY, (given, ours) -> ours + " " + given);
        run(maven);
    }

    private static String run(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", builder.command()) + ": " + output.strip());
        }
        return output;
    }
}
