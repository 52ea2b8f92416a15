package io.raftlite.endtoend;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Assumptions;

/**
 * The jars of an earlier commit, built from this repository in a folder of the build's own.
 *
 * <p>Release 1.5 by default; another commit by {@code -Draft.earlier=COMMIT}.
 */
record EarlierVersion(Path nodeJar, Path clientJar) {
    private static final String COMMIT = System.getProperty("raft.earlier", "dfd84db6");

    /** Builds the jars unless an earlier run has; skips the test where the commit is not available. */
    static EarlierVersion build() throws InterruptedException, IOException {
        Path folders = Files.createDirectories(Jars.root().resolve("raft-tests/target/earlier"));
        // Test classes in other JVMs need the same jars.
        try (FileChannel lock =
                FileChannel.open(folders.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            return build(folders.resolve(COMMIT));
        }
    }

    private static EarlierVersion build(Path folder) throws InterruptedException, IOException {
        Path root = Jars.root();
        EarlierVersion built = new EarlierVersion(folder.resolve(Jars.NODE), folder.resolve(Jars.CLIENT));
        if (Files.exists(built.nodeJar) && Files.exists(built.clientJar)) {
            return built;
        }
        try {
            SystemCommand.run("git", "-C", root.toString(), "cat-file", "-e", COMMIT + "^{commit}");
        } catch (IOException unknown) {
            Assumptions.abort("skipped: it takes git and a clone that holds commit " + COMMIT);
        }
        System.out.println("builds commit " + COMMIT + " in " + folder);
        if (!Files.exists(folder)) {
            SystemCommand.run("git", "clone", "--quiet", "--no-checkout", root.toString(), folder.toString());
        }
        SystemCommand.run("git", "-C", folder.toString(), "checkout", "--quiet", COMMIT);
        // Release 1.0 leaves Maven 48 MB for compiled code, and its checks may need more.
        Files.writeString(
                Files.createDirectories(folder.resolve(".mvn")).resolve("jvm.config"),
                "\n-XX:ReservedCodeCacheSize=128m\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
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
}
