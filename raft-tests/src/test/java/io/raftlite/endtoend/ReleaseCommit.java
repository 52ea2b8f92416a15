package io.raftlite.endtoend;

import java.io.IOException;
import org.junit.jupiter.api.Assumptions;

/** A release in the git history, where no later commit can edit what it has promised. */
public record ReleaseCommit(String hash) {

    public static final ReleaseCommit RELEASE_2_0 = new ReleaseCommit("68fda431f");

    /** The release with which this build must be compatible; another commit by {@code -Draft.earlier=COMMIT}. */
    public static final ReleaseCommit LAST = new ReleaseCommit(System.getProperty("raft.earlier", RELEASE_2_0.hash));

    /** Returns a file by its path in the repository; skips the test where the commit is not available. */
    public String read(String path) throws IOException, InterruptedException {
        assumeAvailable();
        return SystemCommand.run("git", "-C", Jars.root().toString(), "cat-file", "blob", hash + ":" + path);
    }

    void assumeAvailable() throws InterruptedException {
        try {
            SystemCommand.run("git", "-C", Jars.root().toString(), "cat-file", "-e", hash + "^{commit}");
        } catch (IOException unknown) {
            Assumptions.abort("skipped: it takes git and a clone that holds commit " + hash
                    + "; in a shallow clone, run git fetch --unshallow");
        }
    }
}
