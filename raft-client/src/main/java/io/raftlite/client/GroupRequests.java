package io.raftlite.client;

import com.google.gson.JsonObject;
import io.raftlite.client.Groups.Group;
import io.raftlite.client.Groups.Node;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import io.raftlite.common.Durations;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists groups, for {@link ClusterAdmin}. */
record GroupRequests(ClientContext cluster) {
    static final String OF_NODE = "/groups";
    static final String OF_CATALOG = "/api/v1/groups";

    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(3);

    /** Limits node discovery: the first round asks the endpoints, each later one the nodes that responses name. */
    private static final int MAX_ROUNDS = 4;

    /** Asks every node that can be found, because the catalog lacks the groups that programs start by themselves. */
    Groups list() {
        Set<URI> named = new HashSet<>();
        Map<URI, JsonObject> lists = listAtAllNodes(named);
        named.removeAll(lists.keySet());
        return combine(lists, named.stream().sorted().toList());
    }

    /** Returns the port of the node with this id or name, if it responds. */
    Optional<URI> node(String id) {
        Set<URI> named = new HashSet<>();
        Map<URI, JsonObject> lists = listAtAllNodes(named);
        // The next request to a load balancer may reach another node, so a node's own address is preferred.
        boolean prefersOwn = cluster.caller().routes().mayBeBalanced(named.size());
        Map<String, Map.Entry<URI, JsonObject>> nodes = new LinkedHashMap<>();
        for (Map.Entry<URI, JsonObject> list : lists.entrySet()) {
            nodes.merge(
                    Json.string(list.getValue(), "id"),
                    list,
                    (first, later) -> prefersOwn && named.contains(later.getKey()) ? later : first);
        }
        return Members.find(
                        List.copyOf(nodes.values()),
                        id,
                        node -> Json.string(node.getValue(), "id"),
                        node -> Json.string(node.getValue(), "name"))
                .map(Map.Entry::getKey);
    }

    /** @param named gets the nodes that the responses name */
    private Map<URI, JsonObject> listAtAllNodes(Set<URI> named) {
        Map<URI, JsonObject> lists = new LinkedHashMap<>();
        Set<URI> asked = new HashSet<>();
        List<URI> next = cluster.endpoints().withOtherNodes();
        for (int round = 0; round < MAX_ROUNDS && !next.isEmpty(); round++) {
            asked.addAll(next);
            lists.putAll(listAtEach(next));
            if (lists.isEmpty() && !listAtAny(lists)) {
                break;
            }
            lists.values().forEach(list -> named.addAll(Endpoint.members(list, "nodes")));
            next = named.stream().filter(node -> !asked.contains(node)).toList();
        }
        cluster.endpoints().remember(named);
        return lists;
    }

    boolean hasGroups() {
        cluster.requireOpen();
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        CompletableFuture<?>[] all = cluster.endpoints().all().stream()
                .filter(node -> Endpoint.groupPath(node).isEmpty())
                .map(node -> hasGroups(node).thenApply(first::complete))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(all).whenComplete((done, failure) -> first.complete(false));
        return first.join();
    }

    /** A token for some groups may not list them, but the node asks it to name one. */
    private CompletableFuture<Boolean> hasGroups(URI node) {
        Duration timeout = Durations.min(cluster.timeout(), MAX_TIMEOUT);
        return cluster.caller()
                .get(node, OF_NODE, timeout)
                .thenCompose(list -> list.code().equals("forbidden")
                        ? cluster.caller().get(node, "/api/v1/status", timeout).thenApply(status -> status.code()
                                .equals("group-required"))
                        : CompletableFuture.completedFuture(
                                list.isFromNode() && list.json().has("groups")));
    }

