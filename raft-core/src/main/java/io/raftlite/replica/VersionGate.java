package io.raftlite.replica;

import io.raftlite.Clock;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Raft;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.version.VersionEntry;
import io.raftlite.version.VersionPoll;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Raises the {@linkplain Versions version of the group} at its leader, and keeps commands of a higher one out of the log.
 *
 * <pre>
 *   a request, a command that needs it, a new group ─► ask the members ─► append ─► apply ─► the command passes
 *                                                            └─► refuse, and name who is behind or down
 * </pre>
 *
 * <p>A command passes only once the rise is applied, so it is committed, and no change of the leader can lose it. Asking the members
 * protects availability, not data: a member that does not know the version halts at its entry.
 */
final class VersionGate {
    /**
     * Later commands wait behind one that needs a rise. So a refusal is repeated without asking for this many times as long as the members
     * took, and for as long as a member has sent nothing since that poll. A member that hangs then delays the commands only once.
     */
    private static final int REFUSAL_FACTOR = 10;

    private static final long MAX_REFUSAL_NANOS = 10_000_000_000L;
    private static final long NEVER = Long.MAX_VALUE;
    private static final long NO_TERM = -1;

    /** @param firstPoll the number of the first poll that began after this request */
    private record Request(int version, CompletableFuture<Applied> result, long firstPoll, long deadlineNanos) {}

    private record Poll(long number, List<Member> others, long sinceNanos) {}

    private record Refusal(int version, RaftException cause, long askedNanos, long untilNanos) {}

    private final RaftConfig config;
    private final Raft raft;
    private final Clock clock;
    private final AppliedVersion applied;
    private final Versions declared;
    private final ProposalBatcher proposals;
    private final CompletionBatch completions;
    private final Executor loop;
    private final List<Request> requests = new ArrayList<>(0);

    private @Nullable VersionPoll members;
    private volatile boolean isNewGroup;
    private boolean isTyped;
    private long polls;

    // The state of one leadership, which begins when an entry of its term is applied.
    private long term = NO_TERM;
    private long sinceNanos;
    private long nextPollNanos;
    private boolean hasBegun;
    private int appended;
    private @Nullable Poll poll;
    private @Nullable Map<NodeId, VersionPoll.Known> responses;
    private @Nullable Refusal refusal;

    VersionGate(
            RaftConfig config,
            Raft raft,
            Clock clock,
            AppliedVersion applied,
            ProposalBatcher proposals,
            CompletionBatch completions,
            Executor loop) {
        this.config = config;
        this.raft = raft;
        this.clock = clock;
        this.applied = applied;
        this.declared = applied.declared().orElse(new Versions(1, 1));
        this.proposals = proposals;
        this.completions = completions;
        this.loop = loop;
    }

    void askWith(VersionPoll ofMembers) {
        members = ofMembers;
    }

    void markNewGroup(boolean isNew) {
        isNewGroup = isNew && declared.raisesNewGroups();
    }

    int size() {
        return requests.size();
    }

    /** See {@link Replica#useSchema}. */
    void markTyped(boolean hasSchema) {
        isTyped = hasSchema;
    }

    /** Returns whether a command can be too new. If not, nobody need look at it. One on bytes may need more than its program declares. */
    boolean checksCommands() {
        return isTyped ? isBehind() : applied.declared().isPresent();
    }

    private boolean isBehind() {
        return applied.inForce() < declared.latest();
    }

    /** See {@link Replica#awaitsFirstVersion}. */
    boolean awaitsFirstVersion() {
        return isNewGroup && !applied.hasCommands() && isBehind();
    }

    boolean isInForce(int version) {
        return version <= applied.inForce();
    }

    /** Records the term of the last applied entry. From its own term on, a leader knows all rises. */
    void applied(long entryTerm) {
        if (entryTerm != term) {
            term = entryTerm;
            sinceNanos = clock.nanoTime();
            nextPollNanos = sinceNanos;
            hasBegun = false;
            appended = 0;
            poll = null;
            refusal = null;
        }
    }

    /** Returns whether this is a new group whose first version is not in force yet. */
    boolean isBeginning() {
        return awaitsFirstVersion() && !(hasBegun && raft.leadsIn(term) && isInForce(appended));
    }

    /** Returns whether a command that needs this version must wait. */
    boolean holds(int needed) {
        if ((isInForce(needed) && !isBeginning()) || !raft.status().isLeader()) {
            return false;
        }
        return isBeginning() || !raft.leadsIn(term) || needed <= appended || !requests.isEmpty() || mayRiseFor(needed);
    }

