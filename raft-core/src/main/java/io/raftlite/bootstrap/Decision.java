package io.raftlite.bootstrap;

import io.raftlite.NodeId;
import java.util.List;

/**
 * The result of the {@link BootstrapRule}.
 *
 * @param nodes the nodes whose evidence has led to it, sorted by id
 * @hidden
 */
public record Decision(Reason reason, List<NodeId> nodes) {

    public Decision {
        nodes = List.copyOf(nodes);
    }

    static Decision of(Reason reason) {
        return new Decision(reason, List.of());
    }

    static Decision of(Reason reason, List<NodeId> nodes) {
        return new Decision(reason, nodes);
    }

    public Reason.Action action() {
        return reason.action();
    }

    /** Returns whether the cluster had a log before this disk was created. The node must remember that, also after a restart. */
    public boolean marksWiped() {
        return reason == Reason.RECOVERED_CLUSTER || reason == Reason.WIPED;
    }

    /**
     * Returns whether an empty founder may vote for a candidate that has entries, and has not recorded this disk. While a founder is
     * missing, those entries may be the beginning of a second log.
     */
    public boolean allowsVoteForEntries() {
        return reason != Reason.FOUNDER_MISSING;
    }

    /** Returns the reason as a clause that can follow "because". */
    public String describe() {
        return reason.describe(nodes.stream().map(NodeId::value).toList());
    }
}
