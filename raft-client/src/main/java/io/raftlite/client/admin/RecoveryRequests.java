package io.raftlite.client.admin;

import static java.util.Objects.requireNonNull;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.Groups;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.Recovery;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ErrorCodes;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Asks the survivors to plan a recovery, for {@code ClusterAdmin}. Each asks the nodes that it knows. One that lags may not know a
 * newer member with more data, and a lost founder on an empty disk knows only the other founders. So all endpoints are asked.
 */
public record RecoveryRequests(AdminRequests cluster) {
    private static final String UNKNOWN_NODE = ErrorCodes.INVALID_CHANGE;

    /** Lost endpoints may be silent. A node waits as long for them. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** Prefers the plan with the latest list of nodes, and then that with the most survivors. */
    private static final Comparator<Recovery> COMPLETENESS = Comparator.<Recovery>comparingLong(
                    plan -> ofNodes(plan, Recovery.Group::lastTerm))
            .thenComparingLong(plan -> ofNodes(plan, Recovery.Group::lastIndex))
            .thenComparingInt(plan -> plan.survivors().size());

    private record Proposal(URI node, Recovery plan) {}

    public Recovery plan(Collection<String> lost) {
        return bestOf(running(), lost).plan;
    }

    /** Names the plan, so that an attempt that a node executes late recovers nothing else. */
    public Recovery stage(Recovery plan) {
        JsonObject body = body(plan.lost());
        body.addProperty("confirm", true);
        body.addProperty("plan", plan.plan());
        List<URI> nodes = running();
        return await(send(nodes.size() == 1 ? nodes.get(0) : bestOf(nodes, plan.lost()).node, body));
    }

    private static JsonObject body(Collection<String> lost) {
        JsonArray nodes = new JsonArray();
        lost.forEach(nodes::add);
        JsonObject body = new JsonObject();
        body.add("lost", nodes);
        return body;
    }

    /** Any refusal counts, except that of a node that does not know a lost one. It may name a survivor that the others do not know. */
    private Proposal bestOf(List<URI> nodes, Collection<String> lost) {
        Map<URI, CompletableFuture<JsonObject>> responses = new LinkedHashMap<>();
        nodes.forEach(node -> responses.put(node, send(node, body(lost))));
        List<Proposal> proposals = new ArrayList<>();
        List<RaftClientException> unaware = new ArrayList<>();
        List<RaftClientException> unencrypted = new ArrayList<>();
        responses.forEach((node, response) -> {
            try {
                proposals.add(new Proposal(node, await(response)));
            } catch (Refused refusal) {
                switch (refusal.code()) {
                    case UNKNOWN_NODE -> unaware.add(refusal);
                    // A node with TLS answers a probe at its former http:// address, but nothing else.
                    case "not-encrypted" -> unencrypted.add(refusal);
                    default -> throw refusal;
                }
            } catch (RaftClientException.InvalidCommand noPlan) {
                // A node that knows no survivor with a plan withdraws none.
                if (!lost.isEmpty()) {
                    throw noPlan;
                }
                unaware.add(noPlan);
            }
        });
        return proposals.stream()
                .filter(proposal ->
                        unaware.isEmpty() || !proposal.plan.survivors().isEmpty())
                .max(Comparator.comparing(Proposal::plan, COMPLETENESS))
                .orElseThrow(() -> (unaware.isEmpty() ? unencrypted : unaware).get(0));
    }

    /** Returns a number of the group whose members are the nodes: the catalog, or the only group. */
    private static long ofNodes(Recovery plan, ToLongFunction<Recovery.Group> number) {
        return plan.groups().stream()
                .filter(group -> group.group().isEmpty() || group.group().equals(Groups.CATALOG))
                .mapToLong(number)
                .max()
                .orElse(0);
    }

    private CompletableFuture<JsonObject> send(URI node, JsonObject body) {
        // A plan changes nothing, so its outcome is never unknown.
        return cluster.send(node, ClientRequest.post(ApiRoute.RECOVER, body, body.has("confirm")))
                .thenApply(NodeResponse::json);
    }

    private static Recovery await(CompletableFuture<JsonObject> response) {
        try {
            return recovery(AdminRequests.await(response));
        } catch (Refused refusal) {
            if (refusal.code().equals(ErrorCodes.NO_SUCH_PATH) || refusal.code().equals(ErrorCodes.GROUP_REQUIRED)) {
                throw new Refused(
                        "this address cannot plan a recovery: it may be that of a group",
                        ErrorCodes.NO_SUCH_PATH,
                        "name the addresses of the nodes, or stop the survivors and run raft-node recover at each");
            }
            throw refusal;
        }
    }

    /** Returns the endpoints that respond; if none does, the first, so that its request reports why. */
    private List<URI> running() {
        List<URI> all = List.copyOf(cluster.endpoints().all());
        Map<URI, CompletableFuture<Boolean>> probes = new LinkedHashMap<>();
        all.forEach(node -> probes.put(
                node,
                cluster.get(node, ApiRoute.LIVENESS.path(), PROBE_TIMEOUT)
                        .handle((response, failure) -> failure == null && response.isSuccess())));
        List<URI> running = all.stream()
                .filter(node -> AdminRequests.await(requireNonNull(probes.get(node))))
                .toList();
        return running.isEmpty() ? all.subList(0, 1) : running;
    }

    private static Recovery recovery(JsonObject json) {
        return new Recovery(
                Json.string(json, "plan"),
                Json.isTrue(json, "staged"),
                texts(json, "lost"),
                texts(json, "survivors"),
                texts(json, "restart"),
                (int) Json.number(json, "tolerates"),
                Json.objects(json, "groups").stream()
                        .map(RecoveryRequests::group)
                        .toList());
    }

    private static Recovery.Group group(JsonObject json) {
        // An outcome of a later release counts as one that needs the operator.
        Recovery.Outcome outcome = Stream.of(Recovery.Outcome.values())
                .filter(known -> known.name().equalsIgnoreCase(Json.string(json, "outcome")))
                .findFirst()
                .orElse(Recovery.Outcome.BLOCKED);
        return new Recovery.Group(
                Json.string(json, "group"),
                outcome,
                Json.string(json, "kind"),
                Json.string(json, "cluster"),
                Json.string(json, "source"),
                Json.number(json, "lastIndex"),
                Json.number(json, "lastTerm"),
                texts(json, "members"),
                texts(json, "removed"),
                texts(json, "added"),
                texts(json, "outdated"),
                (int) Json.number(json, "tolerates"),
                Json.string(json, "note"));
    }

    private static List<String> texts(JsonObject json, String name) {
        return Json.elements(json, name)
                .filter(JsonElement::isJsonPrimitive)
                .map(JsonElement::getAsString)
                .toList();
    }
}
