package io.raftlite.node.engine;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the warm-up of a process with many groups on Java 17.
 *
 * <p>Its optimizing compiler inlines every call that was made a hundred times. With many groups, that includes code which runs
 * once for each. So it compiles the logger, the sockets and the thread pools again into dozens of our methods, and on a small
 * machine the hot ones wait for minutes. A compiler directive keeps it from inlining our outer layers and these libraries.
 * It concerns the methods of this library alone. Later versions of Java count differently.
 *
 * <p>A directive stays in the JVM for good, so an application must ask for it with {@code -Draftlite.compilerDirective=true}.
 */
public final class InliningLimits {
    private static final Logger logger = LoggerFactory.getLogger(InliningLimits.class);

    private static final String PROPERTY = "raftlite.compilerDirective";
    private static final int MANY_GROUPS = 16;
    private static final AtomicInteger GROUPS = new AtomicInteger();

    private static final String DIRECTIVE = """
        [{match: "io/raftlite/*.*", c2: {inline: [
          "-*$$Lambda*.*", "-io/raftlite/node/*.*", "-io/raftlite/http/*.*", "-io/raftlite/replica/*.*",
          "-io/raftlite/common/*.*", "-io/raftlite/protocol/*.*", "-io/raftlite/Founding.*", "-io/raftlite/LogClock.*",
          "-io/raftlite/Leader.*", "-io/raftlite/Replication.*", "-io/raftlite/Outbox.*", "-io/raftlite/ServerLogger.*",
          "-org/*.*", "-io/undertow/*.*", "-sun/*.*", "-java/net/*.*", "-java/util/stream/*.*", "-java/util/Tree*.*",
          "-java/util/concurrent/Thread*.*", "-java/util/concurrent/Sched*.*", "-java/util/concurrent/Exec*.*",
          "-java/nio/*.put", "-java/nio/*.slice", "-java/nio/*.duplicate"]}}]
        """;

    private InliningLimits() {}

    /** Asks for the directive, unless the user has decided. Only for a program that has its JVM to itself. */
    public static void enableByDefault() {
        System.getProperties().putIfAbsent(PROPERTY, "true");
    }

    /** Counts a group that starts in this process, and adds the directive once there are many. */
    public static void count(Executor background) {
        if (GROUPS.incrementAndGet() == MANY_GROUPS
                && Runtime.version().feature() == 17
                && Boolean.getBoolean(PROPERTY)) {
            background.execute(() -> {
                try {
                    logger.debug("adds a compiler directive: {}", add());
                } catch (IOException | JMException | RuntimeException | LinkageError unsupported) {
                    // Another kind of JVM, or no temporary directory: the warm-up only takes longer.
                    logger.debug("adds no compiler directive", unsupported);
                }
            });
        }
    }

    /** Does what {@code jcmd Compiler.directives_add} does, and returns the JVM's output. */
    static String add() throws IOException, JMException {
        Path file = Files.createTempFile("raft-lite-", ".json");
        try {
            Files.writeString(file, DIRECTIVE);
            return String.valueOf(ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "compilerDirectivesAdd",
                            new Object[] {new String[] {'"' + file.toString() + '"'}},
                            new String[] {String[].class.getName()}));
        } finally {
            Files.delete(file);
        }
    }
}
