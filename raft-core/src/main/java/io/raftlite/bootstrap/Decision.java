package io.raftlite.bootstrap;

import io.raftlite.NodeId;
import java.util.List;

/**
 * The result of the {@link BootstrapRule}.
 *
 * @param nodes the nodes whose evidence has led to it, sorted by id
 * @param marksWiped whether the cluster had a log before this disk was created. The node must remember that, also after a restart
 */
public record Decision(Reason reason, List<NodeId> nodes, boolean marksWiped) {

    public Decision {
        nodes = List.copyOf(nodes);
    }

    static Decision of(Reason reason) {
        return new Decision(reason, List.of(), false);
    }

    static Decision of(Reason reason, List<NodeId> nodes) {
        return new Decision(reason, nodes, false);
    }

    public Reason.Action action() {
        return reason.action();
    }

    /** Returns the reason as a clause that can follow "because". */
    public String describe() {
        List<String> ids = nodes.stream().map(NodeId::value).toList();
        return reason.describe(ids.isEmpty() ? "a member" : String.join(" and ", ids));
    }
}
