package io.raftlite.node.api;

import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.http.PeerStatus;
import io.raftlite.node.http.ResponseContext;
import io.raftlite.node.http.Route;
import io.raftlite.node.storage.DiskBudget;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The part of a node's status that the Raft core does not know.
 *
 * @param url the address at which the other members reach it
 * @param cluster the id of its cluster
 * @param peers the connections to the other members
 * @param snapshot reads the disk
 * @param slow why commands were slow within the last minute, if they were
 * @param failingTask how a task for the leader failed, if that happened several times within the last minute
 * @param lastBackup when the last good scheduled backup was made, if the node makes any
 * @param failingBackup why the latest scheduled backup has failed, if it has
 * @param halted why the node has halted, if it has
 * @param awaitsSpace whether it has halted on a full disk, and resumes by itself
 * @param protection who can use the node
 * @param machine the state machine's part of the status, if it has one
 * @param diskBudget the budget of the whole node
 * @param drain that of the whole node
 * @param recovery creates the routes for a recovery of the whole node
 * @param awaitsRestart whether it has stored the plan of a recovery, and applies it at its next start
 * @param foundsAlone whether its settings name no other member, so that it would found a cluster if its data were lost
 * @param isStandby whether its settings make it a standby, as long as it has no vote
 */
public record NodeReport(
        String name,
        URI url,
        String clusterName,
        String cluster,
        Duration electionTimeout,
        List<PeerStatus> peers,
        boolean isDiskFull,
        Supplier<SnapshotReport> snapshot,
        Optional<String> slow,
        Optional<String> failingTask,
        Optional<Instant> lastBackup,
        Optional<String> failingBackup,
        Optional<String> halted,
        boolean awaitsSpace,
        Protection protection,
        Optional<MachineReport> machine,
        DiskBudget diskBudget,
        DrainRoutes.Node drain,
        Function<ResponseContext, List<Route>> recovery,
        boolean awaitsRestart,
        boolean foundsAlone,
        boolean isStandby) {
    /**
     * Who can use a node.
     *
     * @param isEncrypted whether it accepts only TLS
     * @param hasTokens whether clients need a token
     * @param isReachable whether it listens for other machines
     * @param certificateEnds when its certificate expires, if it has one
     */
    public record Protection(
            boolean isEncrypted, boolean hasTokens, boolean isReachable, Optional<Instant> certificateEnds) {
        /** Returns whether other machines can reach the node without both TLS and tokens to protect it. */
        public boolean isOpen() {
            return isReachable && !(isEncrypted && hasTokens);
        }
    }

    /**
     * The latest snapshot of a node, and those in progress.
     *
     * @param sizeBytes 0 if there is none
     * @param writtenAt empty if there is none, or it is in memory
     * @param savingBytes the bytes written so far of the one that the node is saving, if any
     */
    public record SnapshotReport(
            long sizeBytes, Optional<Instant> writtenAt, OptionalLong savingBytes, Optional<Receiving> receiving) {}

    /**
     * The progress of a snapshot from another node.
     *
     * @param last the last entry that it replaces
     * @param totalBytes 0 until it is known
     */
    public record Receiving(NodeId from, EntryId last, long bytes, long totalBytes) {}
}
