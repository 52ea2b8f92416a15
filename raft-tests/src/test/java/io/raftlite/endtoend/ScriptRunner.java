package io.raftlite.endtoend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the scripts of {@code raft-node/bin} in a directory, with substitutes for some of the programs that they call. */
final class ScriptRunner {
    /** The exit code of a command, and all that it printed. */
    record Result(int exitCode, String output) {}

    private final Path directory;
    private final Path substitutes;
    private final Map<String, String> environment = new HashMap<>();

    ScriptRunner(Path directory) throws IOException {
        this.directory = directory;
        this.substitutes = Files.createDirectories(directory.resolve("substitutes"));
        List<String> path = List.of(
                substitutes.toString(),
                Jars.root().resolve("raft-node/bin").toString(),
                Jars.root().resolve("raft-client/bin").toString(),
                System.getenv("PATH"));
        set("PATH", String.join(":", path));
        set("JAVA_HOME", System.getProperty("java.home"));
    }

    void set(String variable, String value) {
        environment.put(variable, value);
    }

    /** Lets a shell script take the place of a program. */
    void substitute(String program, String script) throws IOException {
        Path file = Files.writeString(substitutes.resolve(program), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    RunningProcess start(String command) {
        return RunningProcess.start(directory, List.of("sh", "-c", command), environment);
    }

    Result run(String command) throws InterruptedException {
        try (RunningProcess process = start(command)) {
            return new Result(process.awaitExit(RunningProcess.LIMIT), process.text());
        }
    }

    /** Returns the output of a command that must succeed. */
    String succeed(String command) throws InterruptedException {
        Result result = run(command);
        if (result.exitCode() != 0) {
            throw new AssertionError(command + ": " + result);
        }
        return result.output();
    }
}
