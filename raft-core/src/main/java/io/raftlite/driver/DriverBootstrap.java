package io.raftlite.driver;

import io.raftlite.Bootstrap;
import io.raftlite.Clock;
import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Status;
import io.raftlite.Transport;
import io.raftlite.bootstrap.BootstrapGuard;
import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.LocalState;
import io.raftlite.bootstrap.MemberBootstrap;
import io.raftlite.bootstrap.Reason;
import io.raftlite.replica.LogLimit;
import io.raftlite.replica.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the evidence for the bootstrap rule from messages alone, because a {@link Transport} reports no refusals. The pre-votes of a
 * member with data may come too late, or never:
 *
 * <pre>
 *   A, B   empty      elect each other after 500 ms
 *   C      1 1 1      asks for pre-votes after 900 ms; with priority 0, or without a vote, not at all
 * </pre>
 *
 * So members announce what they have: while they are empty or have no leader, and in response to an empty one. An announcement is a
 * pre-vote request for term 0, which only carries the handshake. Its session is the last incarnation heard from the receiver, so that
 * the receiver can tell it from an announcement that is older than its disk. Only the thread of the replica calls this class.
 */
final class DriverBootstrap implements MemberBootstrap.Host {

    private static final Logger logger = LoggerFactory.getLogger(DriverBootstrap.class);

    /** The silence after which a member counts as unreachable. */
    private static final int ELECTION_TIMEOUTS = 10;

    private final RaftConfig config;
    private final Configuration initial;
    private final Bootstrap policy;
    private final MemberStorage storage;
    private final Transport transport;
    private final ReplicaLoop loop;
    private final Clock clock;
    private final long recoveryIndex;
    private final long unreachableFromNanos;
    private final MemberBootstrap bootstrap;

    /** The last incarnation that was heard of each empty founder. */
    private final Map<NodeId, Long> incarnations = new TreeMap<>();

    private Status status;
    private boolean hasAsked;
    private boolean hasLoggedOldMember;
    private long nextAnnouncementNanos;

    DriverBootstrap(
            RaftConfig config,
            Configuration initial,
            Bootstrap policy,
            MemberStorage storage,
            Transport transport,
            ScheduledLoop loop,
            Replica replica) {
        this.config = config;
        this.initial = initial;
        this.policy = policy;
        this.storage = storage;
        this.transport = transport;
        this.loop = loop;
        this.clock = loop.clock();
        this.recoveryIndex = storage.recoveryIndex();
        this.status = replica.status();
        Duration silence = config.electionTimeout().multipliedBy(ELECTION_TIMEOUTS);
        this.unreachableFromNanos = clock.nanoTime() + silence.toNanos();
        MemberBootstrap.Settings settings = new MemberBootstrap.Settings(
                config, initial, new BootstrapGuard.Timeouts(silence, silence), storage.isWiped(), true, LogLimit.NONE);
        this.bootstrap = new MemberBootstrap(settings, this, replica, clock);
    }

    /** Takes the status after a step, and sends the announcements that are due. There are two steps in each election timeout at least. */
    void follow(Status now) {
        status = now;
        bootstrap.follow(now);
        if (!hasAsked && isEmptyFounder()) {
            hasAsked = true;
            bootstrap.ask();
        }
        if (now.logId() != 0 && !now.isLeader() && clock.nanoTime() >= nextAnnouncementNanos) {
            nextAnnouncementNanos = clock.nanoTime() + config.electionTimeout().toNanos() / 2;
            ask();
        }
    }

    private boolean isEmptyFounder() {
        return !config.joined() && LocalState.Stage.isUnfounded(status);
    }

    @Override
    public void ask() {
        status.configuration().voters().stream()
                .filter(voter -> !voter.equals(config.self()))
                .forEach(this::announceTo);
    }

    private void announceTo(NodeId peer) {
        long session = incarnations.getOrDefault(peer, 0L);
        Envelope envelope = new Envelope(config.cluster(), config.self(), peer, config.incarnation(), session, 0)
                .with(Handshake.of(status, config.incarnation(), peer));
        transport.send(new Message.PreVoteRequest(envelope, 0, EntryId.ZERO));
    }