    private boolean mayRiseFor(int neededByCommand) {
        return neededByCommand <= limitForCommands()
                && recentRefusal(neededByCommand).isEmpty();
    }

    private int limitForCommands() {
        return members == null ? 0 : declared.latest();
    }

    /** Returns why a command that does not {@linkplain #holds wait} is refused; empty if it passes. */
    Optional<RaftException> refusal(int needed) {
        if (isInForce(needed) && !isBeginning()) {
            return Optional.empty();
        }
        if (!raft.status().isLeader()) {
            return Optional.of(new RaftException.NotLeader(raft.status().leader()));
        }
        if (needed > declared.latest()) {
            return Optional.of(unknown(needed));
        }
        return Optional.of(
                refusal != null && needed <= limitForCommands()
                        ? refusal.cause
                        : conflict("the command needs version " + needed + ", and the group has " + applied.inForce()
                                + "; call raiseVersion once every member knows it"));
    }

    private Optional<Refusal> recentRefusal(int needed) {
        long now = clock.nanoTime();
        return Optional.ofNullable(refusal)
                .filter(last -> last.version <= needed)
                .filter(last -> now < last.untilNanos
                        || raft.status().peers().stream()
                                .anyMatch(peer -> peer.silenceNanos() > now - last.askedNanos));
    }

    private RaftException unknown(int version) {
        String known = applied.declared().isEmpty()
                ? "runs a program without versions"
                : "knows only version " + declared.latest();
        return conflict("the group cannot rise to version " + version + ": " + config.self() + " " + known);
    }

    static RaftException conflict(String reason) {
        return new RaftException.Rejected(RaftException.Rejected.Reason.CONFLICT, reason + "; nothing was done");
    }

    /** See {@link Replica#raiseVersion}. */
    void request(int version, CompletableFuture<Applied> result) {
        if (raft.status().isLeader() && version > declared.latest()) {
            completions.fail(result, unknown(version));
        } else {
            requests.add(new Request(
                    version,
                    result,
                    polls + 1,
                    clock.nanoTime() + config.requestTimeout().toNanos()));
        }
    }

    /**
     * Takes the next step of a rise, if one is wanted.
     *
     * @param needed the version that the first waiting command needs
     */
    void proceed(int needed) {
        if (!requests.isEmpty()) {
            requests.removeIf(this::tryEnd);
        }
        if (!mayAppend()) {
            poll = null;
            return;
        }
        int ofCommand = mayRiseFor(needed) ? needed : 0;
        Poll open = poll;
        if (open != null && (responses != null || clock.nanoTime() >= open.sinceNanos + pollNanos())) {
            poll = null;
            // A member that was added meanwhile has not been asked.
            if (ids(open.others).containsAll(ids(others()))) {
                decide(
                        open,
                        new MemberVersions(declared, others(), responses == null ? Map.of() : responses),
                        ofCommand);
                ofCommand = 0;
            }
        }
        if (poll == null
                && mayAppend()
                && (isBeginning() ? clock.nanoTime() >= nextPollNanos : !isInForce(ofCommand) || !requests.isEmpty())) {
            begin();
        }
    }

    private boolean mayAppend() {
        return isBehind() && raft.leadsIn(term) && raft.takesProposals() && isInForce(appended);
    }

    private long pollNanos() {
        return config.requestTimeout().toNanos() / 2;
    }

    private boolean tryEnd(Request request) {
        Status status = raft.status();
        if (isInForce(request.version)) {
            completions.complete(
                    request.result, new Applied(ByteBuffer.allocate(0), status.commitIndex(), status.term()));
        } else if (!status.isLeader()) {
            completions.fail(
                    request.result,
                    request.version <= appended && request.firstPoll <= polls
                            ? new RaftException.OutcomeUnknown("the leader has changed during the rise; ask again")
                            : new RaftException.NotLeader(status.leader()));
        } else if (clock.nanoTime() >= request.deadlineNanos) {
            completions.fail(
                    request.result,
                    new RaftException.OutcomeUnknown("the version has not risen within "
                            + config.requestTimeout().toMillis() + " ms; ask again"));
        } else {
            return false;
        }
        return true;
    }

    private void begin() {
        long number = ++polls;
        if (members == null) {
            // Nobody can be asked, so the program vouches for its members.
            int wanted = isBeginning() ? declared.latest() : requests.get(0).version;
            hasBegun = append(Math.min(wanted, declared.latest()));
            return;
        }
        poll = new Poll(number, others(), clock.nanoTime());
        responses = null;
        ask(responded -> {
            if (number == polls) {
                responses = responded.known();
            }
        });
    }

