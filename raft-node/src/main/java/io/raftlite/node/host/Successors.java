package io.raftlite.node.host;

import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.engine.Engine;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Chooses the next leaders for one planned handover of a node's groups. The core can choose too, but knows neither which nodes take
 * leaderships nor where the other groups go. Asks each other node at most once. Not thread-safe.
 */
public final class Successors {
    /** Under load, the slower follower always lacks some committed entries. */
    private static final long MAX_LAG = 10_000;

    private final long timeoutNanos;
    private final Function<URI, Optional<LeadershipDrain.Peer>> ask;
    private final Map<String, Boolean> takers = new HashMap<>();
    private int chosen;

    public Successors(NodeConfig config, Function<URI, Optional<LeadershipDrain.Peer>> ask) {
        this.timeoutNanos = config.electionTimeout().toNanos();
        this.ask = ask;
    }

    /**
     * Returns a voter that can serve the group, at a node that takes leaderships; {@link NodeId#NONE} if there is none. Blocks.
     *
     * @param minAppliedIndex what the voter must have applied; 0 if the handover cannot wait
     */
    public NodeId of(Engine group, long minAppliedIndex) {
        List<NodeId> best = mostAdvanced(
                group.status(),
                timeoutNanos,
                peer -> appliedIndex(peer) >= minAppliedIndex
                        && group.address(peer.id())
                                .filter(this::takesLeadership)
                                .isPresent());
        return best.isEmpty() ? NodeId.NONE : best.get(chosen++ % best.size());
    }

    private boolean takesLeadership(URI member) {
        return takers.computeIfAbsent(
                member.getRawAuthority(),
                node -> ask.apply(member)
                        .filter(LeadershipDrain.Peer::takesLeadership)
                        .isPresent());
    }

    /** Returns the willing voters that have applied most. A new leader serves only after it has applied its whole log. */
    static List<NodeId> mostAdvanced(Status status, long timeoutNanos, Predicate<Status.Peer> isWilling) {
        List<Status.Peer> able = status.peers().stream()
                .filter(peer -> status.configuration().isIncomingVoter(peer.id())
                        && peer.silenceNanos() < timeoutNanos
                        && !peer.installing()
                        && peer.matchIndex() >= status.commitIndex() - MAX_LAG
                        && isWilling.test(peer))
                .toList();
        long most = able.stream().mapToLong(Successors::appliedIndex).max().orElse(0);
        return able.stream()
                .filter(peer -> appliedIndex(peer) == most)
                .map(Status.Peer::id)
                .toList();
    }

    private static long appliedIndex(Status.Peer peer) {
        return peer.appliedIndex().orElse(0);
    }
}
