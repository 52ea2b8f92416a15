package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import com.google.gson.JsonObject;
import io.raftlite.NodeId;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.protocol.RecordJson;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.jvm.SimSockets;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import okhttp3.Headers;

/**
 * Sends the single requests of an operator as a script does: each attempt to another node, until one succeeds or is refused. It also
 * sends what no client of this release would. The methods block, and return whether the change was done.
 */
final class LifecycleClient {
    static final Headers BYTES = Headers.of("Content-Type", "application/octet-stream");

    private static final long TIMEOUT_NANOS = 5 * SECOND;
    private static final int ATTEMPTS = 4;
    private static final Headers JSON = Headers.of("Content-Type", "application/json");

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
        // The request names no target, so it is sent only once.
        SimHttp.Message request = new SimHttp.Message("POST", path, BYTES, backup);
        return run.operatorMachine()
                .send(NodeId.of(random.oneOf(on)), request, 4 * TIMEOUT_NANOS)
                .isOk();
    }

    /** Returns the cluster as some node sees it; empty if none responds. */
    Optional<OverviewResponse> overview() {
        return Optional.of(repeat(request("GET", ApiRoute.OVERVIEW.path(), ""), this::anyNode))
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
            return repeat(request(method, path, body), nodes).isOk();
        }
        SimHttp.Reply read = repeat(request("GET", path, ""), nodes);
        if (!read.isOk()) {
            return false;
        }
        String id = read.json().get("group") instanceof JsonObject group
                ? group.get("id").getAsString()
                : "";
        String query =
                method.equals("PUT") ? "?index=" + read.json().get("index").getAsLong() : "?id=" + id;
        boolean isDone = repeat(request(method, path + query, body), nodes).isOk();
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
        return repeat(request("POST", prefix + "/api/v1/members", body), nodes).isOk();
    }

    /** Makes one attempt of a change of members. */
    boolean members(GroupHistory group, String body) {
        List<NodeId> voters = group.committed.voters();
        SimHttp.Message request = request("POST", prefix(group) + "/api/v1/members", body);
        return !voters.isEmpty() && attempt(request, random.oneOf(voters)).isOk();
    }

    /** Asks a node once to move a copy to the trash, by the route for {@code damaged} ones or {@code leftovers}. Returns whether it has. */
    boolean giveUp(String route, GroupCopy copy) {
        SimHttp.Reply reply = attempt(request("DELETE", "/api/v1/" + route + "/" + copy.group.name, ""), copy.id());
        return reply.isOk() && reply.json().get("deleted").getAsBoolean();
    }

    /** Returns what the paths of a group's routes begin with. */
    static String prefix(GroupHistory group) {
        return group.name.equals(LifecycleProgram.PLAIN) ? "" : "/groups/" + group.name;
    }

    /** Deletes a copy that belongs to no group, as {@code groups prune} does. */
    boolean prune(String name, NodeId node) {
        return repeat(request("DELETE", "/api/v1/leftovers/" + name, ""), () -> node)
                .isOk();
    }

    /** Asks a survivor once to plan and stage a recovery. */
    SimHttp.Reply recover(NodeId node, Collection<String> lost) {
        lost.forEach(id -> run.checker().voters().calledLost(NodeId.of(id)));
        String body = "{\"lost\":" + lost.stream().map(id -> '"' + id + '"').toList() + ",\"confirm\":true}";
        SimHttp.Reply reply =
                run.operatorMachine().send(node, request("POST", ApiRoute.RECOVER.path(), body), 6 * TIMEOUT_NANOS);
        run.note(() -> "the plan is " + reply.text());
        return reply;
    }

    private SimHttp.Reply repeat(SimHttp.Message request, Supplier<NodeId> nodes) {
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

    private SimHttp.Reply attempt(SimHttp.Message request, NodeId node) {
        SimHttp.Reply reply = run.operatorMachine().send(node, request, TIMEOUT_NANOS);
        run.count(LifecycleSituation.REQUEST_TIMED_OUT, reply.equals(SimHttp.Reply.TIMEOUT));
        return reply;
    }

    private static SimHttp.Message request(String method, String target, String body) {
        return new SimHttp.Message(method, target, JSON, body.getBytes(StandardCharsets.UTF_8));
    }
}
