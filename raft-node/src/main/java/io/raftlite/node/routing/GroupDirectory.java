package io.raftlite.node.routing;

import io.raftlite.node.api.ServedNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What this node knows about where groups run. It may be outdated. No method blocks. */
public interface GroupDirectory {
    /** Returns the member of a group at this node. */
    Optional<ServedNode> local(String group);

    /** Returns whether a group runs the key-value store at this node. */
    boolean isLocalStore(String group);

    /** Returns the ports of the other nodes that may run a group. */
    List<String> otherHosts(String group);

    /** Returns what distinguishes a group from earlier ones with its name; empty if the catalog does not list it. */
    String id(String group);

    /** Returns whether the current catalog lacks a group, and this node is not about to start it. Never fails. */
    CompletableFuture<Boolean> isAbsent(String group);
}
