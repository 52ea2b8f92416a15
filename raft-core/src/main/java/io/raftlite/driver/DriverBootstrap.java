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
import io.raftlite.bootstrap.DiskProbe;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.LocalState;
import io.raftlite.bootstrap.MemberBootstrap;
import io.raftlite.bootstrap.Reason;
import io.raftlite.bootstrap.RecoveryGuard;
import io.raftlite.bootstrap.RecoveryNotice;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

    /** The silence after which a member counts as unreachable. */
    private static final int ELECTION_TIMEOUTS = 10;

    private final RaftConfig config;
    private final Configuration initial;
    private final Bootstrap policy;
    private final Transport transport;
    private final Optional<DiskProbe> probe;
    private final Clock clock;
    private final Duration silence;
    private final long unreachableFromNanos;

    /** The last incarnation that was heard of each empty founder. */
    private final Map<NodeId, Long> incarnations = new TreeMap<>();

    private @Nullable MemberAssembly member;
    private @Nullable Status published;
    private boolean hasAsked;
    private long nextAnnouncementNanos;

    DriverBootstrap(
            RaftConfig config,
            Configuration initial,
            Bootstrap policy,
            Transport transport,
            Optional<DiskProbe> probe,
            Clock clock) {
        this.probe = probe;
        this.config = config;
        this.initial = initial;
        this.policy = policy;
        this.transport = transport;
        this.clock = clock;
        this.silence = config.electionTimeout().multipliedBy(ELECTION_TIMEOUTS);
        this.unreachableFromNanos = clock.nanoTime() + silence.toNanos();
    }

    void start(MemberAssembly assembly) {
        member = assembly;
        published = assembly.replica().status();
    }

    private MemberBootstrap bootstrap() {
        return Objects.requireNonNull(member).bootstrap();
    }

    RecoveryGuard recovery() {
        return bootstrap().recovery();
    }

    private Status status() {
        return Objects.requireNonNull(published);
    }

    /** Takes the status after a step, and sends the announcements that are due. There are two steps in each election timeout at least. */
    void follow(Status now) {
        published = now;
        if (!hasAsked && isEmptyFounder()) {
            hasAsked = true;
            bootstrap().ask();
        }
        if (now.logId() != 0 && !now.isLeader() && clock.nanoTime() >= nextAnnouncementNanos) {
            nextAnnouncementNanos = clock.nanoTime() + config.electionTimeout().toNanos() / 2;
            ask();
        }
    }

    private boolean isEmptyFounder() {
        return !config.joined() && LocalState.Stage.isUnfounded(status());
    }

    @Override
    public void ask() {
        status().configuration().voters().stream()
                .filter(voter -> !voter.equals(config.self()))
                .forEach(this::announceTo);
    }

    private void announceTo(NodeId peer) {
        long session = incarnations.getOrDefault(peer, 0L);
        Envelope envelope = new Envelope(config.cluster(), config.self(), peer, config.incarnation(), session, 0)
                .with(Handshake.of(status(), config.incarnation(), peer));
        transport.send(new Message.PreVoteRequest(envelope, 0, EntryId.ZERO));
    }

    /** Responds to a refused request with an announcement, so that its sender notices the refusal too. */
    void explainRefusal(Message message) {
        NodeId sender = message.envelope().from();
        if (message.isRequest() && !isAnnouncement(message) && !sender.equals(config.self())) {
            announceTo(sender);
        }
    }

    private static boolean isAnnouncement(Message message) {
        return message instanceof Message.PreVoteRequest && message.term() == 0;
    }

    /** Takes what a message of this cluster shows, and returns whether it is one for the replica. Throws the cause if the member must halt. */
    boolean gather(Message message) {
        Envelope envelope = message.envelope();
        Handshake sender = envelope.handshake().orElse(null);
        boolean isOfLeader = message instanceof Message.Heartbeat || message instanceof Message.AppendRequest;
        if (isOfLeader) {
            nextAnnouncementNanos = clock.nanoTime() + config.electionTimeout().toNanos();
        }
        if (sender != null && Evidence.showsLog(sender)) {
            onLog(message, sender, isOfLeader);
        } else if (showsEmptyLog(message)) {
            onEmptyLog(message);
        }
        return !isAnnouncement(message);
    }

    private void onLog(Message message, Handshake sender, boolean isOfLeader) {
        NodeId peer = message.envelope().from();
        Handshake own = Handshake.of(status(), config.incarnation(), peer);
        if (!own.isCalledWipedBy(sender) && !isEmptyFounder()) {
            return;
        }
        Evidence evidence = Evidence.ofCaller(own, sender, true, isOfLeader);
        bootstrap().onCall(peer, evidence);
        // A response never expires, so it is recorded only where a founder that stops responding must keep this one
        // waiting.
        if (policy() == Bootstrap.ALL
                && isAnnouncement(message)
                && message.envelope().session() == config.incarnation()) {
            bootstrap().onResponse(peer, evidence);
        }
    }

    /** A pre-vote is granted only to a log that is as complete as the voter's. */
    private boolean showsEmptyLog(Message message) {
        return message instanceof Message.PreVoteRequest request
                ? request.lastLog().index() == 0
                : message instanceof Message.PreVoteResponse response
                        && response.granted()
                        && status().lastIndex() == 0;
    }

    private void onEmptyLog(Message message) {
        Envelope envelope = message.envelope();
        NodeId peer = envelope.from();
        if (!isEmptyFounder()) {
            if (message.isRequest() && Evidence.showsLog(Handshake.of(status(), config.incarnation(), peer))) {
                if (initial.isVoter(peer)) {
                    incarnations.put(peer, envelope.incarnation());
                }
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
            bootstrap().onResponse(peer, Evidence.EMPTY);
        } else if (isNew) {
            bootstrap().onResponse(peer, Evidence.STARTING);
        }
        if (isNew) {
            announceTo(peer);
        }
    }

    /** Takes what a transport has learned. A founder that is not up yet gets the same time as with any other transport. */
    void onResponse(NodeId founder, Evidence evidence) {
        if (!evidence.isUnknown() || clock.nanoTime() >= unreachableFromNanos) {
            bootstrap().onResponse(founder, evidence);
        }
    }

    void onCall(NodeId caller, Evidence evidence) {
        bootstrap().onCall(caller, evidence);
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
    public boolean reportsDisks() {
        return probe.isPresent();
    }

    @Override
    public void askMembers(RecoveryNotice notice) {
        probe.ifPresent(members -> members.askMembers(notice));
    }

    @Override
    public BootstrapGuard.Timeouts timeouts() {
        return new BootstrapGuard.Timeouts(silence, silence);
    }

    @Override
    public boolean needsPermit() {
        return false;
    }

    @Override
    public RuntimeException cause(Decision decision, Evidence witness) {
        return new IllegalStateException(decision.describe()
                + ", so it has bootstrapped a second cluster; move its storage aside, start it with join(), and "
                + RefusalMonitor.REPAIR);
    }

    @Override
    public String advice(Reason reason) {
        return switch (reason) {
            case FOUNDER_MISSING -> "start all founders";
            case WIPED -> RefusalMonitor.REPAIR;
            default ->
                "if that cluster has continued without this member, move its storage aside, start it with join(), and"
                        + " add it at the leader";
        };
    }
}
