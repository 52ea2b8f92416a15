package io.raftlite.replica;

import io.raftlite.version.SnapshotOutput;
import java.io.IOException;
import java.io.OutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases a snapshot exactly once: after it was written, or when the replica drops it. So a {@link Storage} need not
 * release it. The stream of the storage stays open.
 */
final class ReleaseOnceSnapshot implements Snapshot {
    private static final Logger logger = LoggerFactory.getLogger(Replica.class);

    private final Snapshot content;

    /** This flag needs no lock, because the writing thread is done with the snapshot before the replica is notified. */
    private boolean isReleased;

    ReleaseOnceSnapshot(Snapshot content) {
        this.content = content;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        try {
            SnapshotOutput.write(content::writeTo, out);
        } finally {
            release();
        }
    }

    @Override
    public void release() {
        try {
            if (!isReleased) {
                isReleased = true;
                content.release();
            }
        } catch (Exception failure) {
            logger.warn("the state machine could not release a snapshot", failure);
        }
    }
}
