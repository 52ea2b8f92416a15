package io.raftlite.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.text.Json;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Asks any survivor to plan a recovery, for {@link ClusterAdmin}. That node asks the others. */
record RecoveryRequests(ClientContext cluster) {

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

    private Recovery send(JsonObject body) {
        try {
            return recovery(cluster.call(survivor(), ClientRequest.post(ClientRequest.RECOVER, body)));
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
    private URI survivor() {
        CompletableFuture<URI> first = new CompletableFuture<>();
        CompletableFuture<?>[] probes = cluster.endpoints().all().stream()
                .map(node -> cluster.caller()
                        .get(node, "/livez", cluster.timeout())
                        .thenAccept(response -> {
                            if (response.isSuccess()) {
                                first.complete(node);
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
        // If none responds, the request itself reports why.
        var unused = CompletableFuture.allOf(probes)
                .whenComplete((done, failure) ->
                        first.complete(cluster.endpoints().all().get(0)));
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
