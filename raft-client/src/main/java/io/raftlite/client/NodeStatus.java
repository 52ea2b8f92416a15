package io.raftlite.client;

import io.raftlite.client.doctor.NodeStatuses;
import java.net.URI;

/**
 * The status of one node, or the reason why it does not respond.
 *
 * @param url the address used to reach it
 * @param id its id in the configuration; empty if unknown
 * @param name its display name; the address if unknown
 * @param voter whether it votes; true if unknown
 * @param reachable whether it has responded; if not, the numbers below are 0, except for the term of a leader that other
 *     nodes know
 * @param problem why it has not responded; if it has, {@code halted}, {@code heap too small}, or why it accepts no new keys, at
 *     least from one client, or empty
 * @param role {@code leader}, {@code follower}, {@code candidate} …, in lower case; {@code removed} if it runs, but is
 *     not a member any more. If it has not responded, the role that other nodes know, if the cluster takes commands
 *     although few members can be reached from here; else empty
 * @param term its current term
 * @param commitIndex the last index that it knows to be committed
 * @param appliedIndex the last index that its state machine has applied
 * @param leaderId the id of the leader that it knows; empty if it knows none
 * @param refusal why messages between it and the leader are refused, as the leader reports; empty if they are not
 * @param diskFull whether its disk is full
 * @param underWay why it stalls, the progress of a snapshot that it saves or receives, why commands were slow there within the last
 *     minute, or why it does not vote yet, in words; empty for none
 * @param version the release of its program; empty if it does not respond
 * @param problemCode identifies {@code problem} for programs, such as {@code stopped} or {@code unauthorized}; empty if there is none
 * @param health its state as a member, such as {@code ok}, {@code down} or {@code disk-full}; {@code troubleshooting.md} lists all
 */
@HasDerivedGetters
public record NodeStatus(
        URI url,
        String id,
        String name,
        boolean voter,
        boolean reachable,
        String problem,
        String role,
        long term,
        long commitIndex,
        long appliedIndex,
        String leaderId,
        String refusal,
        boolean diskFull,
        String underWay,
        String version,
        String problemCode,
        String health) {
    /** Creates a status whose codes are empty. */
    public NodeStatus(
            URI url,
            String id,
            String name,
            boolean voter,
            boolean reachable,
            String problem,
            String role,
            long term,
            long commitIndex,
            long appliedIndex,
            String leaderId,
            String refusal,
            boolean diskFull,
            String underWay,
            String version) {
        this(
                url,
                id,
                name,
                voter,
                reachable,
                problem,
                role,
                term,
                commitIndex,
                appliedIndex,
                leaderId,
                refusal,
                diskFull,
                underWay,
                version,
                "",
                "");
    }

    /** Creates the status of a node whose release is not known. */
    public NodeStatus(
            URI url,
            String id,
            String name,
            boolean voter,
            boolean reachable,
            String problem,
            String role,
            long term,
            long commitIndex,
            long appliedIndex,
            String leaderId,
            String refusal,
            boolean diskFull,
            String underWay) {
        this(
                url,
                id,
                name,
                voter,
                reachable,
                problem,
                role,
                term,
                commitIndex,
                appliedIndex,
                leaderId,
                refusal,
                diskFull,
                underWay,
                "");
    }

    /** Returns whether it still reports its status, but has left the protocol after an error. */
    public boolean isHalted() {
        return reachable && problem.equals(NodeStatuses.HALTED);
    }

    /** Returns whether other nodes know it as part of a working cluster, although it cannot be reached from here. */
    public boolean isVouchedFor() {
        return !reachable && !role.isEmpty();
    }

    /** Returns whether the node has reported that it is the leader. */
    public boolean isLeader() {
        return reachable && !isHalted() && role.equals(NodeStatuses.LEADER);
    }
}
