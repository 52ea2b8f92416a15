package io.raftlite.endtoend;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** The jars of an earlier commit. A commit never changes, so they are built once, and kept in Maven's local repository. */
record EarlierVersion(Path nodeJar, Path clientJar) {
    /** Returns the jars of the last release. */
    static EarlierVersion build() throws InterruptedException, IOException {
        return build(ReleaseCommit.LAST);
    }

    /** Builds the jars unless an earlier run has; skips the test where the commit is not available. */
    static EarlierVersion build(ReleaseCommit commit) throws InterruptedException, IOException {
        commit.assumeAvailable();
        String hash = SystemCommand.run("git", "-C", Jars.root().toString(), "rev-parse", commit.hash() + "^{commit}")
                .strip();
        Path checkout = Jars.root().resolve("raft-tests/target/earlier").resolve(hash);
        // Surefire sets this property; an IDE does not.
        String repository = System.getProperty("localRepository", "target");
        Path kept = Path.of(repository, "io/raftlite/earlier", hash).toAbsolutePath();
        EarlierVersion built = new EarlierVersion(kept.resolve(Jars.NODE), kept.resolve(Jars.CLIENT));
        // Test classes in other JVMs, and other checkouts, need the same jars.
        try (FileChannel lock = FileChannel.open(
                Files.createDirectories(kept).resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(built.nodeJar) || !Files.exists(built.clientJar)) {
                compile(hash, checkout);
                keep(checkout.resolve(Jars.NODE), built.nodeJar);
                keep(checkout.resolve(Jars.CLIENT), built.clientJar);
            }
        }
        return built;
    }

    private static void compile(String hash, Path checkout) throws InterruptedException, IOException {
        System.out.println("builds commit " + hash + " in " + checkout);
        if (!Files.exists(checkout)) {
            SystemCommand.run(
                    "git", "clone", "--quiet", "--no-checkout", Jars.root().toString(), checkout.toString());
        }
        SystemCommand.run("git", "-C", checkout.toString(), "checkout", "--quiet", hash);
        SystemCommand.maven(
                "--file",
                checkout.resolve("pom.xml").toString(),
                "--projects",
                "raft-node,raft-client",
                "--also-make",
                "-Dmaven.test.skip",
                "-Dmaven.source.skip",
                "-Dassembly.skipAssembly",
                "package");
    }

    /** A run that is killed must not leave half a jar for the next ones. */
    private static void keep(Path jar, Path kept) throws IOException {
        Path part = Files.createDirectories(kept.getParent()).resolve("part");
        Files.copy(jar, part, StandardCopyOption.REPLACE_EXISTING);
        Files.move(part, kept, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the directory for a program that is compiled with this library. Its classes do not link with another release. */
    static Path classesFor(Path library, Path directory) {
        return directory.resolve(library.equals(Jars.nodeJar()) ? "current" : "earlier");
    }
}
