package io.raftlite.endtoend;

import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.CatalogResponse;
import io.raftlite.protocol.GroupNode;
import io.raftlite.protocol.GroupsResponse;
import io.raftlite.protocol.LeaderInfo;
import io.raftlite.protocol.MemberInfo;
import io.raftlite.protocol.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Waits until a cluster has settled, as {@link RealCluster#awaitSettled} defines that. It only reads, so it changes no index. */
final class SettledCheck {
    /** Ends a check at the first thing that has not settled. */
    private static final class UnsettledException extends Exception {
        UnsettledException(String reason) {
            super(reason, null, false, false);
        }
    }

    private final ClusterProbe probe;

    /** Whether a node may run a group of which it is no member, and a member may be joining that does not run. */
    private final boolean allowsAbsentees;

    /** The first commit index that was seen, by the path of its group. Under load, no follower might ever have the latest one. */
    private final Map<String, Long> committed = new HashMap<>();

    private String reason = "no check has ended";

    private SettledCheck(ClusterProbe probe, boolean allowsAbsentees) {
        this.probe = probe;
        this.allowsAbsentees = allowsAbsentees;
    }

    /** Waits for all nodes at these URLs, which must become members. */
    static void awaitNodes(List<String> urls, Supplier<String> context) {
        new SettledCheck(ClusterProbe.PLAIN, false).await(() -> urls, context);
    }

    /** Waits for the members that respond. A command may have removed a node that still runs, or added one that has not started. */
    static void awaitMembers(ClusterProbe probe, List<String> endpoints, Supplier<String> context) {
        new SettledCheck(probe, true).await(() -> probe.respondingMembers(endpoints), context);
    }

    private void await(Supplier<List<String>> running, Supplier<String> context) {
        try {
            Awaitility.await()
                    .atMost(RunningProcess.LIMIT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> passes(running.get()));
        } catch (ConditionTimeoutException inVain) {
            throw new AssertionError("not settled: " + reason + "; " + context.get(), inVain);
        }
    }

    private boolean passes(List<String> running) {
        try {
            check(running);
            return true;
        } catch (UnsettledException unsettled) {
            reason = String.valueOf(unsettled.getMessage());
            return false;
        }
    }

    private void check(List<String> running) throws UnsettledException {
        require(!running.isEmpty(), "no leader responds");
        // A node with groups has a status only for each group.
        if (probe.find(running.get(0) + ApiRoute.STATUS.path(), StatusResponse.class)
                .isPresent()) {
            checkGroup("", running, Set.of());
            return;
        }
        Map<String, Boolean> isStandby = new TreeMap<>();
        Map<String, List<String>> hosts = new TreeMap<>();
        List<String> withCatalog = new ArrayList<>();
        for (String node : running) {
            GroupsResponse response = read(node, GroupsResponse.DETAILS, GroupsResponse.class);
            require(!response.groups().isEmpty(), node + " runs no group");
            // A node that has joined may have another id as a member than in this response.
            String firstGroup = "/groups/" + response.groups().get(0).name();
            isStandby.put(
                    read(node, firstGroup + ApiRoute.STATUS.path(), StatusResponse.class)
                            .id(),
                    response.details()
                            .filter(GroupsResponse.NodeDetails::standby)
                            .isPresent());
            response.groups().stream()
                    .filter(group -> !group.orphan())
                    .forEach(group -> hosts.computeIfAbsent(group.name(), first -> new ArrayList<>())
                            .add(node));
            if (response.catalogIndex().isPresent()) {
                withCatalog.add(node);
            }
        }
        Map<String, List<String>> members = new TreeMap<>();
        for (Map.Entry<String, List<String>> group : hosts.entrySet()) {
            members.put(group.getKey(), checkGroup("/groups/" + group.getKey(), group.getValue(), isStandby.keySet()));
        }
        for (String node : withCatalog) {
            CatalogResponse catalog = read(node, ApiRoute.CATALOG.path(), CatalogResponse.class);
            checkCatalog(catalog, isStandby, hosts.keySet());
            checkRemovals(catalog, members);
        }
    }

    /**
     * Returns the ids of the members.
     *
     * @param hosts the nodes that run the group
     * @param runningIds the ids of all running nodes, of which some may not have started the group yet
     */
    private List<String> checkGroup(String path, List<String> hosts, Set<String> runningIds) throws UnsettledException {
        Map<String, StatusResponse> statuses = new TreeMap<>();
        for (String node : hosts) {
            StatusResponse status = read(node, path + ApiRoute.STATUS.path(), StatusResponse.class);
            statuses.put(status.id(), status);
        }
        StatusResponse leader = statuses.values().stream()
                .filter(status -> status.role().equals("leader"))
                .findFirst()
                .orElseThrow(() -> new UnsettledException("no leader" + path));
        for (MemberInfo member : leader.members()) {
            String name = member.name();
            boolean runs = statuses.containsKey(member.id());
            require(runs || !runningIds.contains(member.id()), name + " has not started");
            require(
                    Set.of("voter", "learner").contains(member.kind()) || (allowsAbsentees && !runs),
                    name + " is " + member.kind());
            require(!runs || member.incarnation().orElse(1) != 0, name + " is not bound to its disk");
        }
        // A leader that is not ready may not have committed the entries of earlier terms yet.
        requireReady(leader);
        long index = committed.computeIfAbsent(path, first -> leader.commitIndex());
        List<String> members = leader.members().stream().map(MemberInfo::id).toList();
        for (StatusResponse status : statuses.values()) {
            if (members.contains(status.id())) {
                checkMember(status, leader, index);
            } else {
                require(allowsAbsentees, status.name() + " is no member");
            }
        }
        return members;
    }

    private static void checkMember(StatusResponse status, StatusResponse leader, long index)
            throws UnsettledException {
        String name = status.name();
        require(
                status.term() == leader.term()
                        && status.leader().map(LeaderInfo::id).equals(Optional.of(leader.id())),
                name + " does not follow " + leader.name());
        require(
                status.hasSettledMembers() && status.configurationIndex() == leader.configurationIndex(),
                name + " does not know the latest configuration as committed");
        require(status.appliedIndex() >= index, name + " has not applied index " + index);
        requireReady(status);
    }

    private static void requireReady(StatusResponse status) throws UnsettledException {
        require(
                status.unready().isEmpty() || status.drained(),
                status.name() + " is not ready: " + status.unready().orElse(""));
    }

    /** @param isStandby for the id of each running node, whether it was started as a standby */
    private static void checkCatalog(CatalogResponse catalog, Map<String, Boolean> isStandby, Set<String> runningGroups)
            throws UnsettledException {
        for (Map.Entry<String, Boolean> running : isStandby.entrySet()) {
            String id = running.getKey();
            Optional<GroupNode> node = catalog.nodes().stream()
                    .filter(listed -> listed.id().equals(id))
                    .findAny();
            require(node.flatMap(GroupNode::fixedGroups).isPresent(), id + " has not registered in the catalog");
            for (CatalogResponse.Group group : catalog.groups()) {
                String name = group.name();
                require(group.founded() && group.move().isEmpty(), name + " is being created or moved");
                require(!group.has(id) || runningGroups.contains(name), id + " has not started " + name);
                require(!running.getValue() || group.has(id), "the standby " + id + " has no copy of " + name);
            }
        }
        for (CatalogResponse.Leftover leftover : catalog.leftovers()) {
            require(!isStandby.containsKey(leftover.node().id()), leftover + " is not deleted");
        }
    }

    /** The catalog learns of a removal from the leader of the group, lists a leftover, and forgets that if its node has left the cluster. */
    private static void checkRemovals(CatalogResponse catalog, Map<String, List<String>> members)
            throws UnsettledException {
        for (CatalogResponse.Group group : catalog.groups()) {
            List<String> ids = members.get(group.name());
            require(
                    ids == null || group.members().stream().allMatch(member -> ids.contains(member.id())),
                    "the catalog lists a removed member of " + group.name());
        }
        List<String> nodes = members.getOrDefault("_catalog", List.of());
        for (CatalogResponse.Leftover leftover : catalog.leftovers()) {
            require(nodes.contains(leftover.node().id()), leftover + " is not forgotten");
        }
    }

    private <T extends Record> T read(String node, String path, Class<T> type) throws UnsettledException {
        return probe.find(node + path, type)
                .orElseThrow(() -> new UnsettledException(node + " does not serve " + path));
    }

    private static void require(boolean condition, String reason) throws UnsettledException {
        if (!condition) {
            throw new UnsettledException(reason);
        }
    }
}
