package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The class data sharing (CDS) archives of the jars of one checkout. An archive saves a third of the CPU time of each start. */
final class ClassDataArchive {
    private static final Set<Path> archivedCheckouts = new HashSet<>();

    private ClassDataArchive() {}

    /**
     * Returns the JVM options that use the archive of a node's or a client's jar. The first test that needs one creates both, and the
     * others wait.
     */
    static List<String> options(Path jar) {
        // The jar is in CHECKOUT/MODULE/target.
        requireMade(jar.resolveSibling("../..").normalize());
        return List.of("-XX:SharedArchiveFile=" + archive(jar), "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    private static Path archive(Path jar) {
        return jar.resolveSibling(jar.getFileName() + "-" + Runtime.version() + ".jsa");
    }

    private static synchronized void requireMade(Path checkout) {
        if (archivedCheckouts.contains(checkout)) {
            return;
        }
        Path node = checkout.resolve(Jars.NODE);
        Path client = checkout.resolve(Jars.CLIENT);
        try (FileChannel lock = FileChannel.open(
                node.resolveSibling("archive.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!isCurrent(node) || !isCurrent(client)) {
                make(node, client, Files.createTempDirectory(node.getParent(), "archive"));
            }
            archivedCheckouts.add(checkout);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private static boolean isCurrent(Path jar) throws IOException {
        return Files.exists(archive(jar))
                && Files.getLastModifiedTime(archive(jar)).compareTo(Files.getLastModifiedTime(jar)) > 0;
    }

    /** Archives a member that has a peer, because its connections load many classes, and the command that loads the most. */
    private static void make(Path node, Path client, Path directory) throws IOException, InterruptedException {
        String dump = "-XX:ArchiveClassesAtExit=";
        try (RealCluster cluster = new RealCluster(directory, 2)) {
            cluster.withoutArchive();
            cluster.names().forEach(name -> cluster.version(name, () -> node));
            cluster.runOn(
                    "A",
                    new RealCluster.Host("localhost", List.of("env", "JDK_JAVA_OPTIONS=" + dump + node.getFileName())));
            // An earlier release may have no groups.
            if (node.startsWith(Jars.root().resolve("raft-node"))) {
                writeToGroup(cluster);
            } else {
                cluster.startAll();
                cluster.awaitLeader();
                cluster.submit("A", "SET x=1");
            }
            List<String> doctor = Jars.quickJava(
                    dump + client.getFileName(), "-jar", client.toString(), "-e", cluster.urls(), "doctor");
            try (RunningProcess command = RunningProcess.start(directory, doctor)) {
                command.awaitExit(RunningProcess.LIMIT);
            }
            cluster.process("A").terminate();
        }
        for (Path jar : List.of(node, client)) {
            // A JVM that cannot write an archive starts without one.
            Path made = directory.resolve(jar.getFileName());
            if (Files.exists(made)) {
                Files.move(made, archive(jar), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** A node with groups loads nearly all classes that a plain one does, and several hundred more. */
    private static void writeToGroup(RealCluster cluster) throws IOException, InterruptedException {
        cluster.options("--groups");
        cluster.startSettled();
        assertThat(cluster.javaClient().admin().createGroup("orders", "store", cluster.names(), RunningProcess.LIMIT))
                .isTrue();
        cluster.post("A", "/groups/orders/submit", "{\"command\":\"SET x=1\"}");
    }
}
