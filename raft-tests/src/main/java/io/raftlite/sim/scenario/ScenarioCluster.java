package io.raftlite.sim.scenario;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Ready;
import io.raftlite.Status;
import io.raftlite.replica.Replica;
import io.raftlite.sim.Registers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A cluster in which the scenario controls everything: the arrival of messages, the timers, and the writes of held
 * disks. All servers have the same clock, which only the scenario advances.
 */
final class ScenarioCluster {
    private static final String CLUSTER = "scenario";
    private static final int MAX_EVENTS = 100_000;

    private final UnaryOperator<RaftConfig.Builder> options;
    private final Configuration initial;
    private final Map<NodeId, ScenarioServer> servers = new TreeMap<>();
    private final Map<Long, NodeId> leaders = new TreeMap<>();
    private final Map<Long, EntryId> committed = new TreeMap<>();
    private final ScenarioNetwork network = new ScenarioNetwork();
    private final Transcript transcript;
    private long nowNanos;

    ScenarioCluster(int size, UnaryOperator<RaftConfig.Builder> options, Transcript transcript) {
        this.options = options;
        this.transcript = transcript;
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            NodeId id = NodeId.of(String.valueOf((char) ('A' + i)));
            members.add(Member.of(id, id.value(), Member.Kind.VOTER).boundTo(incarnation(id)));
        }
        this.initial = Configuration.ofMembers(members);
        members.forEach(member -> put(member.id(), new ScenarioDisk(initial)));
    }

    /** Binds the members to their disks from the start; otherwise, each scenario would begin with an entry for that. */
    private static long incarnation(NodeId id) {
        return 1L + id.value().charAt(0);
    }

    private void put(NodeId id, ScenarioDisk disk) {
        RaftConfig.Builder config =
                options.apply(RaftConfig.builder(id, CLUSTER).incarnation(incarnation(id)));
        ScenarioServer server = new ScenarioServer(this, config, disk);
        servers.put(id, server);
        server.start();
    }

    /** Adds a server that is not a member; that server waits for a leader to contact it. */
    void addSpare(NodeId id) {
        put(id, new ScenarioDisk(Configuration.EMPTY));
    }

    /** Gives a server an initial term, and a log with entries of the given terms. */
    void setInitialLog(NodeId id, long term, List<Long> entryTerms) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < entryTerms.size(); i++) {
            EntryId entryId = new EntryId(i + 1L, entryTerms.get(i));
            entries.add(Entry.of(entryId, 0, Entry.Type.COMMAND, Registers.set("x", i + 1L)));
        }
        put(id, new ScenarioDisk(initial, new HardState(term, NodeId.NONE), entries));
    }

    Collection<ScenarioServer> servers() {
        return servers.values();
    }

    Optional<ScenarioServer> find(String name) {
        return Optional.ofNullable(servers.get(new NodeId(name)));
    }

    ScenarioNetwork network() {
        return network;
    }

    Transcript transcript() {
        return transcript;
    }

    long now() {
        return nowNanos;
    }

    /** Delivers a message, unless its link is cut or its receiver is down. */
    void deliver(Message message) {
        transcript.arrival(ScenarioNetwork.Direction.of(message) + "  " + MessageFormatter.whole(message));
        ScenarioServer to = servers.get(message.envelope().to());
        if (network.isCut(message)) {
            transcript.lost("lost, because the line is cut");
        } else if (to == null || !to.isRunning()) {
            transcript.lost("lost, because " + message.envelope().to() + " does not run");
        } else {
            to.perform(process -> process.receive(message));
        }
        transcript.endOfArrival();
    }

    /** Delivers all messages, and those that they cause, until none is in flight. */
    void deliverAll() {
        int events = 0;
        for (Optional<Message> next = network.takeNext(); next.isPresent(); next = network.takeNext()) {
            deliver(next.get());
            requireEnd(++events);
        }
    }

    private static void requireEnd(int events) {
        if (events > MAX_EVENTS) {
            throw new IllegalStateException("this does not end: there are more than " + MAX_EVENTS + " events");
        }
    }

    /** Ends a connection; both servers notice it if they are running. */
    void disconnect(ScenarioServer one, ScenarioServer other) {
        if (one.isRunning()) {
            one.perform(process -> process.disconnected(other.id()));
        }
        if (other.isRunning()) {
            other.perform(process -> process.disconnected(one.id()));
        }
    }

    /** Pulls the snapshot that was offered to a server, from the peer that offered it. */
    void pull(ScenarioServer server) {
        NodeId from = server.fetch().map(Ready.Fetch::from).orElseThrow();
        server.pull(find(from.value())
                .filter(peer -> peer.isRunning() && !network.isCut(from, server.id()))
                .map(ScenarioServer::disk));
    }

    /** Advances the time to a leader's next heartbeat in one step, so that the notice of a commit does not take its place. */
    void fireHeartbeat(ScenarioServer leader) {
        nowNanos = Math.max(nowNanos, leader.nextHeartbeatNanos());
        fireTimer(leader);
    }

    /** Advances the time until the timer of one server has an effect; the timers of the others do not fire. */
    boolean fireTimer(ScenarioServer server) {
        for (int i = 0; i < 3; i++) {
            nowNanos = Math.max(nowNanos, server.deadlineNanos());
            Status before = server.status();
            int messages = network.messages().size();
            server.perform(Replica::tick);
            Status now = server.status();
            if (now.role() != before.role()
                    || now.term() != before.term()
                    || network.messages().size() > messages) {
                return true;
            }
        }
        return false;
    }

    /** Advances the time; timers fire when they are due. With {@code networkWorks}, messages arrive at once. */
    void advance(long nanos, boolean networkWorks) {
        long end = nowNanos + nanos;
        int events = 0;
        work(networkWorks);
        for (Optional<ScenarioServer> next = nextDue(end); next.isPresent(); next = nextDue(end)) {
            nowNanos = Math.max(nowNanos, next.get().deadlineNanos());
            next.get().perform(Replica::tick);
            work(networkWorks);
            requireEnd(++events);
        }
        nowNanos = end;
    }

    private void work(boolean networkWorks) {
        if (networkWorks) {
            deliverAll();
            for (ScenarioServer server : servers.values()) {
                if (server.fetch().isPresent()) {
                    pull(server);
                    deliverAll();
                }
            }
        }
    }

    private Optional<ScenarioServer> nextDue(long end) {
        return servers.values().stream()
                .filter(server -> server.isRunning() && server.deadlineNanos() <= end)
                .min(Comparator.comparingLong(ScenarioServer::deadlineNanos));
    }

    /** Checks the guarantees of Raft after every loop iteration of a server, and fails if one is violated. */
    void checkSafety(ScenarioServer server, Status before, Status now) {
        if (now.isLeader()) {
            NodeId leader = leaders.computeIfAbsent(now.term(), any -> now.self());
            require(leader.equals(now.self()), leader + " and " + now.self() + " both lead term " + now.term());
        }
        ScenarioLog log = server.disk().log();
        for (long index = before.commitIndex() + 1; index <= now.commitIndex(); index++) {
            if (index >= log.baseIndex()) {
                EntryId mine = log.id(index);
                EntryId first = committed.computeIfAbsent(index, any -> mine);
                require(
                        first.equals(mine),
                        now.self() + " commits " + TranscriptFormat.id(mine) + ", not " + TranscriptFormat.id(first));
            }
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException("a guarantee of Raft is violated: " + otherwise);
        }
    }
}
