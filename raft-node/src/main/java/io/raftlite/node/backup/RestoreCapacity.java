package io.raftlite.node.backup;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.members.PeerReport;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.DiskReservation;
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

    private final ServedNode node;
    private final RestorableMachine own;
    private final DiskReservation space;

    /** @param space gets the space at this member */
    RestoreCapacity(ServedNode node, RestorableMachine own, DiskReservation space) {
        this.node = node;
        this.own = own;
        this.space = space;
    }

    /** Returns the disk space that a restore takes at each member. A new database is built beside the old one. */
    static long diskBytes(RestorableMachine machine, long backupBytes, long stateBytes) {
        return COPIES * backupBytes + (machine.hasDatabase() ? backupBytes : machine.copiesState() ? stateBytes : 0);
    }

    /**
     * Checks all members. One that does not respond prevents no restore: it may be the reason for it.
     * The uploaded file is on the disk already, and so is not counted.
     *
     * @param others the status of each other member, which is empty if it does not respond
     * @throws RaftException.Rejected if a member lacks the capacity
     */
    void require(Map<NodeId, PeerReport> others, long backupBytes, long stateBytes) {
        String self = node.name(node.status().self());
        requireHeap(self, own.limitBytes(), backupBytes);
        others.forEach((id, report) -> {
            if (!report.hasResponded()) {
                logger.warn(
                        "{} [STATE] restores a backup although a member does not say how much it can hold member={}"
                                + " bytes={}",
                        self,
                        node.name(id),
                        backupBytes);
            }
            long heapBytes = report.status().restoreLimitBytes().orElse(Long.MAX_VALUE);
            requireHeap(node.name(id), heapBytes, backupBytes);
        });
        // The trial copies the state of every machine in memory, and deletes the copy before the restore begins.
        requireDisks(others, diskBytes(own, backupBytes, stateBytes), stateBytes);
    }

    private static void requireHeap(String name, long heapBytes, long backupBytes) {
        if (heapBytes < backupBytes) {
            throw refusal("the backup is larger than the " + (heapBytes >> 20) + " MiB that the member " + name
                    + " can restore; give it a data directory, or give it a larger heap (-Xmx)");
        }
    }

    /**
     * Checks that each member has {@code diskBytes} available, and reserves them here.
     *
     * @param trialBytes what this member needs before the restore begins
     */
    private void requireDisks(Map<NodeId, PeerReport> others, long diskBytes, long trialBytes) {
        try {
            space.require(Math.max(diskBytes, trialBytes));
        } catch (IOException noSpace) {
            throw refusal("at the member " + node.name(node.status().self()) + ", " + noSpace.getMessage());
        }
        others.forEach((id, report) -> {
            long availableBytes = report.availableDiskBytes(diskBytes <= DiskBudget.SMALL_BYTES);
            if (availableBytes < diskBytes) {
                throw refusal(
                        "the restore needs " + DiskBudget.mebibytes(diskBytes) + " MiB on each disk; free space on the"
                                + " disk of the member " + node.name(id) + ", which lacks "
                                + DiskBudget.mebibytes(diskBytes - availableBytes) + " MiB");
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
        } catch (Exception failure) {
            logger.warn("the state machine cannot write its state", failure);
            throw refusal("the state machine cannot write its current state, which it needs again if the backup is"
                    + " unreadable (" + failure + "); fix that, or restore into a new cluster");
        } finally {
            state.release();
        }
    }
}