    private Map<URI, JsonObject> listAtEach(List<URI> nodes) {
        cluster.requireOpen();
        Map<URI, CompletableFuture<Optional<NodeResponse>>> responses = new LinkedHashMap<>();
        for (URI node : nodes) {
            responses.put(
                    node,
                    cluster.caller()
                            .get(node, OF_NODE, Durations.min(cluster.timeout(), MAX_TIMEOUT))
                            .handle((response, failure) -> Optional.ofNullable(response)));
        }
        Map<URI, JsonObject> lists = new LinkedHashMap<>();
        responses.forEach((node, response) ->
                response.join().filter(NodeResponse::isFromNode).ifPresent(list -> lists.put(node, list.json())));
        return lists;
    }

    /** Retries until a node responds, or throws why none does. Returns false if that node has no groups. */
    private boolean listAtAny(Map<URI, JsonObject> lists) {
        try {
            NodeResponse list = ClientContext.await(
                    cluster.calls().begin(() -> cluster.leader().send(ClientRequest.get(OF_NODE)), same -> same));
            lists.put(list.from(), list.json());
            return true;
        } catch (Refused refusal) {
            if (refusal.code().equals("no-such-path")) {
                return false;
            }
            throw refusal;
        }
    }

    private Groups combine(Map<URI, JsonObject> lists, List<URI> unreachable) {
        Map<String, Group> groups = running(lists);
        // A node may have responded at two addresses.
        List<Groups.Leftover> orphans = lists.values().stream()
                .flatMap(list -> Json.objects(list, "groups").stream()
                        .filter(group -> Json.isTrue(group, "orphan"))
                        .map(group -> new Groups.Leftover(Json.string(group, "name"), Json.string(list, "name"))))
                .distinct()
                .toList();
        Optional<JsonObject> newest = newestCatalog(lists);
        if (newest.isEmpty()) {
            return new Groups(List.copyOf(groups.values()), List.of(), orphans, unreachable);
        }
        JsonObject catalog = newest.get();
        List<Groups.Leftover> leftovers = Json.objects(catalog, "leftovers").stream()
                .map(leftover -> new Groups.Leftover(Json.string(leftover, "group"), name(leftover, "node")))
                .toList();
        leftovers.forEach(leftover -> groups.remove(leftover.group()));
        Set<String> standbys = ids(catalog, "nodes", "standby");
        groups.replaceAll((name, fixed) -> withStandbys(fixed, standbys));
        for (JsonObject group : Json.objects(catalog, "groups")) {
            String name = Json.string(group, "name");
            Optional<Groups.Move> move = Optional.of(Json.object(group, "move"))
                    .filter(open -> !open.isEmpty())
                    .map(open -> new Groups.Move(name(open, "from"), name(open, "to")));
            // The recovery of one group may have made a standby its voter.
            Set<String> learners = new HashSet<>(standbys);
            learners.removeAll(ids(group, "members", "voter"));
            groups.put(
                    name,
                    withStandbys(new Group(name, Json.string(group, "kind"), nodes(group, "members"), move), learners));
        }
        groups.remove(Groups.CATALOG);
        List<Group> all = new ArrayList<>(groups.values());
        all.add(withStandbys(
                new Group(Groups.CATALOG, Groups.CATALOG, nodes(catalog, "nodes"), Optional.empty()), standbys));
        return new Groups(all, leftovers, orphans, unreachable);
    }

    /** Returns the ids of the nodes in a list for which a flag is true. */
    private static Set<String> ids(JsonObject parent, String list, String flag) {
        return Json.objects(parent, list).stream()
                .filter(node -> Json.isTrue(node, flag))
                .map(node -> Json.string(node, "id"))
                .collect(Collectors.toSet());
    }

    private static Group withStandbys(Group group, Set<String> ids) {
        List<Node> members = new ArrayList<>();
        List<Node> standbys = new ArrayList<>();
        group.members().forEach(node -> (ids.contains(node.id()) ? standbys : members).add(node));
        return new Group(group.name(), group.kind(), members, group.move(), standbys);
    }

    /** Returns the newest copy of the catalog among the nodes that respond; empty if they have none. */
    Optional<JsonObject> newestCatalog() {
        return newestCatalog(listAtAllNodes(new HashSet<>()));
    }

