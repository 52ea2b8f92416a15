package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import java.io.IOException;

/** Recovers logs that have no identity file. */
final class Logs {
    private Logs() {}

    /** Recovers the log {@code logId} of a cluster with the first configuration {@code initial}. */
    static LogRecovery.Result recover(Disk disk, long logId, Configuration initial, long segmentBytes, long tailBytes)
            throws IOException {
        IdentityFile identity = new IdentityFile(new Birth("", "", NodeId.NONE, initial), logId);
        return LogRecovery.recover(disk, identity, segmentBytes, tailBytes, Runnable::run);
    }
}