    /** Returns whether a message may reach the replica. Throws the cause if the member must halt. */
    boolean passes(Message message) {
        Envelope envelope = message.envelope();
        if (!envelope.cluster().equals(config.cluster()) || !envelope.to().equals(config.self())) {
            // The replica says why it drops the message.
            return true;
        }
        Handshake sender = envelope.handshake().orElse(null);
        if (sender != null && isOfLogBeforeRecovery(envelope.from(), sender)) {
            return false;
        }
        boolean isOfLeader = message instanceof Message.Heartbeat || message instanceof Message.AppendRequest;
        if (isOfLeader) {
            nextAnnouncementNanos = clock.nanoTime() + config.electionTimeout().toNanos();
        }
        if (sender != null && Evidence.showsLog(sender)) {
            onLog(envelope.from(), sender, isOfLeader);
        } else if (showsEmptyLog(message)) {
            onEmptyLog(message);
        }
        boolean isAnnouncement = message instanceof Message.PreVoteRequest && message.term() == 0;
        return !isAnnouncement && bootstrap.passes(message);
    }

    /**
     * A node refuses the old members by its new cluster id. A driver keeps its id, because a new member has only the list of founders
     * to derive it from. So it goes by the jump: a survivor has no configuration entry before the first leader, and that leader's is
     * behind the jump.
     */
    private boolean isOfLogBeforeRecovery(NodeId peer, Handshake sender) {
        boolean isOld = sender.configurationIndex() > 0 && sender.configurationIndex() < recoveryIndex;
        if (isOld && !hasLoggedOldMember) {
            hasLoggedOldMember = true;
            logger.warn(
                    "{} [MEMBER] refuses {}, which has the log from before the recovery; stop it, and start it with"
                            + " join() and an empty storage; this is logged once",
                    config.name(),
                    peer);
        }
        return isOld;
    }

    private void onLog(NodeId peer, Handshake sender, boolean isOfLeader) {
        boolean knowsOtherDisk = sender.peerIncarnation() != 0 && sender.peerIncarnation() != config.incarnation();
        if (knowsOtherDisk || isEmptyFounder()) {
            Handshake own = Handshake.of(status, config.incarnation(), peer);
            bootstrap.onCall(peer, Evidence.ofCaller(own, sender, true, isOfLeader));
        }
    }

    /** A pre-vote is granted only to a log that is as complete as the voter's. */
    private boolean showsEmptyLog(Message message) {
        return message instanceof Message.PreVoteRequest request
                ? request.lastLog().index() == 0
                : message instanceof Message.PreVoteResponse response && response.granted() && status.lastIndex() == 0;
    }

    private void onEmptyLog(Message message) {
        Envelope envelope = message.envelope();
        NodeId peer = envelope.from();
        if (!isEmptyFounder()) {
            if (message.isRequest() && Evidence.showsLog(Handshake.of(status, config.incarnation(), peer))) {
                announceTo(peer);
            }
            return;
        }
        if (!initial.isVoter(peer)) {
            return;
        }
        Long before = incarnations.put(peer, envelope.incarnation());
        boolean isNew = before == null || before != envelope.incarnation();
        if (envelope.session() == config.incarnation()) {
            bootstrap.onResponse(peer, Evidence.EMPTY);
        } else if (isNew) {
            bootstrap.onResponse(peer, Evidence.STARTING);
        }
        if (isNew) {
            announceTo(peer);
        }
    }

    /** Takes what a transport has learned. A founder that is not up yet gets the same time as with any other transport. */
    void onResponse(NodeId founder, Evidence evidence) {
        if (!evidence.isUnknown() || clock.nanoTime() >= unreachableFromNanos) {
            bootstrap.onResponse(founder, evidence);
        }
    }

    void onCall(NodeId caller, Evidence evidence) {
        bootstrap.onCall(caller, evidence);
    }

    @Override
    public Bootstrap policy() {
        return policy;
    }

    @Override
    public LocalState.Origin origin(Status now) {
        return LocalState.Origin.NOTHING;
    }

    @Override
    public void release(Message message) {
        loop.receive(message);
    }

    @Override
    public void markWiped(String reason) throws IOException {
        storage.markWiped(reason);
    }

    @Override
    public RuntimeException condemn(Decision decision, Evidence witness) {
        String reason = decision.describe() + ", so it has bootstrapped a second cluster; " + advice(Reason.WIPED);
        storage.condemn(reason);
        return new IllegalStateException(reason);
    }

    @Override
    public String advice(Reason reason) {
        return switch (reason) {
            case FOUNDER_MISSING -> "start all founders";
            case WIPED -> "remove it at the leader, start it with join() and an empty storage, and add it again";
            default ->
                "if that cluster has continued without this member, start it with join() and an empty storage, and"
                        + " add it at the leader";
        };
    }
}
