package io.raftlite.node.cli;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.host.ShutdownHook;
import io.raftlite.node.memory.Shortage;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Closes the node of this process when it is terminated, and writes the last lines of the log.
 *
 * <p>After SIGTERM, with which service managers and containers stop a process, the exit code is 0; Java's own would be
 * 143. After Ctrl+C it stays 130, so that a script around the node stops too.
 */
final class ProcessShutdown {
    /** Encoded in advance, because no memory may be left for that. */
    private static final Map<Shortage, byte[]> LAST_LINES = new EnumMap<>(Shortage.class);

    static {
        for (Shortage shortage : Shortage.values()) {
            String line = "raft-node: " + shortage.problem() + ", so the node stops; nothing that was"
                    + " acknowledged is lost. Start it with " + shortage.remedy() + "\n";
            LAST_LINES.put(shortage, line.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Starts a node, with or without groups. */
    interface Start<N> {
        N start() throws NodeException;
    }

    private ProcessShutdown() {}

    /**
     * Starts the node. The process ends at once if the node runs out of memory: an orderly shutdown needs memory, and
     * the data is safe without one.
     */
    static <N> N start(
            NodeConfig config, Start<N> start, Consumer<N> close, Function<N, CompletableFuture<Void>> stopped)
            throws NodeException {
        // Add the hook before the node starts, because recovery may take a while and can be interrupted too.
        CompletableFuture<N> started = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (started.isDone()) {
                ShutdownHook.runWithTimeout(config, () -> close.accept(started.join()));
            }
            LogSetup.flush();
        }));
        exitWithZeroOnTerm();
        try {
            N node = start.start();
            started.complete(node);
            var _ = stopped.apply(node).whenComplete((done, failure) -> haltIfOutOfMemory(failure));
            return node;
        } catch (OutOfMemoryError tooLittle) {
            haltOutOfMemory(tooLittle);
            throw tooLittle;
        }
    }

    /** Ends this process with 0 after SIGTERM. */
    static void exitWithZeroOnTerm() {
        try {
            // By reflection, because the compiler warns about these classes and the warning cannot be suppressed.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object exit = Proxy.newProxyInstance(
                    ProcessShutdown.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        System.exit(0);
                        return null;
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance("TERM"), exit);
        } catch (ReflectiveOperationException unavailable) {
            // Without these classes, or with -Xrs, Java's own handling applies.
        }
    }

    private static void haltIfOutOfMemory(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError error) {
                haltOutOfMemory(error);
            }
        }
    }

    private static void haltOutOfMemory(OutOfMemoryError error) {
        try (FileOutputStream out = new FileOutputStream(FileDescriptor.err)) {
            out.write(LAST_LINES.get(Shortage.of(error)));
        } catch (IOException | OutOfMemoryError ignored) {
            // There is no way to report it.
        } finally {
            Runtime.getRuntime().halt(CommandLine.ExitCode.SOFTWARE);
        }
    }
}
