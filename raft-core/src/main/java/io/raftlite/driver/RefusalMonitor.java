package io.raftlite.driver;

import io.raftlite.Clock;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Status;
import io.raftlite.driver.PeerRefusal.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says why a driver refuses the messages of a peer, which the protocol drops in silence. A refusal counts once it has lasted an election
 * timeout, because a late message of a disk that was replaced means nothing. It ends when the peer is admitted, or no longer calls. Only
 * the thread of the replica calls this class, except for {@link #current}.
 */
final class RefusalMonitor {

    private static final Logger logger = LoggerFactory.getLogger(ReplicaDriver.class);

    private static final int MAX_PEERS = 64;

    /** Longer than a transport backs off after a refusal. */
    private static final long GRACE_NANOS = 10_000_000_000L;

    static final String REPAIR = "call repair(…) for it at the leader";

    /** @param recorded the peer in the configuration at the first refusal */
    private record Seen(
            Reason reason,
            Optional<Member> recorded,
            long firstNanos,
            long lastNanos,
            @Nullable PeerRefusal reported) {}

    private final RaftConfig config;
    private final Clock clock;
    private final long recoveryIndex;
    private final long timeoutNanos;
    private final Map<NodeId, Seen> seen = new TreeMap<>();

    private volatile List<PeerRefusal> current = List.of();

    /** @param recoveryIndex see {@link MemberStorage#recoveryIndex} */
    RefusalMonitor(RaftConfig config, Clock clock, long recoveryIndex) {
        this.config = config;
        this.clock = clock;
        this.recoveryIndex = recoveryIndex;
        this.timeoutNanos = config.electionTimeout().toNanos();
    }

    /** Returns the lasting refusals, sorted by peer. Thread-safe. */
    List<PeerRefusal> current() {
        return current;
    }

    /** Records whether a message is refused, and returns why; null if it is not. */
    @Nullable
    Reason judge(Message message, Status status) {
        Envelope envelope = message.envelope();
        Reason reason = reason(envelope, status);
        if (reason != null) {
            refused(envelope.from(), reason, status);
        } else if (!seen.isEmpty() && envelope.handshake().isPresent() == message.isRequest()) {
            // A peer whose messages for another member arrive here also has some for this one.
            Seen before = seen.get(envelope.from());
            if (before != null && before.reason != Reason.MISDIRECTED) {
                seen.remove(envelope.from());
                publish();
            }
        }
        return reason;
    }

    private @Nullable Reason reason(Envelope envelope, Status status) {
        if (!envelope.to().equals(config.self())) {
            return Reason.MISDIRECTED;
        }
        if (!envelope.cluster().equals(config.cluster())) {
            return Reason.OTHER_CLUSTER;
        }
        if (envelope.from().equals(config.self())) {
            return Reason.SAME_ID;
        }
        Handshake sender = envelope.handshake().orElse(null);
        if (sender == null) {
            return null;
        }
        if (isOfLogBeforeRecovery(sender)) {
            return Reason.LOG_BEFORE_RECOVERY;
        }
        return switch (Handshake.of(status, config.incarnation(), envelope.from())
                .judge(sender, status.firstIndex(), status.committedConfigurationIndex())) {
            case OTHER_LOG -> Reason.OTHER_LOG;
            case RECEIVER_WIPED -> Reason.SELF_WIPED;
            case SENDER_WIPED -> Reason.PEER_WIPED;
            case ADMITTED, PRE_VOTES_ONLY -> null;
        };
    }

    /**
     * A node refuses the old members by its new cluster id. A driver keeps its id, because a new member has only the list of founders
     * to derive it from. So it goes by the jump: a survivor has no configuration entry before the first leader, and that leader's is
     * behind the jump.
     */
    private boolean isOfLogBeforeRecovery(Handshake sender) {
        return sender.configurationIndex() > 0 && sender.configurationIndex() < recoveryIndex;
    }

    /** Records a refusal, also one of the transport. */
    void refused(NodeId peer, Reason reason, Status status) {
        long now = clock.nanoTime();
        Seen before = seen.get(peer);
        if (before == null || before.reason != reason) {
            if (before != null || seen.size() < MAX_PEERS) {
                seen.put(peer, new Seen(reason, status.configuration().member(peer), now, now, null));
                publish();
            }
            return;
        }
        if (before.reported != null || now - before.firstNanos < timeoutNanos) {
            seen.put(peer, new Seen(reason, before.recorded, before.firstNanos, now, before.reported));
            return;
        }
        PeerRefusal refusal = new PeerRefusal(peer, reason, describe(peer, reason));
        logger.warn("{} [PEER] {}", config.name(), refusal.message());
        seen.put(peer, new Seen(reason, before.recorded, before.firstNanos, now, refusal));
        publish();
    }

    /** Forgets the peers that no longer call, or that were removed or replaced. A follower would not hear their successors. */
    void expire(Status status) {
        if (!seen.isEmpty() && seen.entrySet().removeIf(peer -> isOver(peer.getKey(), peer.getValue(), status))) {
            publish();
        }
    }

    private boolean isOver(NodeId peer, Seen refusal, Status status) {
        Optional<Long> before = refusal.recorded.map(Member::incarnation);
        Optional<Long> now = status.configuration().member(peer).map(Member::incarnation);
        boolean isFirstRecord = before.equals(Optional.of(0L)) && now.isPresent();
        return (!now.equals(before) && !isFirstRecord)
                || clock.nanoTime() - refusal.lastNanos > 4 * timeoutNanos + GRACE_NANOS;
    }

    private void publish() {
        current = seen.values().stream()
                .flatMap(peer -> Stream.ofNullable(peer.reported))
                .toList();
    }

    private String describe(NodeId peer, Reason reason) {
        NodeId self = config.self();
        return switch (reason) {
            case OTHER_CLUSTER ->
                self + " and " + peer + " are of different clusters; give all members the same cluster(…) name and the"
                        + " same list of founders, in which a member that joins later is not; then start the one that was"
                        + " wrong again, with its storage moved aside";
            case MISDIRECTED ->
                "a message between " + self + " and " + peer + " has reached another member than the one that it is"
                        + " for; correct the addresses in the transport";
            case SAME_ID -> "another member has the id " + self + "; give each member an id of its own";
            case OTHER_LOG ->
                self + " and " + peer
                        + " have different logs, because the cluster was recovered without one of them, or"
                        + " bootstrapped twice; keep the recovered side, or else the one with the data that you need, and"
                        + " start the members of the other with join(), after moving their storage aside";
            case LOG_BEFORE_RECOVERY ->
                peer + " has the log from before the recovery of " + self
                        + "; move its storage aside, start it with join(), and add it at the leader";
            case SELF_WIPED -> peer + " knows " + self + " with another disk; " + REPAIR;
            case PEER_WIPED -> self + " knows " + peer + " with another disk; " + REPAIR;
        };
    }
}
