package io.raftlite.endtoend;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The jars of an earlier commit, built from this repository in a folder of the build's own. */
record EarlierVersion(Path nodeJar, Path clientJar) {
    /** Returns the jars of the last release. */
    static EarlierVersion build() throws InterruptedException, IOException {
        return build(ReleaseCommit.LAST);
    }

    /** Builds the jars unless an earlier run has; skips the test where the commit is not available. */
    static EarlierVersion build(ReleaseCommit commit) throws InterruptedException, IOException {
        Path folders = Files.createDirectories(Jars.root().resolve("raft-tests/target/earlier"));
        // Test classes in other JVMs need the same jars.
        try (FileChannel lock =
                FileChannel.open(folders.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            return build(commit, folders.resolve(commit.hash()));
        }
    }

    private static EarlierVersion build(ReleaseCommit commit, Path folder) throws InterruptedException, IOException {
        Path root = Jars.root();
        EarlierVersion built = new EarlierVersion(folder.resolve(Jars.NODE), folder.resolve(Jars.CLIENT));
        if (Files.exists(built.nodeJar) && Files.exists(built.clientJar)) {
            return built;
        }
        commit.assumeAvailable();
        System.out.println("builds commit " + commit.hash() + " in " + folder);
        if (!Files.exists(folder)) {
            SystemCommand.run("git", "clone", "--quiet", "--no-checkout", root.toString(), folder.toString());
        }
        SystemCommand.run("git", "-C", folder.toString(), "checkout", "--quiet", commit.hash());
        SystemCommand.maven(
                "--file",
                folder.resolve("pom.xml").toString(),
                "--projects",
                "raft-node,raft-client",
                "--also-make",
                "-Dmaven.test.skip",
                "package");
        return built;
    }

    /** Returns the directory for a program that is compiled with this library. Its classes do not link with another release. */
    static Path classesFor(Path library, Path directory) {
        return directory.resolve(library.equals(Jars.nodeJar()) ? "current" : "earlier");
    }
}
