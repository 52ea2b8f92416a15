package io.raftlite.node;

import static io.raftlite.node.config.NodeTuning.format;
import static io.raftlite.node.config.NodeTuning.require;

import io.raftlite.NodeId;
import io.raftlite.node.config.GroupSpec;
import io.raftlite.node.config.NodeTuning;
import io.raftlite.node.route.Addresses;
import io.raftlite.node.storage.GroupsDirectory;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The fields of a {@link NodeConfig}. Programs cannot name them by position, so a release may add some. */
record NodeSettings(
        String name,
        NodeId self,
        String bind,
        int port,
        URI advertise,
        SortedMap<NodeId, URI> members,
        String clusterName,
        Path data,
        boolean inMemory,
        Duration heartbeat,
        Duration electionTimeout,
        Optional<URI> join,
        NodeTuning settings,
        GroupSpec group)
        implements NodeConfig {
    private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration MIN_HEARTBEAT = Duration.ofMillis(1);
    private static final int MAX_PORT = 65_535;
    private static final int MAX_NAME = 255;

    NodeSettings {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        requireName("name", name);
        require(port > 0 && port <= MAX_PORT, "port " + port + " is not in 1.." + MAX_PORT);
        require(
                electionTimeout.compareTo(MAX_ELECTION_TIMEOUT) <= 0,
                "electionTimeout " + format(electionTimeout) + " must be at most " + format(MAX_ELECTION_TIMEOUT));
        require(
                heartbeat.compareTo(MIN_HEARTBEAT) >= 0 && heartbeat.compareTo(electionTimeout.dividedBy(2)) <= 0,
                "heartbeat " + format(heartbeat) + " must be more than 0 and at most half of electionTimeout "
                        + format(electionTimeout));
        if (!members.containsKey(self)) {
            throw new IllegalArgumentException("the node " + self + " is not among the members " + members.keySet());
        }
    }

    /** HTTP headers, which carry the names, lose blanks at both ends. */
    static void requireName(String setting, String name) {
        boolean isWhole = !name.isEmpty() && name.length() <= MAX_NAME && name.equals(name.strip());
        require(
                isWhole && name.chars().noneMatch(Character::isISOControl),
                setting + " '" + name + "' must have 1 to " + MAX_NAME
                        + " characters, no blank at either end, and no control character");
    }

    @Override
    public NodeConfig inGroup(GroupSpec spec, NodeId id, SortedMap<NodeId, URI> chosen, Optional<URI> via) {
        String groupName = spec.name();
        chosen.replaceAll((member, address) -> Addresses.inGroup(address, groupName));
        return new NodeSettings(
                name + "/" + groupName,
                id,
                bind,
                port,
                Addresses.inGroup(advertise, groupName),
                chosen,
                clusterName + "/" + groupName,
                GroupsDirectory.of(data, groupName),
                inMemory,
                heartbeat,
                electionTimeout,
                via.map(contact -> Addresses.inGroup(contact, groupName)),
                settings,
                spec);
    }
}