    private Optional<JsonObject> newestCatalog(Map<URI, JsonObject> lists) {
        Optional<URI> newest = lists.entrySet().stream()
                .filter(list -> Json.has(list.getValue(), "catalogIndex"))
                .max(Comparator.comparing(list -> Json.number(list.getValue(), "catalogIndex")))
                .map(Map.Entry::getKey);
        newest.ifPresent(cluster.endpoints()::setLeader);
        return newest.map(node -> cluster.call(ClientRequest.get(OF_CATALOG)));
    }

    /** Takes the members of each group from the node with the highest term, if possible from its leader. */
    private static Map<String, Group> running(Map<URI, JsonObject> lists) {
        Comparator<JsonObject> newer = Comparator.comparing((JsonObject group) -> Json.number(group, "term"))
                .thenComparing(group -> Json.string(group, "role").equalsIgnoreCase(NodeStatus.LEADER));
        Map<String, JsonObject> newest = new HashMap<>();
        Map<String, List<Node>> hosts = new HashMap<>();
        lists.forEach((node, list) -> Json.objects(list, "groups").forEach(group -> {
            if (Json.isTrue(group, "orphan")) {
                return;
            }
            String name = Json.string(group, "name");
            newest.merge(name, group, (one, other) -> newer.compare(one, other) < 0 ? other : one);
            hosts.computeIfAbsent(name, unused -> new ArrayList<>())
                    .add(new Node(node.toString(), node.toString(), node));
        }));
        Map<String, Group> groups = new TreeMap<>();
        hosts.forEach((name, nodes) -> {
            List<Node> members = nodes(newest.getOrDefault(name, new JsonObject()), "members");
            groups.put(name, new Group(name, "", members.isEmpty() ? nodes : members, Optional.empty()));
        });
        return groups;
    }

    private static String name(JsonObject parent, String node) {
        return Json.string(Json.object(parent, node), "name");
    }

    private static List<Node> nodes(JsonObject parent, String field) {
        return Json.objects(parent, field).stream()
                .flatMap(node -> Endpoint.member(Json.string(node, "url"))
                        .map(url -> new Node(
                                Json.string(node, "id"),
                                // The name of a member ends with its group.
                                Json.string(node, "name").replaceFirst("(?<!/)/[a-z0-9_-]+$", ""),
                                url))
                        .stream())
                .toList();
    }

    /** Purges at every node that responds, and then throws if another one may still have a copy. */
    int purge(String name) {
        // Listed first: a leftover that is gone by now has reached the trash.
        Groups groups = list();
        List<String> missed = new ArrayList<>();
        Stream.concat(groups.leftovers().stream(), groups.orphans().stream())
                .filter(leftover -> leftover.group().equals(name))
                .forEach(leftover -> missed.add(leftover.node() + " has not deleted its copy yet"));
        Set<URI> nodes = new TreeSet<>();
        Set<URI> responding = listAtAllNodes(nodes).keySet();
        if (responding.isEmpty()) {
            throw new Refused("these nodes have no groups", "no-such-path", "name nodes that run with --groups");
        }
        nodes.removeAll(responding);
        nodes.forEach(node -> missed.add(node + " does not respond"));
        int purged = 0;
        for (URI node : responding) {
            try {
                purged +=
                        (int) Json.number(cluster.call(node, ClientRequest.delete("/api/v1/trash/" + name)), "purged");
            } catch (Refused refusal) {
                if (!refusal.code().equals("group-required")) {
                    throw refusal;
                }
                missed.add(node + " cannot purge before release 1.3");
            }
        }
        if (!missed.isEmpty()) {
            throw new Refused(
                    "copies of " + name + " may remain (" + purged + " were removed): " + String.join("; ", missed),
                    "conflict",
                    "repeat it when raft-client doctor finds no problem");
        }
        return purged;
    }
}
