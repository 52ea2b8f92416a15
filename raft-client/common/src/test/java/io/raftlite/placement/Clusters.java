package io.raftlite.placement;

import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.OverviewResponse.Group;
import io.raftlite.protocol.OverviewResponse.Node;
import io.raftlite.protocol.OverviewResponse.Replica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/** Builds the clusters for tests of the planner, and makes moves in them. */
final class Clusters {
    static final long MIB = 1 << 20;

    private Clusters() {}

    /** Returns a node that is up, has unlimited space, and runs stores. */
    static Node node(String id, String zone) {
        return node(id, zone, true, List.of("store"), OptionalLong.empty());
    }

    static Node node(String id, String zone, boolean isUp, List<String> kinds, OptionalLong bytes) {
        return new Node(id, id, "http://" + id, zone, isUp, false, false, true, kinds, bytes, bytes);
    }

    static Group store(String name, String... voters) {
        List<Replica> replicas = List.of(voters).stream()
                .map(voter -> new Replica(voter, true, Replica.FOLLOWER))
                .toList();
        return new Group(name, "id-" + name, "store", MIB, 0, replicas, Optional.empty());
    }

    /** @param hasFaults whether nodes may be down, standbys, or short of space */
    static OverviewResponse random(Random random, int maxNodes, int maxGroups, boolean hasFaults) {
        List<Node> nodes = new ArrayList<>();
        int zones = random.nextInt(5);
        for (int count = 2 + random.nextInt(maxNodes - 1); nodes.size() < count; ) {
            String id = "n" + nodes.size();
            boolean isStandby = hasFaults && random.nextInt(10) == 0;
            OptionalLong bytes = hasFaults && random.nextInt(3) == 0
                    ? OptionalLong.of(random.nextInt(12) * MIB)
                    : OptionalLong.empty();
            nodes.add(new Node(
                    id,
                    id,
                    "http://" + id,
                    zones == 0 || random.nextInt(10) == 0 ? "" : "z" + random.nextInt(zones),
                    !hasFaults || random.nextInt(10) > 0,
                    false,
                    isStandby,
                    !isStandby,
                    random.nextInt(3) == 0 ? List.of("store") : List.of("ledger", "store"),
                    bytes,
                    bytes));
        }
        // Groups are created on the oldest nodes, so later ones have none.
        List<Node> oldest = nodes.subList(0, 1 + random.nextInt(nodes.size()));
        List<Group> groups = new ArrayList<>();
        for (int count = 1 + random.nextInt(maxGroups); groups.size() < count; ) {
            groups.add(randomGroup(random, "g" + groups.size(), random.nextInt(4) == 0 ? nodes : oldest));
        }
        return new OverviewResponse(nodes, groups);
    }

    private static Group randomGroup(Random random, String name, List<Node> nodes) {
        List<Node> shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        int voters = Math.min(nodes.size(), List.of(1, 2, 3, 3, 3, 5).get(random.nextInt(6)));
        int members = Math.min(nodes.size(), voters + (random.nextInt(8) == 0 ? 1 : 0));
        List<Replica> replicas = new ArrayList<>();
        for (Node node : shuffled.subList(0, members)) {
            replicas.add(new Replica(node.id(), replicas.size() < voters, node.up() ? Replica.FOLLOWER : Replica.DOWN));
        }
        String kind = List.of("", "ledger", "ledger", "store", "store", "store").get(random.nextInt(6));
        return new Group(
                name,
                kind.isEmpty() ? "" : "id-" + name,
                kind,
                (1 + random.nextInt(4)) * MIB,
                0,
                replicas,
                Optional.empty());
    }

    /** Returns the cluster after a move has ended. */
    static OverviewResponse after(OverviewResponse cluster, Plan.Move move) {
        Group group = find(cluster, move.group().name());
        List<Replica> replicas = group.replicas().stream()
                .map(replica ->
                        replica.node().equals(move.from()) ? new Replica(move.to(), true, Replica.FOLLOWER) : replica)
                .toList();
        return with(cluster, group, replicas, Optional.empty());
    }

    static OverviewResponse after(OverviewResponse cluster, List<Plan.Move> moves) {
        OverviewResponse now = cluster;
        for (Plan.Move move : moves) {
            now = after(now, move);
        }
        return now;
    }

    /** Returns the cluster after a move has begun. */
    static OverviewResponse during(OverviewResponse cluster, String name, String from, String to) {
        Group group = find(cluster, name);
        return with(cluster, group, group.replicas(), Optional.of(new OverviewResponse.Move(from, to)));
    }

    static OverviewResponse with(
            OverviewResponse cluster, Group old, List<Replica> replicas, Optional<OverviewResponse.Move> move) {
        List<Group> groups = new ArrayList<>(cluster.groups());
        groups.set(groups.indexOf(old), new Group(old.name(), old.id(), old.kind(), old.bytes(), 0, replicas, move));
        return new OverviewResponse(cluster.nodes(), groups);
    }

    static Group find(OverviewResponse cluster, String name) {
        return cluster.groups().stream()
                .filter(group -> group.name().equals(name))
                .findAny()
                .orElseThrow();
    }
}
