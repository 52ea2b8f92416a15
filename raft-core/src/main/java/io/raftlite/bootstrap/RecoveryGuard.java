package io.raftlite.bootstrap;

import io.raftlite.Clock;
import io.raftlite.Configuration;
import io.raftlite.EntryId;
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
import java.util.stream.Stream;

/**
 * Keeps a lost majority that returns from serving beside the recovered cluster. It only delays or drops messages, and makes a leader step
 * down, which the protocol always tolerates. Not thread-safe.
 *
 * <pre>
 *   A, C   {A B C}          had no power, and start again; they ask B before they vote
 *   B      {A B C} {B} x    responds that its disk has one more recovery
 * </pre>
 *
 * <p><b>The proof names a disk.</b> Cluster ids repeat, and a recovery changes the log id. But a disk that our configuration records has
 * had our log. If it counts more recoveries than we do, that log has continued without us.
 *
 * <p><b>A {@link BindingProof} stops every member that learns of it,</b> and the members forward it. Only an operator outranks it. That is
 * why the proof is no {@link io.raftlite.Outdated}, which would be final.
 *
 * <p><b>Any other recovery may be a drill:</b> one that release 1.7 has stored, one of a driver, or at another address. Its proof stops only a member that
 * has known no leader since its start. One that has a leader <em>overrules</em> it, and says so in its requests. The {@link KnownRecovery} also mirrors a binding proof.
 *
 * @hidden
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
    private final Consumer<RecoveryNotice> ask;

    private final Map<NodeId, PeerDisk> responses = new TreeMap<>();

    /** The disk whose recovery each member has overruled, or 0. */
    private final Map<NodeId, Long> overruledBy = new TreeMap<>();

    /** The latest message of each member and kind that waits for the responses. */
    private final List<Message> held = new ArrayList<>(0);

    private Status status;
    private Optional<KnownRecovery> known;
    private BindingProof binding;
    private boolean isStarting;
    private boolean hasLostLeader;
    private boolean awaitsResponses;
    private boolean hasNews = true;
    private long deadlineNanos = Long.MAX_VALUE;
    private long pendingDeadlineNanos = Long.MAX_VALUE;
    private long nextAskNanos = Long.MIN_VALUE;
    private RecoveryNotice announced = RecoveryNotice.NONE;

    /**
     * @param first the status before the first step
     * @param release receives the messages that were held back, once they may pass
     * @param ask see {@link MemberBootstrap.Host#askMembers}
     */
    RecoveryGuard(
            Status first,
            Optional<KnownRecovery> stored,
            BindingProof storedProof,
            Duration electionTimeout,
            Clock clock,
            Consumer<Message> release,
            Consumer<RecoveryNotice> ask) {
        this.status = first;
        this.known = stored.filter(this::isOfThisLog);
        // A directory that release 1.7 has reinstated after a rollback still has the proof. If that proof holds,
        // the survivor gives it again.
        this.binding = storedProof.binds() && !isLeftBehind() ? storedProof.onlyOutranked() : storedProof;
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
        ask.accept(announced);
        hasNews = true;
    }

    /** See {@link EvidenceListener#onProof}. */
    public void onProof(BindingProof proof) {
        merge(proof);
        hasNews = true;
    }

    private void merge(BindingProof proof) {
        boolean wasBound = isBound();
        binding = binding.merge(proof);
        if (isBound()) {
            known = binding.binding()
                    .map(survivor -> new KnownRecovery(
                            survivor.disk(), status.configuration().recoveries(), false));
        } else if (wasBound) {
            known = known.map(KnownRecovery::overruled);
        }
    }

    /** Takes the status after a step. Cheap while nothing changes. */
    @SuppressWarnings("ReferenceEquality") // Most steps keep the object of the configuration.
    void follow(Status now) {
        hasNews |=
                now.configuration() != status.configuration() || !now.leader().equals(status.leader());
        followLeader(now);
        status = now;
        isStarting &= now.leader().isNone();
        if (hasNews) {
            hasNews = false;
            learn();
            announce();
        }
        // The requests of a bound member spread its proof, and the responses bring a reinstatement.
        if ((isBound() || hasLostLeader || (isStarting && !isLeftBehind())) && clock.nanoTime() >= nextAskNanos) {
            deadlineNanos = Math.min(deadlineNanos, clock.nanoTime() + ELECTION_TIMEOUTS * timeoutNanos);
            nextAskNanos = clock.nanoTime() + timeoutNanos;
            ask.accept(announced);
        }
        if (awaitsResponses && hasWaitedEnough()) {
            awaitsResponses = false;
            held.forEach(release);
            held.clear();
        }
    }

    /** A pre-vote never goes to a recovered learner, so a member asks all others if no ordinary failover replaces its leader. */
    private void followLeader(Status now) {
        if (!now.leader().isNone() || !now.configuration().contains(now.self())) {
            hasLostLeader = false;
        } else if (!status.leader().isNone()) {
            hasLostLeader = true;
            nextAskNanos = clock.nanoTime() + timeoutNanos;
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
        return recordedPeers()
                .filter(peer -> peer.incarnation() != knownDisk)
                .anyMatch(peer ->
                        responses.getOrDefault(peer.id(), PeerDisk.UNKNOWN).isPending());
    }

    private void learn() {
        Configuration members = status.configuration();
        responses.keySet().removeIf(id -> !members.contains(id));
        overruledBy.keySet().removeIf(id -> !members.contains(id));
        recordedPeers()
                .filter(peer -> !bindsAt(peer).equals(EntryId.ZERO))
                .forEach(peer -> merge(BindingProof.of(peer.incarnation(), bindsAt(peer))));
        if (!isBound()) {
            learnOverrulable(members);
        }
    }

    private EntryId bindsAt(Member peer) {
        PeerDisk disk = responses.getOrDefault(peer.id(), PeerDisk.UNKNOWN);
        return isRecovered(peer) && !disk.isPending() ? disk.bindsAt() : EntryId.ZERO;
    }

    private void learnOverrulable(Configuration members) {
        known = known.filter(this::isOfThisLog).filter(own -> !own.isOverruled() || !isBack(own.survivorDisk()));
        // The record of a survivor that was removed stays only for the members that have missed the removal.
        if (known.filter(KnownRecovery::isOverruled)
                .flatMap(own -> own.survivorIn(members))
                .isPresent()) {
            return;
        }
        Optional<KnownRecovery> overruled = recordedPeers()
                .filter(this::isOverruled)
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

    /** A binding recovery that does not bind this member was outranked. */
    private boolean isOverruled(Member survivor) {
        return !bindsAt(survivor).equals(EntryId.ZERO)
                || (overruledBy.containsValue(survivor.incarnation()) && !isBack(survivor.incarnation()));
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
        RecoveryNotice notice = new RecoveryNotice(disk, binding);
        if (!notice.equals(announced)) {
            announced = notice;
            ask.accept(notice);
        }
    }

    /** Returns whether a message may reach the replica now. If not, it is dropped, or released later. */
    boolean passes(Message message) {
        if (isBound()) {
            // A request for term 0 only asks for the headers, which have the proof.
            return message instanceof Message.PreVoteRequest && message.term() == 0;
        }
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

    boolean isBound() {
        return binding.binds();
    }

    /** Returns the binding proof, which this member must keep through a restart. */
    public BindingProof binding() {
        return binding;
    }

    /** Returns whether a proof of either kind keeps this member from serving. */
    boolean isLeftBehind() {
        return known.isPresent() && !known.get().isOverruled();
    }

    /** Returns what this member must keep through a restart. */
    public Optional<KnownRecovery> known() {
        return known;
    }
}
