package io.raftlite.node.cluster;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.client.MemberClient;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.node.access.MemberCredentials;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.host.NodeSecurity;
import io.raftlite.node.threads.Lazy;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.Forwarding;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;

/** The ordinary client, with which a node calls groups at other nodes. It keeps the sessions of the groups that were used last. Thread-safe. */
final class RemoteGroups implements AutoCloseable {
    /** A group that is dropped completes its open calls, and opens new sessions at its next use. */
    private static final int MAX_GROUPS = 1_024;

    private record Group(String id, List<String> nodes, RaftClient client) {}

    private final UnaryOperator<String> ids;

    // Guarded by this object.
    private final SequencedMap<String, Group> used = new LinkedHashMap<>(16, 0.75f, true);
    private final Lazy<RaftClient> client;
    private boolean isClosed;

    /** @param ids returns the id that a group has in the catalog now; empty if it has none */
    RemoteGroups(Supplier<RaftClient> connect, UnaryOperator<String> ids) {
        this.client = new Lazy<>(connect);
        this.ids = ids;
    }

    static RaftClient connect(NodeHost host, Duration timeout) {
        NodeSecurity security = host.security();
        MemberCredentials credentials = new MemberCredentials(security.tokens());
        return MemberClient.connect(
                host.config().advertise(),
                timeout,
                security.peers().atLeast(timeout.dividedBy(3)),
                http -> security.apiCalls().applyTo(http).addInterceptor(chain -> withProof(chain, credentials)));
    }

    /** A node without the group must refuse the request, because it could not forward the proof. */
    private static Response withProof(Interceptor.Chain chain, MemberCredentials credentials) throws IOException {
        Request.Builder request = chain.request().newBuilder().header(Forwarding.HOPS_HEADER, "false");
        return chain.proceed(credentials.addTo(request).build());
    }

    /** Returns the client of a group, whose endpoints are these nodes. Calls that are open while the group moves learn its new nodes from the old ones. */
    synchronized RaftClient of(String name, List<String> nodes) {
        if (isClosed) {
            throw stopped();
        }
        String id = ids.apply(name);
        Group group = used.get(name);
        if (group == null || !group.id.equals(id) || !group.nodes.equals(nodes)) {
            group = new Group(
                    id,
                    nodes,
                    MemberClient.group(client.get(), name, nodes, () -> !id.isEmpty() && !id.equals(ids.apply(name))));
            used.put(name, group);
        }
        if (used.size() > MAX_GROUPS) {
            used.pollFirstEntry();
        }
        return group.client;
    }

    static RaftException stopped() {
        return new RaftException.NodeStopped("this node has stopped");
    }

    static RaftException refusalOfStore() {
        return new Rejected("the group runs the key-value store, which takes no typed commands; use RaftClient");
    }

    /** Returns the exception that a member in this process would have given. */
    RaftException reason(RaftClientException failure) {
        String detail = String.valueOf(failure.getMessage());
        return switch (failure.code()) {
            case ErrorCodes.ALREADY_SEEN -> new Rejected(Rejected.Reason.ALREADY_SEEN, detail);
            case ErrorCodes.RESTORED -> Rejected.beforeRestore(detail);
            case String _
            when failure instanceof RaftClientException.OutcomeUnknown -> new RaftException.OutcomeUnknown(detail);
            case ClientCodes.CLOSED -> isClosed() ? stopped() : new Rejected("the group was deleted during this call");
            case ErrorCodes.CONFLICT -> new Rejected(Rejected.Reason.CONFLICT, detail);
            case ClientCodes.CONDITION_UNMET -> Rejected.conditionUnmet(detail);
            case String _
            when failure instanceof RaftClientException.Unavailable -> new RaftException.NotLeader(NodeId.NONE);
            case String _ when failure.isRetryable() -> new RaftException.Overloaded(detail);
            case ErrorCodes.TOO_LARGE -> new Rejected(Rejected.Reason.TOO_LARGE, detail);
            case ErrorCodes.NO_SUCH_PATH -> refusalOfStore();
            case ErrorCodes.UNAUTHORIZED ->
                new Rejected(
                        "another node does not take this one for a member; give all nodes the same file of tokens");
            default -> new Rejected(detail);
        };
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Fails the open calls. */
    @Override
    public void close() {
        List<Group> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(used.values());
        }
        open.forEach(group -> group.client.close());
        client.ifCreated().ifPresent(RaftClient::close);
    }
}
