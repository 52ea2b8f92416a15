package io.raftlite.node.storage;

import io.raftlite.driver.FileChecks;
import java.util.Optional;

/** The checks of the log and the latest snapshot in a directory. */
record DirectoryChecks(DataDirectory data) implements FileChecks {

    private SnapshotCheck snapshot() {
        return data.log().snapshots().check();
    }

    @Override
    public long verifyLog() {
        return data.log().checkFiles();
    }

    @Override
    public long verifySnapshot() {
        return snapshot().step();
    }

    @Override
    public void suspectSnapshot() {
        snapshot().suspect();
    }

    @Override
    public boolean isUrgent() {
        return snapshot().isUrgent();
    }

    @Override
    public Optional<String> logDamage() {
        return data.log().damage();
    }

    @Override
    public Optional<String> snapshotDamage() {
        return snapshot().damage();
    }

    @Override
    public boolean lacksSpace() {
        return data.lacksRoom();
    }
}
