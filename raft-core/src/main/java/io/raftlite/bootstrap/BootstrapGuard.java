package io.raftlite.bootstrap;

import io.raftlite.Clock;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Keeps the latest evidence about the other nodes, and lets an election among empty logs through only if the {@link BootstrapRule}
 * allows it. It delays or drops the messages of that election, which the protocol always tolerates. A founder with first entries can
 * still win, once no founder is missing. Not thread-safe.
 *
 * @hidden
 */
public final class BootstrapGuard {

    /**
     * How long evidence may take, and how long it counts.
     *
     * @param response after which a founder that was asked counts as unreachable
     * @param call after which a node that has called with a log counts as gone. It must be longer than the pause between two calls
     * @hidden
     */
    public record Timeouts(Duration response, Duration call) {}

    private static final long NOT_EMPTY = -1;
    private static final long NEVER = Long.MAX_VALUE;
    private static final int MAX_CALLERS = 64;

    private record Call(Evidence evidence, long nanos) {}

    private record Held(NodeId sender, Class<?> kind) {}

    private final Timeouts timeouts;
    private final Clock clock;
    private final Consumer<Message> release;
    private final Runnable ask;
    private final SortedMap<NodeId, Evidence> responses = new TreeMap<>();

    /** The oldest first. A call is kept apart from the responses, because this node may fail to reach a node that reaches it. */
    private final Map<NodeId, Call> calls = new LinkedHashMap<>();

    /** The latest message of each founder and kind that waits for the responses of the other founders. */
    private final Map<Held, Message> held = new LinkedHashMap<>();

    private LocalState state = LocalState.member();
    private Decision decision = Decision.of(Reason.MEMBER);

    /** The index before the first entry, while the log of this founder is empty. */
    private long emptyIndex = NOT_EMPTY;

    private long askedNanos = NEVER;

    /**
     * @param release receives the messages that were held back, once they may pass
     * @param ask makes the transport ask the other founders what they have; must not block
     */
    public BootstrapGuard(Timeouts timeouts, Clock clock, Consumer<Message> release, Runnable ask) {
        this.timeouts = timeouts;
        this.clock = clock;
        this.release = release;
        this.ask = ask;
    }

    /** Takes the state of this node, and decides again. */
    public void follow(LocalState now, Status status) {
        state = now;
        boolean isEmpty = now.stage() == LocalState.Stage.EMPTY && status.lastIndex() < status.firstIndex();
        emptyIndex = isEmpty ? status.lastIndex() : NOT_EMPTY;
        if (now.stage() == LocalState.Stage.MEMBER) {
            calls.clear();
        }
        decide();
    }

    /** Records how a request to a founder has ended. */
    public void onResponse(NodeId founder, Evidence evidence) {
        if (state.awaited().contains(founder)) {
            responses.put(founder, evidence);
            if (!evidence.isUnknown()) {
                calls.remove(founder);
            }
            decide();
        }
    }

    /** Records a request of a node that has a log. It need not be a founder. */
    public void onCall(NodeId caller, Evidence evidence) {
        Evidence response = responses.get(caller);
        if (response != null && !response.hasLog()) {
            // The response is outdated, and must not count again when the call has expired.
            responses.put(caller, Evidence.UNREACHABLE);
        }
        calls.remove(caller);
        calls.put(caller, new Call(evidence, clock.nanoTime()));
        if (calls.size() > MAX_CALLERS) {
            calls.remove(calls.keySet().iterator().next());
        }
        decide();
    }

    /** Asks the other founders what they have. */
    public void ask() {
        askedNanos = Math.min(askedNanos, clock.nanoTime());
        ask.run();
    }

    /** Returns whether a message may reach the replica now. If not, it is dropped, or released later. */
    public boolean passes(Message message) {
        return emptyIndex == NOT_EMPTY || !isOfElection(message) || passesElection(message);
    }

    private boolean passesElection(Message message) {
        decide();
        if (allows(message)) {
            return true;
        }
        NodeId sender = message.envelope().from();
        if (awaitsResponses() && state.awaited().contains(sender)) {
            // Dropping it would cost each first start another election timeout.
            held.put(new Held(sender, message.getClass()), message);
        }
        if (message.isRequest() || askedNanos == NEVER) {
            // This node may have sent nothing yet, or may never ask for votes itself.
            ask();
        }
        return false;
    }

    /** A pre-vote for term 0 is never granted, so it only asks for a response. */
    static boolean isOfElection(Message message) {
        return (message instanceof Message.PreVoteRequest && message.term() > 0)
                || message instanceof Message.VoteRequest
                || (message instanceof Message.PreVoteResponse preVote && preVote.granted())
                || (message instanceof Message.VoteResponse vote && vote.granted());
    }

    private boolean allows(Message ofElection) {
        long candidateIndex = ofElection instanceof Message.PreVoteRequest preVote
                ? preVote.lastLog().index()
                : ofElection instanceof Message.VoteRequest vote
                        ? vote.lastLog().index()
                        : emptyIndex;
        if (candidateIndex == emptyIndex) {
            return allowsElection();
        }
        // The protocol refuses a candidate that has recorded another disk.
        boolean hasRecordedDisk = ofElection
                        .envelope()
                        .handshake()
                        .map(Handshake::peerIncarnation)
                        .orElse(0L)
                != 0;
        return hasRecordedDisk || decision.allowsVoteForEntries();
    }

    /** The protocol enforces the permit itself, and says why it refuses a vote. */
    private boolean allowsElection() {
        return decision.action() == Reason.Action.BOOTSTRAP || decision.reason() == Reason.NO_PERMIT;
    }

    private boolean awaitsResponses() {
        return decision.reason() == Reason.NO_RESPONSE_YET || decision.reason() == Reason.FOUNDER_MISSING;
    }

    private void decide() {
        decision = BootstrapRule.decide(state, evidence());
        if (held.isEmpty() || awaitsResponses()) {
            return;
        }
        List<Message> released = held.values().stream().filter(this::allows).toList();
        held.clear();
        released.forEach(release);
    }

    /** Returns the latest that is known of each other node. */
    public SortedMap<NodeId, Evidence> evidence() {
        long now = clock.nanoTime();
        calls.values().removeIf(call -> now - call.nanos >= timeouts.call.toNanos());
        SortedMap<NodeId, Evidence> evidence = new TreeMap<>(responses);
        calls.forEach((caller, call) -> evidence.put(
                caller,
                call.evidence.beside(
                        responses.getOrDefault(caller, Evidence.NO_RESPONSE), state.needsResponseOf(caller))));
        if (askedNanos != NEVER && now - askedNanos >= timeouts.response.toNanos()) {
            state.awaited().forEach(founder -> evidence.putIfAbsent(founder, Evidence.UNREACHABLE));
        }
        return evidence;
    }

    /** Returns the decision after the latest call of this guard. */
    public Decision decision() {
        return decision;
    }
}
