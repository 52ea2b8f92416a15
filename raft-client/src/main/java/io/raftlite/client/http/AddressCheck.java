package io.raftlite.client.http;

import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.Forwarding;
import io.raftlite.protocol.GroupPath;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import okhttp3.Response;

/**
 * The probe of a learned address: it passes if the node there belongs to the cluster behind the given endpoints. A member's name may
 * mean another cluster where the client runs, as {@code raft-lite-0} does in another namespace, or {@code localhost} beside a tunnel.
 *
 * <p>The address is asked for the disks of a group. Usually the client knows one of them, and that is all. Otherwise the endpoints decide:
 * they say which disks they find at that address, or if they cannot forward the question, which ones they have themselves. A process
 * belongs to one cluster, so one group decides for all groups of the port.
 */
final class AddressCheck {
    /** How many of a port's groups are tried if the group of the request decides nothing. */
    private static final int MAX_OTHER_GROUPS = 2;

    /** The node at the address has responded, but must get no request. */
    static final class Rejection extends IOException {
        private final boolean isOtherCluster;

        private Rejection(String reason, boolean isOtherCluster) {
            super(reason);
            this.isOtherCluster = isOtherCluster;
        }

        /** Returns whether the node is known to be of another cluster, and not only unconfirmed. */
        boolean isOtherCluster() {
            return isOtherCluster;
        }
    }

    private enum Verdict {
        SAME_CLUSTER,
        OTHER_CLUSTER,
        UNDECIDED
    }

    /**
     * What a node says about one group.
     *
     * @param isEmpty whether it has the group, but names no disks: it holds no log yet, or runs release 1.0
     * @param earlierDisks what its disks were called before a recovery
     */
    private record Identity(String disks, boolean isEmpty, String earlierDisks, boolean isForwarded) {
        private static Identity of(Response response) {
            String disks = KnownIncarnation.disksOf(response);
            return new Identity(
                    disks,
                    disks.isEmpty() && response.isSuccessful(),
                    Objects.requireNonNullElse(response.header(Forwarding.RECOVERED_HEADER), ""),
                    response.header(Forwarding.FORWARDED_HEADER) != null);
        }

        private boolean descendsFrom(String others) {
            return KnownDisks.overlap(disks, others) || KnownDisks.overlap(earlierDisks, others);
        }
    }

    private final HttpCaller caller;
    private final KnownDisks known;
    private final URI node;
    private final List<URI> endpoints;

    /** @param endpoints the given endpoints that work, the best first */
    AddressCheck(HttpCaller caller, KnownDisks known, URI node, List<URI> endpoints) {
        this.caller = caller;
        this.known = known;
        this.node = node;
        this.endpoints = endpoints;
    }

    /** Blocks, and throws a {@link Rejection}, or why the address does not respond. */
    void run() throws IOException {
        String wanted = Endpoint.groupPath(node);
        Verdict verdict = judge(wanted);
        List<String> others = verdict == Verdict.UNDECIDED ? otherGroups(wanted) : List.of();
        for (int i = 0; i < others.size() && verdict == Verdict.UNDECIDED; i++) {
            verdict = judge(others.get(i));
        }
        if (verdict == Verdict.OTHER_CLUSTER) {
            throw new Rejection("here, this address leads to another cluster than the endpoints do", true);
        }
        if (verdict == Verdict.UNDECIDED) {
            throw new Rejection("a server responds here, but no endpoint confirms that it is this member", false);
        }
    }

    private Verdict judge(String group) throws IOException {
        Identity found = caller.probe(node, group + ApiRoute.CLUSTER.path(), Identity::of);
        if (known.includesAny(group, found.disks)) {
            return Verdict.SAME_CLUSTER;
        }
        Verdict verdict = found.disks.isEmpty() && !found.isEmpty ? Verdict.UNDECIDED : askEndpoints(group, found);
        if (verdict == Verdict.SAME_CLUSTER) {
            known.note(group, found.disks);
        }
        return verdict;
    }

    private Verdict askEndpoints(String group, Identity found) {
        String path = group + ApiRoute.CLUSTER.path();
        for (URI endpoint : endpoints) {
            Optional<Identity> member = ask(endpoint, MemberRoutes.forwardPrefix(node) + path);
            if (member.filter(Identity::isForwarded).isPresent()) {
                return compare(found, member.get());
            }
            Optional<Identity> own = member.isEmpty() || found.isEmpty ? Optional.empty() : ask(endpoint, path);
            if (own.filter(cluster -> !cluster.disks.isEmpty()).isPresent()) {
                return found.descendsFrom(own.get().disks) ? Verdict.SAME_CLUSTER : Verdict.OTHER_CLUSTER;
            }
        }
        // An empty node has no data that a request could read or change. Once it has some, it refuses the known disks.
        return found.isEmpty || found.descendsFrom(known.of(group)) ? Verdict.SAME_CLUSTER : Verdict.UNDECIDED;
    }

    /** Compares the node that this client finds at the address with the member that the cluster finds there. */
    private static Verdict compare(Identity found, Identity member) {
        if (found.disks.isEmpty() || member.disks.isEmpty()) {
            return found.isEmpty && member.isEmpty ? Verdict.SAME_CLUSTER : Verdict.UNDECIDED;
        }
        return KnownDisks.overlap(found.disks, member.disks) ? Verdict.SAME_CLUSTER : Verdict.OTHER_CLUSTER;
    }

    private Optional<Identity> ask(URI endpoint, String path) {
        try {
            return Optional.of(caller.probe(endpoint, path, Identity::of));
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }

    /** Returns some groups that run at the address. Those with known disks come first, because they need no endpoint. */
    private List<String> otherGroups(String tried) throws IOException {
        NodeResponse list = caller.probe(
                node,
                ApiRoute.GROUPS_OF_NODE.path(),
                response -> NodeResponse.ofGroups(node, new String(HttpCaller.body(response), StandardCharsets.UTF_8)));
        return Json.objects(list.json(), "groups").stream()
                .filter(group -> !Json.isTrue(group, "orphan") && GroupPath.isName(Json.string(group, "name")))
                .map(group -> GroupPath.prefix(Json.string(group, "name")))
                .filter(group -> !group.equals(tried))
                .sorted(Comparator.comparing(group -> known.of(group).isEmpty()))
                .limit(MAX_OTHER_GROUPS)
                .toList();
    }
}
