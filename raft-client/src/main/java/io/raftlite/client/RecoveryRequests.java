package io.raftlite.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.Json;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Asks any survivor to plan a recovery, for {@link ClusterAdmin}. That node asks the others. */
record RecoveryRequests(ClientContext cluster) {
    private static final String UNKNOWN_NODE = "invalid-change";

    Recovery plan(Collection<String> lost) {
        return send(body(lost));
    }

    /** Names the plan, so that an attempt that a node executes late recovers nothing else. */
    Recovery stage(Recovery plan) {
        JsonObject body = body(plan.lost());
        body.addProperty("confirm", true);
        body.addProperty("plan", plan.plan());
        return send(body);
    }

    private static JsonObject body(Collection<String> lost) {
        JsonArray nodes = new JsonArray();
        lost.forEach(nodes::add);
        JsonObject body = new JsonObject();
        body.add("lost", nodes);
        return body;
    }

    /** A lost founder that is back on an empty disk knows only the other founders, so then the next node is asked. */
    private Recovery send(JsonObject body) {
        List<URI> left = new ArrayList<>(cluster.endpoints().all());
        // If none responds, the request itself reports why.
        URI node = running(left).orElse(left.get(0));
        while (true) {
            left.remove(node);
            Optional<URI> next;
            try {
                Recovery plan = send(node, body);
                next = plan.survivors().isEmpty() ? running(left) : Optional.empty();
                if (next.isEmpty()) {
                    return plan;
                }
            } catch (Refused refusal) {
                next = refusal.code().equals(UNKNOWN_NODE) ? running(left) : Optional.empty();
                if (next.isEmpty()) {
                    throw refusal;
                }
            }
            node = next.get();
        }
    }

    private Recovery send(URI node, JsonObject body) {
        try {
            return recovery(cluster.call(node, ClientRequest.post(ClientRequest.RECOVER, body)));
        } catch (Refused refusal) {
            if (refusal.code().equals("no-such-path") || refusal.code().equals("group-required")) {
                throw new Refused(
                        "this node cannot plan a recovery: its release is older than 1.3, or the address is that of a group",
                        "no-such-path",
                        "upgrade the survivors, or stop them and run raft-node recover at each");
            }
            throw refusal;
        }
    }

    /** Asks all endpoints at once, because most of them may be lost, and a plan takes too long to be tried at each. */
    private Optional<URI> running(List<URI> nodes) {
        CompletableFuture<Optional<URI>> first = new CompletableFuture<>();
        CompletableFuture<?>[] probes = nodes.stream()
                .map(node -> cluster.caller()
                        .get(node, "/livez", cluster.timeout())
                        .thenAccept(response -> {
                            if (response.isSuccess()) {
                                first.complete(Optional.of(node));
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(probes).whenComplete((done, failure) -> first.complete(Optional.empty()));
        return ClientContext.await(first);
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
        return Json.array(json, name).asList().stream()
                .filter(JsonElement::isJsonPrimitive)
                .map(JsonElement::getAsString)
                .toList();
    }
}
