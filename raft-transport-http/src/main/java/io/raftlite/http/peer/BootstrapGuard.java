package io.raftlite.http.peer;

import io.raftlite.Message;
import io.raftlite.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node with an empty log from founding a cluster while it can reach a member that has committed data. A majority
 * that has lost its disks looks like a new cluster to itself; only that member knows better.
 *
 * <p>The guard filters the messages for the inbox. It delays or drops pre-votes, which the protocol always tolerates.
 * Thread-safe.
 */
public final class BootstrapGuard implements Consumer<Message> {
    /** What the latest request to a peer has shown about that peer's log. */
    enum PeerLog {
        /** No request has ended yet. */
        UNKNOWN,
        /** The peer has no committed data, or cannot be reached. */
        NONE,
        COMMITTED
    }

    /** Another member, as the guard sees it. */
    public interface Member {
        NodeId id();

        PeerLog log();

        /** Asks the member for its headers, which show its log. */
        void probe();
    }

    private record Key(NodeId sender, Class<?> kind) {}

    private static final Logger logger = LoggerFactory.getLogger(BootstrapGuard.class);
    private static final long NOT_EMPTY = -1;

    private final String self;
    private final Consumer<Message> inbox;
    private final Supplier<Map<NodeId, ? extends Member>> peers;

    /** The pre-votes that wait for the responses of other members: a request and a grant of each member at most. */
    private final Map<Key, Message> held = new LinkedHashMap<>();

    /** The index before the first entry while the log is empty. */
    private volatile long emptyAt = NOT_EMPTY;

    private boolean isWarned;

    public BootstrapGuard(String self, Consumer<Message> inbox, Supplier<Map<NodeId, ? extends Member>> peers) {
        this.self = self;
        this.inbox = inbox;
        this.peers = peers;
    }

    /** Records whether this node's log, which ends at {@code lastIndex}, is empty. */
    public void log(boolean isEmpty, long lastIndex) {
        long at = isEmpty ? lastIndex : NOT_EMPTY;
        // This is called in every iteration of the event loop.
        if (at != emptyAt) {
            emptyAt = at;
        }
    }

    @Override
    public void accept(Message message) {
        if (emptyAt == NOT_EMPTY || passes(message)) {
            inbox.accept(message);
        }
    }

    private boolean passes(Message message) {
        if (message instanceof Message.PreVoteResponse response && response.granted()) {
            return !isFounded() && !holds(response);
        }
        if (message instanceof Message.PreVoteRequest request
                && request.lastLog().index() == emptyAt) {
            boolean passes = !isFounded() && !holds(request);
            // This node may have sent nothing yet, or may never ask for votes itself.
            peers.get().values().stream()
                    .filter(peer -> peer.log() != PeerLog.NONE)
                    .forEach(Member::probe);
            return passes;
        }
        return true;
    }

    /** Holds a pre-vote for one election round at most: a member that has not responded by the next one counts as unreachable. */
    private synchronized boolean holds(Message preVote) {
        return !with(PeerLog.UNKNOWN).isEmpty()
                && held.putIfAbsent(new Key(preVote.envelope().from(), preVote.getClass()), preVote) == null;
    }

    /** Releases the held pre-votes if every member has responded or failed. */
    void requestEnded() {
        if (emptyAt != NOT_EMPTY) {
            takeReleased().forEach(this);
        }
    }

    private synchronized List<Message> takeReleased() {
        List<Message> released = new ArrayList<>();
        if (!held.isEmpty() && with(PeerLog.UNKNOWN).isEmpty()) {
            released.addAll(held.values());
            held.clear();
        }
        return released;
    }

    private synchronized boolean isFounded() {
        List<NodeId> withData = with(PeerLog.COMMITTED);
        if (!withData.isEmpty() && !isWarned) {
            isWarned = true;
            logger.warn(
                    "{} [MEMBER] has an empty log, and does not found a new cluster, because {} has committed data;"
                            + " a node that has only started late catches up by itself; if a"
                            + " majority has lost its data, run 'raft-client recover --lost ID,…' with the empty nodes, and"
                            + " keep the others running until then; to give the data"
                            + " up, start these on empty directories too; if they began with --restore, give this node the same",
                    self,
                    withData);
        }
        return !withData.isEmpty();
    }

    private List<NodeId> with(PeerLog log) {
        return peers.get().values().stream()
                .filter(peer -> peer.log() == log)
                .map(Member::id)
                .toList();
    }
}