    boolean canAsk() {
        return members != null;
    }

    /** Asks the other members, and passes their responses on in a later loop iteration. */
    void ask(Consumer<MemberVersions> then) {
        List<Member> asked = others();
        var _ = Objects.requireNonNull(members)
                .ask(asked)
                .whenComplete((known, failure) -> loop.execute(
                        () -> then.accept(new MemberVersions(declared, asked, known == null ? Map.of() : known))));
    }

    String name(NodeId member) {
        return members == null ? member.value() : members.name(member);
    }

    /** Returns for how long a refusal is repeated after a poll of this duration. */
    long refusalNanos(long tookNanos) {
        return Math.min(MAX_REFUSAL_NANOS, config.heartbeat().toNanos() + REFUSAL_FACTOR * tookNanos);
    }

    private List<Member> others() {
        return raft.status().configuration().members().stream()
                .filter(member -> !member.id().equals(config.self()))
                .toList();
    }

    private static List<NodeId> ids(List<Member> some) {
        return some.stream().map(Member::id).toList();
    }

    private void decide(Poll ended, MemberVersions known, int ofCommand) {
        long now = clock.nanoTime();
        if (isBeginning()) {
            // A founder that stays away has no data yet, and must not leave the group with its oldest rules.
            nextPollNanos = now + config.heartbeat().toNanos();
            int first = known.common();
            boolean isDecided =
                    known.isComplete() || isInForce(first) || (now - sinceNanos >= pollNanos() && hasMajority(known));
            hasBegun = isDecided && append(first);
            return;
        }
        Optional<RaftException> ofWaiting = objection(known, ofCommand);
        long pauseNanos = refusalNanos(now - ended.sinceNanos);
        refusal = ofWaiting
                .map(cause -> new Refusal(ofCommand, cause, ended.sinceNanos, now + pauseNanos))
                .orElse(refusal);
        int wanted = ofWaiting.isEmpty() ? ofCommand : 0;
        for (Request request : List.copyOf(requests)) {
            if (request.firstPoll > ended.number) {
                break;
            }
            Optional<RaftException> cause = objection(known, request.version);
            if (cause.isPresent()) {
                requests.remove(request);
                completions.fail(request.result, cause.get());
            } else {
                wanted = Math.max(wanted, request.version);
            }
        }
        var _ = append(wanted);
    }

    boolean hasMajority(MemberVersions responded) {
        List<NodeId> voters = raft.status().configuration().voters();
        long count = voters.stream()
                .filter(voter ->
                        voter.equals(config.self()) || responded.known().containsKey(voter))
                .count();
        return 2 * count > voters.size();
    }

    private Optional<RaftException> objection(MemberVersions known, int version) {
        if (version > declared.latest()) {
            return Optional.of(unknown(version));
        }
        List<String> objections = known.objections(version, applied.risenTo() != VersionEntry.NONE, this::name);
        return isInForce(version) || objections.isEmpty()
                ? Optional.empty()
                : Optional.of(conflict("the group cannot rise from version " + applied.inForce() + " to " + version
                        + ": " + String.join(", and ", objections) + "; upgrade, start or remove each of them first"));
    }

    /**
     * Appends an entry for each version up to this one, because a member halts at an entry that skips a version. Returns false if the core
     * has refused them, as when it is overloaded.
     */
    private boolean append(int version) {
        if (isInForce(version)) {
            return true;
        }
        proposals.proposeNow();
        long before = raft.status().lastIndex();
        for (int from = applied.inForce(); from < version; from++) {
            proposals.add(VersionEntry.raising(from + 1), new CompletableFuture<>());
        }
        proposals.proposeNow();
        nextPollNanos = clock.nanoTime() + config.heartbeat().toNanos();
        if (raft.status().lastIndex() == before) {
            return false;
        }
        appended = version;
        refusal = null;
        return true;
    }

    /** Returns when {@link #proceed} must be called next. */
    long deadlineNanos() {
        long ofRequests = requests.isEmpty() ? NEVER : requests.get(0).deadlineNanos;
        if (poll != null) {
            return Math.min(ofRequests, poll.sinceNanos + pollNanos());
        }
        return isBeginning() && mayAppend() ? Math.min(ofRequests, nextPollNanos) : ofRequests;
    }

    /** Removes all requests, and returns their futures. */
    List<CompletableFuture<Applied>> removeAll() {
        List<CompletableFuture<Applied>> all =
                requests.stream().map(Request::result).toList();
        requests.clear();
        return all;
    }
}
