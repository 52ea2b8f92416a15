package io.raftlite.node.config;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.catalog.Catalog;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Derives the configuration of a group from that of its node. */
public final class GroupConfigs {
    private GroupConfigs() {}

    public static NodeConfig catalog(NodeConfig node) {
        return node.inGroup(
                new GroupSpec(Catalog.NAME, GroupSpec.Type.CATALOG),
                node.self(),
                new TreeMap<>(node.members()),
                node.join());
    }

    /** Returns the configuration of a group that the nodes which {@code isMember} accepts found. */
    public static NodeConfig fixed(NodeConfig node, String name, Predicate<NodeId> isMember) {
        SortedMap<NodeId, URI> chosen = new TreeMap<>(node.members());
        chosen.keySet().removeIf(isMember.negate());
        return node.inGroup(new GroupSpec(name, GroupSpec.Type.FIXED), node.self(), chosen, node.join());
    }

    /** Returns the configuration of a group of the catalog, in which this node has {@code id}. */
    public static NodeConfig runTime(NodeConfig node, String name, NodeId id, Map<NodeId, URI> nodes) {
        SortedMap<NodeId, URI> all = new TreeMap<>(nodes);
        all.put(id, node.advertise());
        return node.inGroup(new GroupSpec(name, GroupSpec.Type.RUN_TIME), id, all, Optional.empty());
    }

    /** Returns the first configuration of the cluster: every member votes. It is empty for a node that joins. */
    public static Configuration initialMembers(NodeConfig config) {
        if (config.join().isPresent()) {
            return Configuration.EMPTY;
        }
        List<Member> voters = config.members().entrySet().stream()
                .map(member -> Member.of(member.getKey(), member.getValue().toString(), Member.Kind.VOTER))
                .toList();
        return Configuration.ofMembers(voters);
    }
}
