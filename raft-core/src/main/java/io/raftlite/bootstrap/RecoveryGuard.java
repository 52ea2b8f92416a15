package io.raftlite.bootstrap;

import io.raftlite.Clock;
import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Keeps a lost majority that returns from electing a leader beside the recovered cluster. It only delays or drops the messages of
 * elections, which the protocol always tolerates. Not thread-safe.
 *
 * <pre>
 *   A, C   {A B C}          had no power, and start again; they ask B before they vote
 *   B      {A B C} {B} x    responds that its disk has one more recovery
 * </pre>
 *
 * <p><b>The proof names a disk.</b> Cluster ids repeat, and a recovery changes the log id. But a disk that our configuration records has
 * had our log. If it counts more recoveries than we do, that log has continued without us.
 *
 * <p><b>A drill gives the same proof,</b> and must not stop production. So the proof binds only a member that has known no leader since
 * its start. One that has a leader <em>overrules</em> it, and says so in its requests. The member that was down during the drill sees the
 * proof first, and the leader or that word later. That is why the proof is no {@link io.raftlite.Outdated}, which would be final.
 */
public final class RecoveryGuard {

    /**
     * How long a start waits for a member that runs, but is slow: in its first TLS handshake, in opening its log, or in completing its
     * recovery. The request to a dead member fails much earlier, which ends the wait.
     */
    private static final int ELECTION_TIMEOUTS = 10;

    private final long timeoutNanos;
    private final Clock clock;
    private final Consumer<Message> release;
    private final LongConsumer ask;

    private final Map<NodeId, PeerDisk> responses = new TreeMap<>();

    /** The disk whose recovery each member has overruled, or 0. */
    private final Map<NodeId, Long> overruledBy = new TreeMap<>();

    /** The latest message of each member and kind that waits for the responses. */
    private final List<Message> held = new ArrayList<>(0);

    private Status status;
    private Optional<KnownRecovery> known;
    private boolean isStarting;
    private boolean awaitsResponses;
    private boolean hasNews = true;
    private long deadlineNanos = Long.MAX_VALUE;
    private long pendingDeadlineNanos = Long.MAX_VALUE;
    private long nextAskNanos = Long.MIN_VALUE;
    private long announcedDisk;

    /**
     * @param first the status before the first step
     * @param release receives the messages that were held back, once they may pass
     * @param ask see {@link MemberBootstrap.Host#askMembers}
     */
    RecoveryGuard(
            Status first,
            Optional<KnownRecovery> stored,
            Duration electionTimeout,
            Clock clock,
            Consumer<Message> release,
            LongConsumer ask) {
        this.status = first;
        this.known = stored.filter(this::isOfThisLog);
        this.timeoutNanos = electionTimeout.toNanos();
        this.clock = clock;
        this.release = release;
        this.ask = ask;
    }

    /** Makes a member with a log ask before its first election. */
    void askFirst() {
        isStarting = recordedPeers().findAny().isPresent();
        awaitsResponses = isStarting;
    }

    /** See {@link EvidenceListener#onDisk}. */
    public void onDisk(NodeId member, PeerDisk disk) {
        responses.put(member, disk);
        hasNews = true;
        // The message of an election may be next in this step.
        learn();
        if (isStarting && disk.isPending()) {
            pendingDeadlineNanos = Math.min(pendingDeadlineNanos, clock.nanoTime() + ELECTION_TIMEOUTS * timeoutNanos);
            awaitsResponses |= !hasWaitedEnough();
        }
    }

    /** See {@link EvidenceListener#onOverruled}. */
    public void onOverruled(NodeId member, long survivorDisk) {
        overruledBy.put(member, survivorDisk);
        // The survivor's last response may be from before that change.
        ask.accept(announcedDisk);
        hasNews = true;
    }

    /** Takes the status after a step. Cheap while nothing changes. */
    @SuppressWarnings("ReferenceEquality") // Most steps keep the object of the configuration.
    void follow(Status now) {
        hasNews |=
                now.configuration() != status.configuration() || !now.leader().equals(status.leader());
        status = now;
        isStarting &= now.leader().isNone();
        if (hasNews) {
            hasNews = false;
            learn();
            announce();
        }
        if (isStarting && !isLeftBehind() && clock.nanoTime() >= nextAskNanos) {
            deadlineNanos = Math.min(deadlineNanos, clock.nanoTime() + ELECTION_TIMEOUTS * timeoutNanos);
            nextAskNanos = clock.nanoTime() + timeoutNanos;
            ask.accept(announcedDisk);
        }
        if (awaitsResponses && hasWaitedEnough()) {
            awaitsResponses = false;
            held.forEach(release);
            held.clear();
        }
    }

