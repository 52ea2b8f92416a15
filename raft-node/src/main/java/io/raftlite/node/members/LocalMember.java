package io.raftlite.node.members;

import io.raftlite.NodeId;
import io.raftlite.Status;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The member of a group that runs in this process, as seen by the classes of this package.
 *
 * @param name its name in the log
 * @param url its advertised address
 * @param statuses returns its status; the same object as long as nothing changes
 * @param addresses returns where a member was reached last
 * @param background runs tasks that block
 */
public record LocalMember(
        String name,
        URI url,
        String cluster,
        Supplier<Status> statuses,
        Function<NodeId, Optional<URI>> addresses,
        PeerApiClient peers,
        Executor background) {
    public Status status() {
        return statuses.get();
    }

    public Optional<URI> address(NodeId member) {
        return addresses.apply(member);
    }
}
