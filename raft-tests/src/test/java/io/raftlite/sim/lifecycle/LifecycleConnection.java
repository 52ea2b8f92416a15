package io.raftlite.sim.lifecycle;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.NodeId;
import io.raftlite.http.SnapshotHandler;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.sim.jvm.SimConnection;
import io.raftlite.sim.jvm.SimExchange;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimSockets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import okio.Buffer;

/**
 * A connection of a node or an operator in a {@link LifecycleRun}. It shows the checkers what an operator asks for, and when a node
 * executes that. It also delays and duplicates the operator's requests, and aims faults at their nodes.
 */
final class LifecycleConnection extends SimConnection {
    private static final Pattern GROUP_CHANGE = Pattern.compile(ApiRoute.CATALOG.path() + "/(\\w+)");
    private static final Pattern ROUTE = Pattern.compile("(?:/api/v1/forward/([^:/]+):\\d+)?(?:/groups/([^/]+))?(/.*)");

    private final LifecycleRun run;
    private final LifecycleHost node;
    private final OperatorMachine operator;
    private final Buffer response = new Buffer();

    /** Takes the whole response to the request that the node executes. */
    private Consumer<SimHttp.Reply> observer = reply -> {};

    LifecycleConnection(LifecycleRun run, SimJvm opener, LifecycleHost node) {
        super(run, opener, node.id(), node);
        this.run = run;
        this.node = node;
        this.operator = run.operatorMachine();
    }

    /**
     * A request, split into its group and its path within that group.
     *
     * @param forwardedTo the node to which the client has asked to forward the request; empty if it has not
     */
    private record Route(Optional<NodeId> forwardedTo, String group, String path) {

        static Route of(SimHttp.Message request) {
            MatchResult parts =
                    ROUTE.matcher(request.path()).results().findFirst().orElseThrow();
            return new Route(
                    Optional.ofNullable(parts.group(1)).map(SimSockets::node),
                    Objects.requireNonNullElse(parts.group(2), LifecycleProgram.PLAIN),
                    parts.group(3));
        }

        boolean is(ApiRoute route) {
            return path.equals(route.path());
        }

        boolean createsFromBackup() {
            return path.startsWith(ApiRoute.RESTORE_GROUP.prefix());
        }
    }

    @Override
    protected void transmit(SimHttp.Message request) {
        if (opener.host() != operator) {
            super.transmit(request);
            return;
        }
        Route route = Route.of(request);
        boolean isChange = !request.method().equals("GET");
        if (isChange && operator.interrupts(opener)) {
            return;
        }
        if (isChange && route.is(ApiRoute.MEMBERS) && operator.isShippedClient(opener)) {
            recordChangeOfMembers(route.group, request.text());
        }
        if (!operator.isProxy(opener) && !injectFaults(request, route)) {
            return;
        }
        if (isChange && run.settings().isEveryday() && run.hasFaults() && givesUpVoter(request, route)) {
            run.note(() -> "the operator does not give up a voter: " + request.text());
            respondAsProxy(403);
            return;
        }
        super.transmit(request);
    }

    /** {@link LifecycleClient} records its own changes, because those of the {@link LateSenders} must excuse nothing. */
    private void recordChangeOfMembers(String group, String body) {
        JsonObject json = JsonParser.parseString(body).getAsJsonObject();
        run.checker()
                .voters()
                .requested(
                        group,
                        json.get("change").getAsString(),
                        NodeId.of(json.get("id").getAsString()));
        if (json.has("index")) {
            run.lateSenders().requested(group, json.get("index").getAsLong(), body);
        }
    }

    /** Returns whether the request is sent now. Restores and recoveries name no target, so no proxy may repeat them. */
    private boolean injectFaults(SimHttp.Message request, Route route) {
        if (route.is(ApiRoute.RESTORE)) {
            Optional.ofNullable(node.copy(route.group)).ifPresent(run.nemesis()::aimAtRestore);
            return true;
        }
        if (route.is(ApiRoute.BACKUP)) {
            return true;
        }
        boolean mayRepeat = !route.createsFromBackup() && !route.is(ApiRoute.RECOVER);
        if (mayRepeat
                && run.hasFaults()
                && operator.random.happens(run.settings().lateRequests())) {
            operator.sendLater(node.id(), request);
            if (operator.random.happens(0.5)) {
                return false;
            }
        }
        run.nemesis().aimAt(node);
        return true;
    }

