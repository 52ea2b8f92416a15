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
 * Shortens the warm-up of a node on Java 17.
 *
 * <p>Its optimizing compiler inlines every call that was made a hundred times. So it compiles the logger, the sockets and the store
 * again into each layer above them, and once more when the first snapshot takes a new branch. On a small machine, the hot methods wait
 * meanwhile. A compiler directive names calls that are not inlined: those that are made once for a batch, and two on the way of a
 * command. More of the latter would slow a warm node down. Later versions of Java count differently.
 *
 * <p>The directive concerns the methods of this library, and those of the JDK that link lambdas.
 *
 * <p>A directive stays in the JVM for good, so an application must ask for it with {@code -Draftlite.compilerDirective=true}.
 */
public final class InliningLimits {
    private static final Logger logger = LoggerFactory.getLogger(InliningLimits.class);

    private static final String PROPERTY = "raftlite.compilerDirective";
    private static final int MANY_GROUPS = 16;
    private static final AtomicInteger GROUPS = new AtomicInteger();

    static final String DIRECTIVE = """
        [{match: "io/raftlite/*.*", c2: {inline: [
          "-io/raftlite/node/kv/KeyValueMachine.apply", "-io/raftlite/node/kv/ItemTree.put",
          "-io/raftlite/Raft.ready", "-io/raftlite/Server.status", "-io/raftlite/Replication.*", "-io/raftlite/Outbox.*",
          "-io/raftlite/ServerLogger.*", "-io/raftlite/replica/Replica.doFlush", "-io/raftlite/replica/ReadyDispatcher.*",
          "-io/raftlite/replica/ApplyQueue.*", "-io/raftlite/replica/CommitLogger.*", "-io/raftlite/driver/*.*",
          "-io/raftlite/node/engine/Engine.publish*", "-io/raftlite/node/engine/GroupScheduler.*", "-io/raftlite/node/host/*.*",
          "-io/raftlite/node/storage/Log*.*", "-io/raftlite/node/storage/WriteAheadLog.*", "-io/raftlite/node/storage/File*.*",
          "-io/raftlite/http/link/InboundLink*.*", "-io/raftlite/http/link/OutboundLink*.*",
          "-io/raftlite/protocol/RecordJson.*", "-*$$Lambda*.run",
          "-org/*.*", "-ch/*.*", "-com/*.*", "-io/undertow/*.*", "-sun/*.*", "-java/net/*.*", "-java/util/stream/*.*",
          "-java/util/Tree*.*", "-java/util/concurrent/Thread*.*", "-java/util/concurrent/Sched*.*",
          "-java/util/concurrent/Exec*.*"]}},
         {match: ["jdk/internal/org/*.*", "java/lang/invoke/MethodType.*", "java/lang/invoke/MemberName.*"], c2: {inline: "-*.*"}}]
        """;

    /** With many groups, batches are small, and code that runs once for each is hot too. The JVM prefers the later directive. */
    static final String FOR_MANY_GROUPS = """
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

    /** Counts a group that starts in this process. The first one adds a directive, and a stricter one follows once there are many. */
    public static void count(Executor background) {
        int groups = GROUPS.incrementAndGet();
        if ((groups == 1 || groups == MANY_GROUPS)
                && Runtime.version().feature() == 17
                && Boolean.getBoolean(PROPERTY)) {
            background.execute(() -> {
                try {
                    logger.debug("adds a compiler directive: {}", add(groups == 1 ? DIRECTIVE : FOR_MANY_GROUPS));
                } catch (Exception | LinkageError unsupported) {
                    // Another kind of JVM, or no temporary directory: the warm-up only takes longer.
                    logger.debug("adds no compiler directive", unsupported);
                }
            });
        }
    }

    /** Does what {@code jcmd Compiler.directives_add} does, and returns the JVM's output. */
    static String add(String directive) throws IOException, JMException {
        Path file = Files.createTempFile("raft-lite-", ".json");
        try {
            Files.writeString(file, directive);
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
