package io.raftlite.node.engine;

import io.raftlite.EntryId;
import io.raftlite.SnapshotMeta;
import io.raftlite.http.SnapshotSink;
import io.raftlite.http.SnapshotSource;
import java.io.IOException;
import java.util.Optional;

/** Stores the snapshots that come from other nodes and go to them: on disk or in memory. */
public interface SnapshotStore extends SnapshotSource {
    /** A snapshot that is being received. */
    interface Incoming extends SnapshotSink {
        /** Returns whether the bytes so far show that a database is built from them, which takes their space once more. */
        default boolean buildsDatabase() {
            return false;
        }

        /** Verifies the received snapshot, and makes it durable. */
        void finish() throws IOException;

        /** Deletes what was received. */
        void abandon() throws IOException;
    }

    /** Starts to receive a snapshot; an unfinished earlier one is deleted. */
    Incoming incoming(SnapshotMeta snapshot) throws IOException;

    /** Describes the snapshot that ends with {@code last}, and those that are being written. */
    SnapshotReport report(EntryId last, Optional<SnapshotReport.Receiving> receiving);
}