    /**
     * Returns whether a request removes a node from the catalog that still votes in a run-time group. That declares the node lost: a
     * delete no longer waits for its copy, which may serve on.
     */
    private boolean givesUpVoter(SimHttp.Message request, Route route) {
        if (!route.group.equals(Catalog.NAME) || !route.is(ApiRoute.MEMBERS)) {
            return false;
        }
        JsonObject json = JsonParser.parseString(request.text()).getAsJsonObject();
        if (!List.of("remove", "replace").contains(json.get("change").getAsString())) {
            return false;
        }
        NodeId member = NodeId.of(json.get("id").getAsString());
        return run.checker().groups().stream()
                .filter(group -> group.isRunTime
                        && (!group.isDeleted || group.copyAt(member).isPresent()))
                .anyMatch(group ->
                        group.committedIndex < 0 ? group.founders.contains(member) : group.committed.isVoter(member));
    }

    @Override
    protected void serve(SimHttp.Message request, SimExchange exchange) {
        if (opener.host() == operator) {
            run.count(
                    LifecycleSituation.REQUEST_EXECUTED_AFTER_ITS_CALLER_GAVE_UP,
                    isClosed() || operator.isProxy(opener));
            observer = executes(request, Route.of(request)).andThen(reply -> {
                if (!reply.code().isEmpty()) {
                    run.count("refusal " + reply.code());
                }
            });
        } else {
            observer = reply -> run.count(
                    LifecycleSituation.SNAPSHOT_DOWNLOADED,
                    reply.isOk() && request.path().contains(SnapshotHandler.PATH_PREFIX));
        }
        super.serve(request, exchange);
    }

    /** Records that the node begins to execute a request of an operator, and returns what takes the response. */
    private Consumer<SimHttp.Reply> executes(SimHttp.Message request, Route route) {
        LifecycleHost target = route.forwardedTo.map(run::host).orElse(node);
        GroupCopy copy = target.copy(route.group);
        CatalogChecker catalogs = run.checker().catalogs();
        Matcher change = GROUP_CHANGE.matcher(route.path);
        if (route.is(ApiRoute.BACKUP) && copy != null) {
            return run.backups().backsUp(copy, () -> !isClosed());
        }
        if (route.is(ApiRoute.RESTORE) && copy != null) {
            return run.backups().restores(copy, request.body());
        }
        if (route.createsFromBackup()) {
            // The node deletes a group that it cannot start, or that an earlier request has abandoned.
            String name = route.path.substring(ApiRoute.RESTORE_GROUP.prefix().length());
            List.of("PUT", "DELETE").forEach(method -> catalogs.executes(target, method, name, null));
        } else if (change.matches()
                && !request.method().equals("GET")
                && run.checker().root() != null) {
            CatalogChecker.Attempt attempt =
                    catalogs.executes(target, request.method(), change.group(1), target(request));
            return reply -> {
                if (reply.isOk()) {
                    catalogs.ended(attempt);
                } else if (reply.status() / 100 == 3 || reply.status() / 100 == 4) {
                    catalogs.refused(attempt);
                }
            };
        }
        return reply -> {};
    }

    /** Returns null for a request of release 1.2, which names no target. */
    private static CatalogChecker.Target target(SimHttp.Message request) {
        return request.parameter("id")
                .map(id -> new CatalogChecker.Target(id, 0))
                .or(() -> request.parameter("index").map(index -> new CatalogChecker.Target("", Long.parseLong(index))))
                .orElse(null);
    }

    @Override
    protected void respond(SimHttp.Reply part, boolean isLast) {
        response.write(part.body());
        if (isLast && isServed()) {
            SimHttp.Reply whole =
                    new SimHttp.Reply(part.status(), part.headers(), response.readByteArray()).unwrapped();
            Consumer<SimHttp.Reply> own = observer;
            // The checkers see the state of the node only after this event.
            run.eventQueue().in(0, () -> own.accept(whole));
        }
        super.respond(part, isLast);
    }
}
