package io.raftlite.endtoend;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A class data sharing (CDS) archive of a program's classes, which saves a third of the CPU time of each start. */
enum ClassDataArchive {
    NODE,
    CLIENT;

    private static final Path FOLDER = Jars.root().resolve("raft-tests/target");

    private static boolean areMade;

    /** Returns the JVM options that use the archive. The first test that needs one creates both, and the others wait. */
    List<String> options() {
        requireMade();
        return List.of("-XX:SharedArchiveFile=" + file(), "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    private Path file() {
        return FOLDER.resolve(this + "-" + Runtime.version() + ".jsa");
    }

    private static synchronized void requireMade() {
        if (areMade) {
            return;
        }
        try (FileChannel lock =
                FileChannel.open(FOLDER.resolve("archive.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!NODE.isNewerThan(Jars.nodeJar()) || !CLIENT.isNewerThan(Jars.clientJar())) {
                make(Files.createTempDirectory(FOLDER, "archive"));
            }
            areMade = true;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private boolean isNewerThan(Path jar) throws IOException {
        return Files.exists(file()) && Files.getLastModifiedTime(file()).compareTo(Files.getLastModifiedTime(jar)) > 0;
    }

    /** Archives a member that has a peer, because its connections load many classes, and a client that has written. */
    private static void make(Path directory) throws IOException, InterruptedException {
        String dump = "-XX:ArchiveClassesAtExit=";
        try (RealCluster cluster = new RealCluster(directory, 2)) {
            cluster.withoutArchive();
            cluster.runOn("A", new RealCluster.Host("localhost", List.of("env", "JDK_JAVA_OPTIONS=" + dump + NODE)));
            cluster.startAll();
            cluster.awaitLeader();
            String jar = Jars.clientJar().toString();
            List<String> write = Jars.quickJava(dump + CLIENT, "-jar", jar, "-e", cluster.urls(), "SET x=1");
            try (RunningProcess client = RunningProcess.start(directory, write)) {
                client.awaitExit(RunningProcess.LIMIT);
            }
            cluster.process("A").terminate();
        }
        for (ClassDataArchive archive : values()) {
            // A JVM that cannot write an archive starts without one.
            Path made = directory.resolve(archive.name());
            if (Files.exists(made)) {
                Files.move(made, archive.file(), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
