package io.raftlite.node.backup;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.members.PeerReport;
import io.raftlite.node.storage.DiskUsage;
import io.raftlite.replica.Snapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that all members can hold a backup, before the first command of a restore. A
 * follower must apply what the leader has accepted: without the capacity for it, it would halt at the last chunk, again
 * after each start.
 */
final class RestoreCapacity {
    private static final Logger logger = LoggerFactory.getLogger(RestoreCapacity.class);

    /** The spool has the backup once. The log, the latest snapshot and the next one have each chunk twice at most. */
    private static final int COPIES = 3;

    /**
     * What a member can hold.
     *
     * @param heapBytes the maximum size of a backup, if it keeps the chunks in its heap
     * @param freeBytes the free space on its disk; 0 if unknown
     * @param copiesIntoHeap whether it keeps the copy of the old state in its heap, as release 1.1 does
     */
    private record Capacity(long heapBytes, long freeBytes, boolean copiesIntoHeap) {
        static Capacity of(PeerReport report) {
            return new Capacity(
                    report.number(RestorableMachine.LIMIT, Long.MAX_VALUE),
                    report.freeDiskBytes(),
                    report.isBefore(1, 2));
        }

        void require(String name, long backupBytes, long stateBytes, long diskBytes) {
            if (heapBytes < backupBytes) {
                throw refusal("the backup is larger than the " + (heapBytes >> 20) + " MiB that the member " + name
                        + " can restore; " + (copiesIntoHeap ? "upgrade it" : "give it a data directory")
                        + ", or give it a larger heap (-Xmx)");
            }
            if (copiesIntoHeap && heapBytes < stateBytes) {
                throw refusal("the member " + name + " runs release 1.1, which copies the current state of "
                        + (stateBytes >> 20) + " MiB into its heap; upgrade it");
            }
            if (freeBytes > 0 && freeBytes < diskBytes) {
                throw refusal("the restore needs " + ((diskBytes >> 20) + 1) + " MiB on each disk; free space on the"
                        + " disk of the member " + name);
            }
        }
    }

    private RestoreCapacity() {}

    /**
     * Checks all members. One that does not respond prevents no restore: it may be the reason for it.
     * The uploaded file is on the disk already, and so is not counted.
     *
     * @param others the status of each other member, which is empty if it does not respond
     * @throws RaftException.Rejected if a member lacks the capacity
     */
    static void require(
            ServedNode node, RestorableMachine own, Map<NodeId, PeerReport> others, long backupBytes, long stateBytes) {
        // A new database is built beside the old one.
        long diskBytes = COPIES * backupBytes + (own.hasDatabase() ? backupBytes : own.copiesState() ? stateBytes : 0);
        String self = node.name(node.status().self());
        long freeBytes = node.resources().disk().map(DiskUsage::availableBytes).orElse(0L);
        // The trial copies the state of every machine in memory, and deletes the copy before the restore begins.
        new Capacity(own.limitBytes(), freeBytes, false)
                .require(self, backupBytes, stateBytes, Math.max(diskBytes, stateBytes));
        others.forEach((id, report) -> {
            if (report.json().isEmpty()) {
                logger.warn(
                        "{} [STATE] restores a backup although a member does not say how much it can hold member={}"
                                + " bytes={}",
                        self,
                        node.name(id),
                        backupBytes);
            } else {
                Capacity.of(report).require(node.name(id), backupBytes, stateBytes, diskBytes);
            }
        });
    }

    static RaftException refusal(String reason) {
        return new RaftException.Rejected(reason + ". Nothing was done");
    }

    /**
     * Writes and releases a state, and returns its size.
     *
     * @throws RaftException.Rejected if it cannot be written
     */
    static long sizeBytes(Snapshot state) {
        long[] bytes = {0};
        try {
            state.writeTo(new OutputStream() {
                @Override
                public void write(int b) {
                    bytes[0]++;
                }

                @Override
                public void write(byte[] from, int offset, int count) {
                    bytes[0] += count;
                }
            });
            return bytes[0];
        } catch (IOException | RuntimeException failure) {
            logger.warn("the state machine cannot write its state", failure);
            throw refusal("the state machine cannot write its current state, which it needs again if the backup is"
                    + " unreadable (" + failure + "); fix that, or restore into a new cluster");
        } finally {
            state.release();
        }
    }
}
