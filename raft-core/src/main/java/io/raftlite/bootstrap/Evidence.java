package io.raftlite.bootstrap;

import io.raftlite.Handshake;

/**
 * The latest that is known of another node's copy of one group. A node of another cluster name, or with another group id, has no such
 * copy, and counts as {@linkplain Kind#UNREACHABLE unreachable}.
 *
 * @param isOfSameCluster whether it has the cluster id of this node, which a recovery and a start from a backup change. For a stored
 *     plan, that is the id which the plan gives
 * @param hasLeader whether it knows a leader of its log
 * @param knowsOtherDisk whether its log records another incarnation of this node
 * @param address where it is reached, for advice; empty if that is not known
 * @param isOfSameLog whether its call has shown the log id of this node
 * @hidden
 */
public record Evidence(
        Kind kind,
        boolean isOfSameCluster,
        boolean hasLeader,
        boolean knowsOtherDisk,
        String address,
        boolean isOfSameLog) {

    /**
     * What the node has.
     *
     * @hidden
     */
    public enum Kind {
        /** No request to it has ended yet. */
        NO_RESPONSE,
        UNREACHABLE,
        /** It runs, but has not said what it has. */
        STARTING,
        /** It has no data, or only the backup that this node has too. */
        EMPTY,
        /** It has no entries, and begins with a backup that this node lacks. */
        BACKUP,
        LOG,
        /** It has a log that was recovered from a lost majority. */
        RECOVERED_LOG
    }

    public static final Evidence NO_RESPONSE = of(Kind.NO_RESPONSE);
    public static final Evidence UNREACHABLE = of(Kind.UNREACHABLE);
    public static final Evidence STARTING = of(Kind.STARTING);
    public static final Evidence EMPTY = of(Kind.EMPTY);
    public static final Evidence BACKUP = of(Kind.BACKUP);

    /** The evidence of a node that has not shown the log id of this one. */
    public Evidence(Kind kind, boolean isOfSameCluster, boolean hasLeader, boolean knowsOtherDisk, String address) {
        this(kind, isOfSameCluster, hasLeader, knowsOtherDisk, address, false);
    }

    /** Returns the evidence of a node about which nothing else is known. */
    public static Evidence of(Kind kind) {
        return new Evidence(kind, false, false, false, "");
    }

    public static Evidence ofLog(boolean isOfSameCluster, boolean hasLeader, boolean knowsOtherDisk) {
        return new Evidence(Kind.LOG, isOfSameCluster, hasLeader, knowsOtherDisk, "");
    }

    /**
     * Returns what the handshake of a sender that has a log shows.
     *
     * @param own the receiver's handshake
     */
    public static Evidence ofCaller(Handshake own, Handshake sender, boolean isOfSameCluster, boolean hasLeader) {
        // A sender that is only behind in the same log may not know yet that this node was replaced.
        boolean isBehind = isOfSameCluster
                && sender.logId() == own.logId()
                && sender.configurationIndex() <= own.configurationIndex();
        boolean isOfSameLog = isOfSameCluster && own.logId() != 0 && sender.logId() == own.logId();
        return new Evidence(
                Kind.LOG, isOfSameCluster, hasLeader, own.isCalledWipedBy(sender) && !isBehind, "", isOfSameLog);
    }

    /** Returns whether a handshake shows a log. Only a leader appends a configuration, and a recovery gives a log an id. */
    public static boolean showsLog(Handshake sender) {
        return sender.configurationIndex() > 0 || sender.logId() != 0;
    }

    /**
     * Returns what counts of a node that has made this call.
     *
     * @param response how the last request to that node has ended, unless that was before the call and showed no log
     * @param needsResponse whether the node is a founder that must respond, as with the policy {@code ALL}. Its call may be older than this
     *     disk, and than the entries that it has acknowledged with the previous one
     */
    public Evidence beside(Evidence response, boolean needsResponse) {
        if (knowsOtherDisk) {
            return this;
        }
        // A response with a log says more than a call: whether the log was recovered.
        return response.hasLog() ? response : needsResponse ? STARTING.at(address) : this;
    }

    public Evidence at(String url) {
        return new Evidence(kind, isOfSameCluster, hasLeader, knowsOtherDisk, url, isOfSameLog);
    }

    public boolean hasLog() {
        return kind == Kind.LOG || kind == Kind.RECOVERED_LOG;
    }

    /** Returns whether nothing is known of the node's data. */
    public boolean isUnknown() {
        return kind == Kind.NO_RESPONSE || kind == Kind.UNREACHABLE || kind == Kind.STARTING;
    }
}
