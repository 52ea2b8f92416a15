package io.raftlite.client.admin;

import io.raftlite.client.Groups;
import io.raftlite.client.text.Endpoint;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A node with groups, for requests about its process, such as its log. Only groups have those routes.
 *
 * @param groups the names of its groups, with the catalog first, because every node runs that from its start
 */
public record GroupHost(String name, URI port, boolean isReachable, List<String> groups) {
    /** Returns the nodes that are members of any group. */
    public static List<GroupHost> all(AdminRequests cluster) {
        Groups list = new GroupRequests(cluster).list();
        Map<URI, GroupHost> hosts = new TreeMap<>();
        list.all().stream()
                .sorted(Comparator.comparing(group -> !group.isCatalog()))
                .forEach(group -> {
                    for (Groups.Node node : group.members()) {
                        hosts.computeIfAbsent(
                                        node.url(),
                                        port -> new GroupHost(
                                                node.name(),
                                                port,
                                                !list.unreachable().contains(port),
                                                new ArrayList<>()))
                                .groups
                                .add(group.name());
                    }
                });
        return List.copyOf(hosts.values());
    }

    /** Returns the address of one of its groups. */
    public URI anyGroup() {
        return Endpoint.group(port, groups.get(0));
    }
}
