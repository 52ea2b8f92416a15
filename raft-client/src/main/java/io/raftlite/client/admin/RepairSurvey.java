package io.raftlite.client.admin;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Groups;
import io.raftlite.client.Groups.Group;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.doctor.RepairState;
import io.raftlite.client.doctor.Survey;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.protocol.ErrorCodes;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Finds the groups of one member, and reads its {@link RepairState} in them. A client without groups, or of one group, has the empty name. */
final class RepairSurvey {
    private final AdminRequests cluster;
    private final String wanted;

    /** The member's id in each of its groups; in a fixed group, it may differ from that in the catalog. */
    private final Map<String, String> ids = new TreeMap<>();

    private final Set<String> runTime = new HashSet<>();

    /** The member's node, if it has groups. */
    private Optional<Groups.Node> host = Optional.empty();

    private List<String> leftovers = List.of();

    /** @param wanted the id, the name or the address of the member */
    RepairSurvey(AdminRequests cluster, String wanted) {
        this.cluster = cluster;
        this.wanted = wanted;
    }

    /** Returns the member as the caller has named it. */
    String name() {
        return wanted;
    }

    boolean isRunTime(String group) {
        return runTime.contains(group);
    }

    /** Returns the groups of which {@link #all} has found an outdated copy at the node, which is no member of them. */
    List<String> leftovers() {
        return leftovers;
    }

    /** Returns the port of a node that has {@link #leftovers}. */
    URI port() {
        return host.orElseThrow().url();
    }

    /** Returns the state in every group of the member; throws if it has none. */
    SortedMap<String, RepairState> all() {
        Survey whole = AdminRequests.await(new StatusCollector(cluster).surveyOnce());
        if (StatusCollector.awaitNode(cluster, whole.status())) {
            whole = AdminRequests.await(new StatusCollector(cluster).surveyOnce());
        }
        SortedMap<String, RepairState> states = new TreeMap<>();
        if (whole.status().needsGroup()) {
            findGroups();
            states.putAll(of(ids.keySet()));
        } else {
            requireResponse(whole.status());
            RepairState.of(whole, ids.getOrDefault("", wanted)).ifPresent(state -> {
                ids.put("", state.member().id());
                states.put("", state);
            });
        }
        if (states.isEmpty()) {
            throw new Refused(
                    "there is no member " + wanted + "; nothing was done",
                    ErrorCodes.INVALID_CHANGE,
                    Advice.of("see the members: ", whole.status().needsGroup() ? Advice.GROUPS : Advice.MEMBERS));
        }
        return states;
    }

    private static void requireResponse(ClusterStatus status) {
        if (status.nodes().stream().noneMatch(NodeStatus::reachable)) {
            throw new Unavailable(status.findings().get(0).what(), ClientCodes.UNREACHABLE, Advice.SEE_STATUS);
        }
    }

    private void findGroups() {
        GroupRequests requests = new GroupRequests(cluster);
        Groups listed = requests.list();
        List<Group> groups = listed.all();
        Groups.Node node = NodeRemoval.findOne(groups, wanted).orElse(null);
        ids.clear();
        if (node == null) {
            return;
        }
        host = Optional.of(node);
        leftovers = listed.orphans().isEmpty() ? List.of() : requests.outdatedLeftovers(node.id());
        for (Group group : groups) {
            NodeRemoval.at(group, node.url()).ifPresent(member -> ids.put(group.name(), member.id()));
            if (NodeRemoval.isCreated(group)) {
                runTime.add(group.name());
            }
        }
    }

    /** Returns the state in some groups, without those that the member has left. */
    SortedMap<String, RepairState> of(Collection<String> groups) {
        SortedMap<String, RepairState> states = new TreeMap<>();
        inBatches(groups, this::survey)
                .forEach((group, survey) -> RepairState.of(survey, ids.getOrDefault(group, wanted))
                        .ifPresent(state -> states.put(group, state)));
        return states;
    }

    private CompletableFuture<Survey> survey(String group) {
        if (group.isEmpty()) {
            return new StatusCollector(cluster).surveyOnce();
        }
        AdminRequests members = cluster.group(group);
        return new StatusCollector(members).surveyOnce().whenComplete((survey, failure) -> members.close());
    }

    /** Makes a request for each group, a few at a time, and returns the results. */
    static <T> Map<String, T> inBatches(Collection<String> groups, Function<String, CompletableFuture<T>> request) {
        List<String> all = new ArrayList<>(groups);
        Map<String, T> results = new LinkedHashMap<>();
        for (int first = 0; first < all.size(); first += StatusCollector.AT_A_TIME) {
            Map<String, CompletableFuture<T>> inFlight = new LinkedHashMap<>();
            all.subList(first, Math.min(first + StatusCollector.AT_A_TIME, all.size()))
                    .forEach(group -> inFlight.put(group, request.apply(group)));
            inFlight.forEach((group, result) -> results.put(group, AdminRequests.await(result)));
        }
        return results;
    }
}
