package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Raft;
import io.raftlite.RaftConfig;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.node.storage.Birth;
import io.raftlite.sim.Lots;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is left of a group that loses nodes at a random moment of its history. Most entries change the members, so that a disaster often
 * meets a joint or an uncommitted configuration. In a simulation of whole nodes, those last only milliseconds.
 */
final class SurvivingLogs {

    static final String GROUP = "orders";

    private static final String CLUSTER = "old";
    private static final long LOG_ID = 1;
    private static final List<NodeId> NODES =
            Stream.of("A", "B", "C", "D", "E", "F").map(NodeId::of).toList();

    private final Lots random;
    private final List<Entry> log = new ArrayList<>();

    /** How many entries each survivor has. */
    private final SortedMap<NodeId, Integer> lengths = new TreeMap<>();

    private final SortedSet<String> lost = new TreeSet<>();
    private long nowNanos;

    SurvivingLogs(long seed) {
        random = new Lots(seed, "survivors");
        append(members(List.of()));
        for (long left = random.between(1, 8); left > 0; left--) {
            commit();
            Configuration latest = configuration(log.size());
            if (random.happens(0.3) || log.size() == 1) {
                log.add(Entry.of(nextId(), 0, Entry.Type.NO_OP, ByteBuffer.allocate(0)));
            } else {
                append(latest.isJoint() ? withoutOutgoing(latest) : members(latest.voters()));
            }
        }
        replicate();
        for (NodeId node : NODES) {
            if (random.happens(0.4)) {
                lengths.remove(node);
                lost.add(node.value());
            }
        }
    }

    private static Member member(NodeId id, Member.Kind kind) {
        return new Member(id, "http://" + id + ":1", kind, incarnation(id));
    }

    private static long incarnation(NodeId id) {
        return id.value().charAt(0);
    }

    private Configuration members(List<NodeId> outgoing) {
        NodeId voter = random.oneOf(NODES);
        List<Member> members = new ArrayList<>();
        for (NodeId id : NODES) {
            if (id.equals(voter) || random.happens(0.4)) {
                members.add(member(id, Member.Kind.VOTER));
            } else if (random.happens(0.2)) {
                members.add(member(id, Member.Kind.LEARNER));
            } else if (outgoing.contains(id)) {
                members.add(member(id, Member.Kind.LEAVING));
            }
        }
        return new Configuration(members, outgoing, 0, LOG_ID);
    }

    private static Configuration withoutOutgoing(Configuration joint) {
        List<Member> staying = joint.members().stream()
                .filter(member -> member.kind() != Member.Kind.LEAVING)
                .toList();
        return new Configuration(staying, List.of(), 0, LOG_ID);
    }

    private EntryId nextId() {
        return new EntryId(log.size() + 1, 1);
    }

    private void append(Configuration next) {
        log.add(Entry.of(nextId(), 0, Entry.Type.CONFIGURATION, next.encode()));
    }

    private void replicate() {
        for (Member member : configuration(log.size()).members()) {
            if (random.happens(0.5)) {
                lengths.put(member.id(), log.size());
            }
        }
    }

    private void commit() {
        Configuration latest = configuration(log.size());
        do {
            replicate();
        } while (!hasAll(latest.voters()) || (latest.isJoint() && !hasAll(latest.outgoing())));
    }

    /** Returns whether a majority of these voters has all entries. */
    private boolean hasAll(List<NodeId> voters) {
        Predicate<NodeId> isComplete = voter -> lengths.getOrDefault(voter, 0) == log.size();
        return voters.stream().filter(isComplete).count() > voters.size() / 2;
    }

    private List<RecoveredState.ConfigurationAt> configurations(int length) {
        return log.subList(0, length).stream()
                .filter(entry -> entry.type() == Entry.Type.CONFIGURATION)
                .map(entry -> new RecoveredState.ConfigurationAt(entry.index(), Configuration.decode(entry.payload())))
                .toList();
    }

    private RecoveredState.ConfigurationAt latest(int length) {
        List<RecoveredState.ConfigurationAt> all = configurations(length);
        return all.get(all.size() - 1);
    }

    private Configuration configuration(int length) {
        return latest(length).configuration();
    }

    SortedSet<String> lost() {
        return lost;
    }

    List<Copy> copies() {
        return lengths.keySet().stream().map(this::copy).toList();
    }

    private Copy copy(NodeId node) {
        int length = lengths.get(node);
        Copy.Log state = new Copy.Log(
                new EntryId(length, 1), configuration(length), latest(length).index(), 0, LOG_ID, 1, 1);
        Birth birth = new Birth("raft", CLUSTER, node, Configuration.EMPTY);
        return new Copy(GROUP, "", birth, "http://" + node + ":1", incarnation(node), state, 0, false);
    }

    /** Runs the survivors without faults for a minute, and returns the first that leads under Raft's own rules. */
    Optional<NodeId> electLeader() {
        Queue<Message> network = new ArrayDeque<>();
        SortedMap<NodeId, Raft> servers = new TreeMap<>();
        lengths.forEach((node, length) -> servers.put(node, start(node, length, network)));
        for (nowNanos = 0;
                nowNanos < Duration.ofMinutes(1).toNanos();
                nowNanos += Duration.ofMillis(100).toNanos()) {
            servers.values().forEach(server -> step(server, server::tick));
            for (Message message = network.poll(); message != null; message = network.poll()) {
                Raft receiver = servers.get(message.envelope().to());
                Message received = message;
                if (receiver != null) {
                    step(receiver, () -> receiver.receive(received));
                }
            }
            for (Raft server : servers.values()) {
                if (server.status().isLeader()) {
                    return Optional.of(server.status().self());
                }
            }
        }
        return Optional.empty();
    }

    private Raft start(NodeId node, int length, Queue<Message> network) {
        RecoveredState disk = new RecoveredState(
                new HardState(1, NodeId.NONE),
                1,
                SnapshotMeta.birth(Configuration.EMPTY),
                configurations(length),
                List.of(new EntryId(1, 1)),
                length,
                log.subList(0, length));
        RaftConfig config = RaftConfig.builder(node, CLUSTER)
                .incarnation(incarnation(node))
                .seed(random.next())
                .build();
        return new Raft(config, disk, network::add, () -> nowNanos);
    }

    private static void step(Raft server, Runnable input) {
        input.run();
        Optional<Ready.Persist> write = server.ready().persist();
        while (write.isPresent()) {
            server.persisted(write.get().sequence());
            write = server.ready().persist();
        }
    }

    @Override
    public String toString() {
        return "lost " + lost + ", lengths " + lengths + ", " + configurations(log.size());
    }
}
