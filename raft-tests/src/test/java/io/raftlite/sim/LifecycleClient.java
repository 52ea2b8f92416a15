package io.raftlite.sim;

import static io.raftlite.sim.LifecycleSettings.SECOND;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.NodeId;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.RequestContent;
import io.raftlite.client.text.Endpoint;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.RecordJson;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import okhttp3.Headers;

/**
 * Sends the requests of an operator as {@code raft-client} does: each attempt to another node, until one succeeds or is refused.
 * Some attempts are delayed or duplicated, as by a proxy. The methods block, and return whether the change was done.
 */
final class LifecycleClient {
    /**
     * What a client has read before its first attempt.
     *
     * @param id of the group with the name; empty if there was none
     */
    record Target(String id, long index) {}

    static final NodeId SELF = NodeId.of("operator");
    private static final long TIMEOUT_NANOS = 5 * SECOND;
    private static final int ATTEMPTS = 4;
    private static final Pattern GROUP_CHANGE =
            Pattern.compile(ApiRoute.CATALOG.path() + "/(?<name>\\w+)\\?(index=(?<index>\\d+)|id=(?<id>\\w*))");
    private static final Headers JSON = Headers.of("Content-Type", "application/json");

    /** @param name of the group that it creates, moves or deletes; empty for any other request */
    private record Request(String method, String path, String body, String name, Target target) {}

    private final LifecycleRun run;
    private final Lots random;

    LifecycleClient(LifecycleRun run, Lots random) {
        this.run = run;
        this.random = random;
    }

    boolean create(String name, List<NodeId> on) {
        String nodes = String.join("\",\"", on.stream().map(NodeId::value).toList());
        return change("PUT", name, "{\"kind\":\"" + LifecycleProgram.KIND + "\",\"on\":[\"" + nodes + "\"]}");
    }

    /** Creates a group from a backup, on up to three nodes. */
    boolean create(String name, byte[] backup) {
        List<String> on =
                run.checker().nodes().stream().limit(3).map(NodeId::value).toList();
        String path = ApiRoute.RESTORE_GROUP.prefix() + name + "?kind=" + LifecycleProgram.KIND + "&on="
                + String.join(",", on);
        return create(NodeId.of(random.oneOf(on)), name, path, backup).isOk();
    }

    /** Sends the backup for a new group. The request names no target, so it is sent only once. */
    SimHttp.Reply create(NodeId node, String name, String path, byte[] backup) {
        CompletableFuture<SimHttp.Reply> result = new CompletableFuture<>();
        CatalogChecker catalogs = run.checker().catalogs();
        run.nemesis().aimAt(run.host(node));
        run.http()
                .send(
                        SELF,
                        node,
                        new SimHttp.Message(
                                "POST", path, Headers.of("Content-Type", "application/octet-stream"), backup),
                        // The node deletes a group that it cannot start, or that an earlier request has abandoned.
                        () -> List.of("PUT", "DELETE")
                                .forEach(method -> catalogs.executes(run.host(node), method, name, null)),
                        result::complete);
        run.threads().await(result::isDone, 4 * TIMEOUT_NANOS);
        SimHttp.Reply reply = result.getNow(SimHttp.Reply.TIMEOUT);
        run.note(() -> node + " responds to " + path + ": " + reply.status() + " " + reply.text());
        return reply;
    }

    /** Returns the cluster as some node sees it; empty if none responds. */
    Optional<OverviewResponse> overview() {
        return Optional.of(repeat(new Request("GET", ApiRoute.OVERVIEW.path(), "", "", null), this::anyNode))
                .filter(SimHttp.Reply::isOk)
                .map(reply -> RecordJson.read(OverviewResponse.class, reply.json()));
    }

    private NodeId anyNode() {
        return run.operator().anyNodeBut(NodeId.NONE);
    }

    boolean move(String name, String from, String to) {
        return change("POST", name, moveBody(from, to));
    }

    private static String moveBody(String from, String to) {
        return "{\"from\":\"" + from + "\",\"to\":\"" + to + "\"}";
    }

    boolean delete(String name) {
        return change("DELETE", name, "");
    }

