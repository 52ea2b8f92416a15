package io.raftlite.endtoend;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A process started by a test, with its output; it is stopped by its pid. */
public final class RunningProcess implements AutoCloseable {
    /** A timeout that even a busy machine meets: Java may take half a minute there to start several processes. */
    static final Duration LIMIT = Duration.ofSeconds(90);

    /** A thread dump counts as complete when the program has printed nothing for this long. */
    private static final long PAUSE_MILLIS = 2_000;

    private final Process process;
    private final List<String> lines = new ArrayList<>();
    private final Thread reader;

    private RunningProcess(Process process) {
        this.process = process;
        this.reader = new Thread(this::readLines, "output of " + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    public static RunningProcess start(Path directory, List<String> command) {
        return start(directory, command, Map.of());
    }

    static RunningProcess start(Path directory, List<String> command, Map<String, String> environment) {
        return start(directory, new ProcessBuilder(command).redirectInput(new File("/dev/null")), environment);
    }

    /** Starts a process that reads what the test {@linkplain #type types}. */
    static RunningProcess startWithInput(Path directory, List<String> command) {
        return start(directory, new ProcessBuilder(command), Map.of());
    }

    private static RunningProcess start(Path directory, ProcessBuilder builder, Map<String, String> environment) {
        builder.directory(directory.toFile()).redirectErrorStream(true);
        isolate(builder.environment());
        builder.environment().putAll(environment);
        try {
            return new RunningProcess(builder.start());
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
    }

    /** Removes the variables by which the machine of the build could change what a test sees. */
    static void isolate(Map<String, String> environment) {
        environment.keySet().removeIf(name -> name.startsWith("RAFT_") || JvmOptions.VARIABLES.contains(name));
    }

    private void readLines() {
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                add(line);
            }
        } catch (IOException ended) {
            add("(output ended: " + ended.getMessage() + ")");
        }
    }

    private synchronized void add(String line) {
        lines.add(line);
        notifyAll();
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    public String text() {
        return String.join("\n", lines());
    }

    /** Waits until a line passes the test, or fails with all that was printed. */
    synchronized String awaitLine(String what, Predicate<String> test) throws InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        int seen = 0;
        while (true) {
            for (; seen < lines.size(); seen++) {
                if (test.test(lines.get(seen))) {
                    return lines.get(seen);
                }
            }
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw new AssertionError("no line with " + what + " in:\n" + textWithThreads());
            }
            wait(left);
        }
    }

    /** Returns the output, and a thread dump of a Java program, to diagnose a hang. */
    private synchronized String textWithThreads() throws InterruptedException {
        if (isAlive()) {
            signal("QUIT");
            int before;
            do {
                before = lines.size();
                wait(PAUSE_MILLIS);
            } while (lines.size() > before);
        }
        return text();
    }

    int awaitExit(Duration limit) throws InterruptedException {
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new AssertionError("still running after " + limit + ":\n" + text());
        }
        reader.join(limit.toMillis());
        return process.exitValue();
    }

    /** Returns the exit code of a process that has ended. */
    int exitCode() {
        return process.exitValue();
    }

    public long pid() {
        return process.pid();
    }

    /** Sends the process a signal, such as {@code STOP}. */
    void signal(String name) throws InterruptedException {
        try {
            // Small containers have kill only as a command of the shell.
            int exit = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                    .inheritIO()
                    .start()
                    .waitFor();
            if (exit != 0) {
                throw new IllegalStateException("no signal " + name + " could be sent to " + process.pid());
            }
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Ends the process as {@code kill -9} does. */
    void kill() throws InterruptedException {
        process.destroyForcibly();
        awaitExit(LIMIT);
    }

    /** Asks the process to end, as {@code kill} and Ctrl+C do. */
    public int terminate() throws InterruptedException {
        process.destroy();
        return awaitExit(LIMIT);
    }

    /** Ends the process, and returns when it holds no file any more. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Writes a line to the input of the process. */
    void type(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }
}
