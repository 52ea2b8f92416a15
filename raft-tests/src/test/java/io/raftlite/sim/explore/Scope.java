package io.raftlite.sim.explore;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.SnapshotMeta;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The cluster to explore: its initial state, and the limits of what may happen. Immutable.
 *
 * <pre>{@code
 * Scope scope = Scope.of("a write and a crash", 2)
 *         .upTo(2, ActionKind.TIMEOUT)
 *         .upTo(1, ActionKind.PROPOSE)
 *         .upTo(1, ActionKind.CRASH);
 * }</pre>
 *
 * <p>Servers are called A, B, C…. Messages arrive in any order or never, and writes become durable at any time. All
 * other actions must be allowed, with a maximum number.
 */
public final class Scope {
    private static final String CLUSTER = "exploration";
    private static final int MAX_SERVERS = 5;

    /** The smallest valid election timeout: twice the heartbeat interval, which is a nanosecond. */
    static final long ELECTION_TIMEOUT_NANOS = 2;

    /** The initial state of a server. */
    private record Start(NodeId id, boolean isMember, HardState hardState, List<Entry> log) {}

    private final String name;
    private final List<Start> starts;
    private final ActionBudget budget;
    private final Optional<ConfigurationChange> change;
    private final boolean elected;
    private final int depth;
    private final Optional<OldDisk> oldDisk;

    private Scope(
            String name,
            List<Start> starts,
            ActionBudget budget,
            Optional<ConfigurationChange> change,
            boolean elected,
            int depth,
            Optional<OldDisk> oldDisk) {
        this.name = name;
        this.starts = List.copyOf(starts);
        this.budget = budget;
        this.change = change;
        this.elected = elected;
        this.depth = depth;
        this.oldDisk = oldDisk;
    }

    /** Returns a scope of new servers, with only messages and writes. */
    public static Scope of(String name, int servers) {
        if (servers < 1 || servers > MAX_SERVERS) {
            throw new IllegalArgumentException(
                    "an explored cluster has 1 to " + MAX_SERVERS + " servers, not " + servers);
        }
        List<Start> starts = new ArrayList<>();
        for (int i = 0; i < servers; i++) {
            starts.add(new Start(id(i), true, HardState.INITIAL, List.of()));
        }
        return new Scope(name, starts, ActionBudget.NONE, Optional.empty(), false, Integer.MAX_VALUE, Optional.empty());
    }

    private static NodeId id(int position) {
        return NodeId.of(String.valueOf((char) ('A' + position)));
    }

    /** Returns a copy in which an action may happen up to {@code times} times, at most 15. */
    public Scope upTo(int times, ActionKind kind) {
        return new Scope(name, starts, budget.with(kind, times), change, elected, depth, oldDisk);
    }

    /** Returns a copy in which a server has an initial term, without a vote, and a log with entries of these terms. */
    public Scope log(String id, long term, long... entryTerms) {
        List<Entry> log = new ArrayList<>();
        for (int i = 0; i < entryTerms.length; i++) {
            EntryId position = new EntryId(i + 1L, entryTerms[i]);
            ByteBuffer payload = ByteBuffer.wrap(position.toString().getBytes(StandardCharsets.UTF_8));
            log.add(Entry.of(position, 0, Entry.Type.COMMAND, payload));
        }
        List<Start> changed = new ArrayList<>(starts);
        changed.replaceAll(start -> start.id.value().equals(id)
                ? new Start(start.id, start.isMember, new HardState(term, NodeId.NONE), log)
                : start);
        return new Scope(name, changed, budget, change, elected, depth, oldDisk);
    }

    /** Returns a copy with one more server, which is not a member yet. */
    public Scope withOutsider() {
        List<Start> more = new ArrayList<>(starts);
        more.add(new Start(id(starts.size()), false, HardState.INITIAL, List.of()));
        return new Scope(name, more, budget, change, elected, depth, oldDisk);
    }

    /** Returns a copy in which an operator may request this change of members. */
    public Scope change(ConfigurationChange wanted) {
        return new Scope(name, starts, budget, Optional.of(wanted), elected, depth, oldDisk);
    }

    /** Returns a copy that starts after A was elected, and all servers know that its first entry is committed. */
    public Scope afterElection() {
        return new Scope(name, starts, budget, change, true, depth, oldDisk);
    }

    /** Returns a copy that ends after {@code actions} actions. */
    public Scope depth(int actions) {
        return new Scope(name, starts, budget, change, elected, actions, oldDisk);
    }

    /** Returns a copy that starts after A's election and the past of an old disk. */
    Scope with(OldDisk old) {
        return new Scope(name, starts, budget, change, true, depth, Optional.of(old));
    }

    Optional<OldDisk> oldDisk() {
        return oldDisk;
    }

    /** Returns the name of this scope. */
    public String name() {
        return name;
    }

    int maxActions() {
        return depth;
    }

    int servers() {
        return starts.size();
    }

    ActionBudget budget() {
        return budget;
    }

    boolean isAfterElection() {
        return elected;
    }

    Optional<ConfigurationChange> change() {
        return change;
    }

    NodeId server(int position) {
        return starts.get(position).id;
    }

    int position(NodeId id) {
        return id.value().charAt(0) - 'A';
    }

    DiskState disk(int position) {
        return DiskState.of(starts.get(position).hardState, starts.get(position).log);
    }

    /** Returns the bit set of interchangeable servers: all if they have the same initial state, else none. */
    int symmetric() {
        boolean alike = starts.stream()
                        .map(start -> new Start(NodeId.NONE, start.isMember, start.hardState, start.log))
                        .distinct()
                        .count()
                == 1;
        return alike && oldDisk.isEmpty() ? (1 << starts.size()) - 1 : 0;
    }

    /**
     * Returns the initial snapshot. It binds the members to their disks, because each leader would otherwise begin with
     * an entry for that.
     */
    SnapshotMeta bootstrapSnapshot(int position) {
        if (!starts.get(position).isMember) {
            return SnapshotMeta.birth(Configuration.EMPTY);
        }
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < starts.size(); i++) {
            NodeId id = starts.get(i).id;
            if (starts.get(i).isMember) {
                members.add(Member.of(id, id.value(), Member.Kind.VOTER).boundTo(incarnation(i)));
            }
        }
        return SnapshotMeta.birth(Configuration.ofMembers(members));
    }

    private static long incarnation(int position) {
        return position + 1L;
    }

    /**
     * Returns the configuration of a server in one of its runs. It has the minimum timeouts, so that their random part
     * creates few different states, and sends one entry per message, so that entries arrive in every possible order.
     */
    RaftConfig config(int position, int run) {
        return RaftConfig.builder(starts.get(position).id, CLUSTER)
                .incarnation(incarnation(position))
                .seed(run)
                .heartbeat(Duration.ofNanos(1))
                .electionTimeout(Duration.ofNanos(ELECTION_TIMEOUT_NANOS))
                .diskStallTimeout(Duration.ofDays(1))
                .maxAppendBytes(1)
                .build();
    }
}
