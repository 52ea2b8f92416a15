package io.raftlite.client;

import io.raftlite.client.Groups.Group;
import io.raftlite.client.Groups.Node;
import io.raftlite.client.text.Advice;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Chooses the nodes for groups that lack voters: those with the fewest groups, counting its own earlier choices. */
final class VoterPlacement {
    private final List<Node> hosts;
    private final Map<URI, Integer> load = new HashMap<>();

    /** @param lost the nodes that get no group */
    VoterPlacement(List<Group> all, Set<URI> lost) {
        this.hosts = all.stream()
                .filter(Group::isCatalog)
                .flatMap(catalog -> catalog.members().stream())
                .filter(node -> !lost.contains(node.url()))
                .toList();
        all.forEach(group -> group.members().forEach(node -> load.merge(node.url(), 1, Integer::sum)));
    }

    /** Returns whether a node could take a group. Only its program can start a fixed group. */
    boolean canPlace(Group group) {
        return !candidates(group).isEmpty();
    }

    private List<Node> candidates(Group group) {
        List<URI> members = group.members().stream().map(Node::url).toList();
        return hosts.stream()
                .filter(node -> !group.kind().isEmpty() && !members.contains(node.url()))
                .sorted(Comparator.comparing(node -> load.getOrDefault(node.url(), 0)))
                .toList();
    }

    /** Returns one command for each chosen node. A group with one member gets two voters, and any other gets one. */
    Advice place(List<Group> groups) {
        Map<Node, List<String>> chosen = new TreeMap<>(Comparator.comparing(Node::id));
        for (Group group : groups) {
            candidates(group).stream()
                    .limit(group.members().size() == 1 ? 2 : 1)
                    .forEach(node -> {
                        chosen.computeIfAbsent(node, first -> new ArrayList<>()).add(group.name());
                        load.merge(node.url(), 1, Integer::sum);
                    });
        }
        return chosen.entrySet().stream()
                .map(choice -> MemberAdvice.addTo(
                        choice.getValue(),
                        choice.getKey().id(),
                        choice.getKey().url().toString()))
                .reduce((one, other) -> Advice.of(one, "; ", other))
                .map(commands -> Advice.of("add voters: ", commands))
                .orElseThrow();
    }
}