    private boolean change(String method, String name, String body) {
        String path = ApiRoute.CATALOG.path() + "/" + name;
        Supplier<NodeId> nodes = this::anyNode;
        if (run.hasFaults() && random.happens(run.settings().oldClients())) {
            return repeat(new Request(method, path, body, name, null), nodes).isOk();
        }
        SimHttp.Reply read = repeat(new Request("GET", path, "", "", null), nodes);
        if (!read.isOk()) {
            return false;
        }
        String id = read.json().get("group") instanceof JsonObject group
                ? group.get("id").getAsString()
                : "";
        Target target = new Target(id, read.json().get("index").getAsLong());
        String query = method.equals("PUT") ? "?index=" + target.index : "?id=" + id;
        boolean isDone = repeat(new Request(method, path + query, body, name, target), nodes)
                .isOk();
        // A second cluster says so for any id that it does not know.
        if (isDone
                && method.equals("DELETE")
                && !id.isEmpty()
                && run.checker().root().logs.size() == 1) {
            run.checker().runTimeGroup(name, id).isDeleteDone = true;
        }
        return isDone;
    }

    /**
     * Changes the members of one group, as {@code members} does.
     *
     * @param fields more fields of the body, each after a comma
     */
    boolean members(GroupHistory group, String change, NodeId node, String fields) {
        run.checker().voters().requested(group.name, change, node);
        String prefix = prefix(group);
        String url = change.equals("add") ? ",\"url\":\"" + SimSockets.address(node) + prefix + "\"" : "";
        String body = "{\"change\":\"" + change + "\",\"id\":\"" + node + "\"" + url + fields + "}";
        Supplier<NodeId> nodes = () -> group.committed.members().isEmpty()
                ? run.operator().anyNodeBut(NodeId.NONE)
                : run.operator().preferRunning(group.committed.voters());
        return repeat(new Request("POST", prefix + "/api/v1/members", body, "", null), nodes)
                .isOk();
    }

    /** Makes one attempt of a change of members. */
    boolean members(GroupHistory group, String body) {
        List<NodeId> voters = group.committed.voters();
        Request request = new Request("POST", prefix(group) + "/api/v1/members", body, "", null);
        return !voters.isEmpty() && attempt(request, random.oneOf(voters)).isOk();
    }

    /** Asks a node once to move a copy to the trash, by the route for {@code damaged} ones or {@code leftovers}. Returns whether it has. */
    boolean giveUp(String route, GroupCopy copy) {
        SimHttp.Reply reply =
                attempt(new Request("DELETE", "/api/v1/" + route + "/" + copy.group.name, "", "", null), copy.id());
        return reply.isOk() && reply.json().get("deleted").getAsBoolean();
    }

    /** Returns what the paths of a group's routes begin with. */
    static String prefix(GroupHistory group) {
        return group.name.equals(LifecycleProgram.PLAIN) ? "" : "/groups/" + group.name;
    }

    /** Deletes a copy that belongs to no group, as {@code groups prune} does. */
    boolean prune(String name, NodeId node) {
        return repeat(new Request("DELETE", "/api/v1/leftovers/" + name, "", "", null), () -> node)
                .isOk();
    }

    /** Asks a survivor once to plan and stage a recovery. */
    SimHttp.Reply recover(NodeId node, Collection<String> lost) {
        lost.forEach(id -> run.checker().voters().calledLost(NodeId.of(id)));
        String body = "{\"lost\":" + lost.stream().map(id -> '"' + id + '"').toList() + ",\"confirm\":true}";
        CompletableFuture<SimHttp.Reply> result = new CompletableFuture<>();
        run.nemesis().aimAt(run.host(node));
        send(new Request("POST", "/api/v1/recover", body, "", null), node, result);
        run.threads().await(result::isDone, 6 * TIMEOUT_NANOS);
        result.complete(SimHttp.Reply.TIMEOUT);
        run.note(() -> "the plan is " + result.join().text());
        return result.join();
    }

    private SimHttp.Reply repeat(Request request, Supplier<NodeId> nodes) {
        boolean isOfFaults = run.hasFaults();
        long attempts = isOfFaults ? random.between(1, ATTEMPTS) : ATTEMPTS;
        for (int attempt = 0; attempt < attempts && run.hasFaults() == isOfFaults; attempt++) {
            SimHttp.Reply reply = attempt(request, nodes.get());
            boolean isPending = reply.isOk() && reply.text().contains("\"done\":false");
            if (!isPending && (reply.isOk() || reply.status() == 400 || reply.status() == 409)) {
                return reply;
            }
            run.threads().sleep(random.between(0, SECOND / 2));
        }
        return SimHttp.Reply.TIMEOUT;
    }

