package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs programs for Windows, with the JDK that {@code -Draft.windows.jdk} names. */
final class Wine implements AutoCloseable {
    private static final String SETTING = "raft.windows.jdk";

    /** The JVM warns on standard output that Wine has no processor groups, and the tests compare that output. */
    private static final String NO_WARNINGS = "-XX:-PrintWarnings";

    private final Path jdk;

    /** Wine's first process starts its services, which keep that process's output open, so no test may use it. */
    private final Process first;

    private Wine(Path jdk, Process first) {
        this.jdk = jdk;
        this.first = first;
    }

    /** Starts Wine, or skips the test. */
    static Wine start() throws IOException {
        Path jdk = Path.of(System.getProperty(SETTING, "")).toAbsolutePath();
        assumeTrue(
                Files.exists(jdk.resolve("bin/java.exe")),
                "needs Wine and a JDK for Windows: name the directory that has bin/java.exe with -D" + SETTING
                        + "=DIR");
        Process first;
        try {
            first = new ProcessBuilder("wine", "cmd")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException missing) {
            return abort("needs the command wine on the path; on Debian: apt install wine wine64");
        }
        assertThat(first.getInputStream().read()).as("the output of: wine cmd").isPositive();
        return new Wine(jdk, first);
    }

    /** Returns the name that programs under Wine have for a file. */
    static String path(Path file) {
        return "Z:" + file.toAbsolutePath().toString().replace('/', '\\');
    }

    /** Returns the command that runs a program with this JDK as {@code JAVA_HOME}. */
    List<String> command(List<String> words) {
        List<String> command = new ArrayList<>(
                List.of("env", "WINEDEBUG=-all", "JAVA_HOME=" + path(jdk), "JAVA_OPTS=" + NO_WARNINGS, "wine"));
        command.addAll(words);
        return command;
    }

    String javaExe() {
        return path(jdk.resolve("bin/java.exe"));
    }

    /** Returns a Java command whose first word is replaced by this JDK's launcher. */
    List<String> java(List<String> words) {
        List<String> command = new ArrayList<>(List.of(javaExe(), Jars.C1_ONLY, NO_WARNINGS));
        for (int i = 1; i < words.size(); i++) {
            command.add(words.get(i - 1).equals("-cp") ? words.get(i).replace(':', ';') : words.get(i));
        }
        return command(command);
    }

    @Override
    public void close() {
        first.destroyForcibly().onExit().join();
    }
}