    private boolean hasWaitedEnough() {
        if (!isStarting || isLeftBehind()) {
            return true;
        }
        if (hasPendingPeer()) {
            return clock.nanoTime() >= pendingDeadlineNanos;
        }
        return clock.nanoTime() >= deadlineNanos || recordedPeers().allMatch(peer -> responses.containsKey(peer.id()));
    }

    /** Returns whether a member may give a proof soon. That of a known drill would change nothing. */
    private boolean hasPendingPeer() {
        long knownDisk = known.map(KnownRecovery::survivorDisk).orElse(0L);
        return recordedPeers().filter(peer -> peer.incarnation() != knownDisk).anyMatch(peer -> responses
                .getOrDefault(peer.id(), PeerDisk.UNKNOWN)
                .isPending());
    }

    private void learn() {
        Configuration members = status.configuration();
        responses.keySet().removeIf(id -> !members.contains(id));
        overruledBy.keySet().removeIf(id -> !members.contains(id));
        known = known.filter(this::isOfThisLog).filter(own -> !own.isOverruled() || !isBack(own.survivorDisk()));
        // The record of a survivor that was removed stays only for the members that have missed the removal.
        if (known.filter(KnownRecovery::isOverruled)
                .flatMap(own -> own.survivorIn(members))
                .isPresent()) {
            return;
        }
        Optional<KnownRecovery> overruled = recordedPeers()
                .filter(peer -> overruledBy.containsValue(peer.incarnation()) && !isBack(peer.incarnation()))
                .findFirst()
                .map(peer -> new KnownRecovery(peer.incarnation(), members.recoveries(), true));
        Optional<KnownRecovery> proof = isLeftBehind()
                ? known
                : recordedPeers()
                        .filter(this::isRecovered)
                        .findFirst()
                        .map(peer -> new KnownRecovery(peer.incarnation(), members.recoveries(), false));
        if (overruled.isPresent()) {
            known = overruled;
        } else if (proof.isPresent() && !status.leader().isNone()) {
            known = proof.map(KnownRecovery::overruled);
        } else if (proof.isPresent() && isStarting) {
            known = proof;
        }
    }

    private boolean isOfThisLog(KnownRecovery recovery) {
        return recovery.recoveries() == status.configuration().recoveries();
    }

    private boolean isRecovered(Member peer) {
        PeerDisk disk = responses.getOrDefault(peer.id(), PeerDisk.UNKNOWN);
        return disk.incarnation() == peer.incarnation()
                && !(disk.isPending() && status.leader().isNone())
                && disk.recoveries() > status.configuration().recoveries();
    }

    /** Returns whether a drill has ended with a copy of the directory from before it. The next recovery of that disk counts again. */
    private boolean isBack(long survivorDisk) {
        return responses.containsValue(
                new PeerDisk(survivorDisk, status.configuration().recoveries()));
    }

    private Stream<Member> recordedPeers() {
        return status.configuration().members().stream()
                .filter(member ->
                        !member.id().equals(status.self()) && member.incarnation() != 0 && !member.isForgetful());
    }

    private void announce() {
        long disk = known.filter(KnownRecovery::isOverruled)
                .map(KnownRecovery::survivorDisk)
                .orElse(0L);
        if (disk != announcedDisk) {
            announcedDisk = disk;
            ask.accept(disk);
        }
    }

    /** Returns whether a message may reach the replica now. If not, it is dropped, or released later. */
    boolean passes(Message message) {
        if (!holdsElections() || !BootstrapGuard.isOfElection(message)) {
            return true;
        }
        NodeId sender = message.envelope().from();
        if (awaitsResponses && status.configuration().contains(sender)) {
            held.removeIf(older -> older.getClass() == message.getClass()
                    && older.envelope().from().equals(sender));
            held.add(message);
        }
        return false;
    }

    boolean holdsElections() {
        return awaitsResponses || isLeftBehind();
    }

    /** Returns whether the proof of a recovery binds this member. */
    boolean isLeftBehind() {
        return known.isPresent() && !known.get().isOverruled();
    }

    /** Returns what this member must keep through a restart. */
    public Optional<KnownRecovery> known() {
        return known;
    }
}
