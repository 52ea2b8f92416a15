package io.raftlite.node.cli;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives requests priority over Java's optimizing compiler.
 *
 * <p>This compiler is busiest when a node has just started. On a machine with few processors, requests would wait for
 * it. No option of Java lowers the priority of this compiler alone, and the fast compiler must keep its own.
 */
final class JitCompilerPriority {
    private static final Logger logger = LoggerFactory.getLogger(JitCompilerPriority.class);
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final String NAME = "C2 Compiler";

    /** With this nice value, the compiler gets about a tenth of a contended CPU. */
    private static final String NICENESS = "10";

    private JitCompilerPriority() {}

    /** Lowers the priority in the background. Does nothing without Linux, the C2 compiler or {@code renice}. */
    static void yieldToRequests() {
        Thread thread = new Thread(JitCompilerPriority::lowerPriority, "raft-compiler-priority");
        thread.setDaemon(true);
        thread.start();
    }

    private static void lowerPriority() {
        try {
            List<String> threads = threads(THREADS);
            if (!threads.isEmpty()) {
                List<String> command = new ArrayList<>(List.of("renice", "-n", NICENESS, "-p"));
                command.addAll(threads);
                var _ = new ProcessBuilder(command)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start();
            }
        } catch (IOException unavailable) {
            logger.debug("the optimizing compiler keeps its priority", unavailable);
        }
    }

    /** Returns the ids of the compiler's threads; it starts further ones itself, which inherit the priority. */
    static List<String> threads(Path directory) {
        String[] all = Objects.requireNonNullElse(directory.toFile().list(), new String[0]);
        return Stream.of(all)
                .filter(thread -> name(directory.resolve(thread)).startsWith(NAME))
                .toList();
    }

    private static String name(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (IOException ended) {
            return "";
        }
    }
}