    /** Makes one attempt of a request of the shipped client, and tells the checker what it asks for. */
    SimHttp.Reply attempt(URI node, ClientRequest request) {
        String method = request.content().map(RequestContent::method).orElse(request.isWrite() ? "DELETE" : "GET");
        String body = request.content()
                .map(content -> new String(content.bytes(), StandardCharsets.UTF_8))
                .orElse("");
        Matcher change = GROUP_CHANGE.matcher(request.pathAndQuery());
        boolean isOfGroup = change.matches();
        if (request.isWrite() && request.pathAndQuery().equals("/api/v1/members")) {
            JsonObject json = JsonParser.parseString(body).getAsJsonObject();
            run.checker()
                    .voters()
                    .requested(
                            Endpoint.groupName(node),
                            json.get("change").getAsString(),
                            NodeId.of(json.get("id").getAsString()));
            if (json.has("index")) {
                run.lateSenders()
                        .requested(Endpoint.groupName(node), json.get("index").getAsLong(), body);
            }
        }
        Target target = !isOfGroup
                ? null
                : change.group("id") == null
                        ? new Target("", Long.parseLong(change.group("index")))
                        : new Target(change.group("id"), 0);
        return attempt(
                new Request(
                        method,
                        node.getPath() + request.pathAndQuery(),
                        body,
                        isOfGroup ? change.group("name") : "",
                        target),
                SimSockets.node(node.getHost()));
    }

    private SimHttp.Reply attempt(Request request, NodeId node) {
        CompletableFuture<SimHttp.Reply> result = new CompletableFuture<>();
        boolean isLate = run.hasFaults() && random.happens(run.settings().lateRequests());
        if (isLate) {
            run.eventQueue().in(random.between(0, 30 * SECOND), () -> {
                if (run.hasFaults()) {
                    send(request, node, result);
                }
            });
        }
        if (!isLate || random.happens(0.5)) {
            run.nemesis().aimAt(run.host(node));
            send(request, node, result);
        }
        run.threads().await(result::isDone, TIMEOUT_NANOS);
        run.count(LifecycleSituation.REQUEST_TIMED_OUT, result.complete(SimHttp.Reply.TIMEOUT));
        return result.join();
    }

    private void send(Request request, NodeId node, CompletableFuture<SimHttp.Reply> result) {
        if (run.settings().isEveryday() && run.hasFaults() && givesUpVoter(request)) {
            run.note(() -> "the operator does not give up a voter: " + request.body);
            result.complete(SimHttp.Reply.REFUSED);
            return;
        }
        CatalogChecker checker = run.checker().catalogs();
        CatalogChecker.Attempt[] attempt = new CatalogChecker.Attempt[1];
        String line = request.method + " " + request.path + " " + request.body;
        Runnable executing = () -> {
            boolean isLate = result.isDone();
            run.count(LifecycleSituation.REQUEST_EXECUTED_AFTER_ITS_CALLER_GAVE_UP, isLate);
            if (!request.method.equals("GET")) {
                run.note(() -> node + (isLate ? " executes late: " : " executes: ") + line);
            }
            if (!request.name.isEmpty() && run.checker().root() != null) {
                attempt[0] = checker.executes(run.host(node), request.method, request.name, request.target);
            }
        };
        SimHttp.Message message =
                new SimHttp.Message(request.method, request.path, JSON, request.body.getBytes(StandardCharsets.UTF_8));
        run.http().send(SELF, node, message, executing, reply -> {
            run.note(() ->
                    node + " responds to " + line + ": " + reply.status() + " " + (reply.isOk() ? "" : reply.text()));
            if (!reply.code().isEmpty()) {
                run.count("refusal " + reply.code());
            }
            if (reply.isOk()) {
                checker.ended(attempt[0]);
            }
            result.complete(reply);
        });
    }

    /**
     * Returns whether a request removes a node from the catalog that still votes in a run-time group. That declares the node lost: a
     * delete no longer waits for its copy, which may serve on.
     */
    private boolean givesUpVoter(Request request) {
        if (!request.method.equals("POST") || !request.path.equals("/groups/" + Catalog.NAME + "/api/v1/members")) {
            return false;
        }
        JsonObject json = JsonParser.parseString(request.body).getAsJsonObject();
        if (!List.of("remove", "replace").contains(json.get("change").getAsString())) {
            return false;
        }
        NodeId node = NodeId.of(json.get("id").getAsString());
        return run.checker().groups().stream()
                .filter(group -> group.isRunTime
                        && (!group.isDeleted || group.copyAt(node).isPresent()))
                .anyMatch(group ->
                        group.committedIndex < 0 ? group.founders.contains(node) : group.committed.isVoter(node));
    }
}
