package io.raftlite.node.catalog;

import io.raftlite.RaftException;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.ApiResponse;
import io.raftlite.node.http.JsonBody;
import io.raftlite.node.http.JsonBuilder;
import io.raftlite.node.http.Parameter;
import io.raftlite.node.http.Permission;
import io.raftlite.node.http.Problem;
import io.raftlite.node.http.ResponseContext;
import io.raftlite.node.http.Route;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The HTTP routes of {@link GroupAdmin}, outside of any group's path. A client repeats an operation until the response
 * says {@code done}.
 */
public final class CatalogRoutes {
    public static final String GROUPS = "/api/v1/groups";
    public static final String STORE = "store";

    /** How long a request waits for its operation. Shorter than the timeout of a client's attempt. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private static final String CREATE_FORM =
            "the body must be a JSON object like {\"on\":[\"A\",\"B\",\"C\"],\"kind\":\"store\"}, or {}";
    private static final String MOVE_FORM = "the body must be a JSON object like {\"from\":\"A\",\"to\":\"D\"}";
    private static final JsonBody.Lists NODES =
            new JsonBody.Lists(64, "a group has at most 64 first members", Map.of());

    private final GroupAdmin admin;
    private final ResponseContext host;

    public CatalogRoutes(GroupAdmin admin, ResponseContext host) {
        this.admin = admin;
        this.host = host;
    }

    public List<Route> routes() {
        return List.of(
                new Route(Permission.READ, "GET", GROUPS, this::list),
                new Route(Permission.READ, "GET", GROUPS + "/{group}", this::read),
                new Route(Permission.ADMIN, "PUT", GROUPS + "/{group}", this::create, Parameter.INDEX),
                new Route(Permission.ADMIN, "POST", GROUPS + "/{group}", this::move, Parameter.ID),
                new Route(Permission.ADMIN, "DELETE", GROUPS + "/{group}", this::delete, Parameter.ID));
    }

    /** Lists the groups from this node's copy of the catalog, so that it works without a quorum. */
    private CompletableFuture<ApiResponse> list(ApiRequest request) {
        Catalog.State state = admin.catalog().state();
        Standbys standbys = admin.standbys(state);
        List<JsonBuilder> nodes = admin.nodes().entrySet().stream()
                .map(node -> node(state, node.getKey())
                        .put("url", node.getValue())
                        .putIf(standbys.has(node.getKey()), "standby", true))
                .toList();
        return CompletableFuture.completedFuture(new JsonBuilder()
                .put("index", state.index())
                .put("nodes", nodes)
                .put(
                        "groups",
                        state.groups().values().stream()
                                .map(group -> describe(state, group))
                                .toList())
                .put("leftovers", leftovers(state, state.leftovers()))
                .put(
                        "unlisted",
                        admin.catalog().copies().stream()
                                .filter(name -> state.group(name).isEmpty())
                                .toList())
                .response());
    }

    private static JsonBuilder node(Catalog.State state, String id) {
        return new JsonBuilder().put("id", id).put("name", state.name(id));
    }

    private static List<JsonBuilder> leftovers(Catalog.State state, Collection<Leftover> leftovers) {
        return leftovers.stream()
                .map(leftover ->
                        new JsonBuilder().put("group", leftover.group()).put("node", node(state, leftover.node())))
                .toList();
    }

    private static JsonBuilder describe(Catalog.State state, GroupEntry group) {
        List<JsonBuilder> members = group.members().addresses().entrySet().stream()
                .map(member -> node(state, member.getKey())
                        .put("url", member.getValue())
                        .put("voter", group.members().voters().contains(member.getKey())))
                .toList();
        return new JsonBuilder()
                .put("name", group.name())
                .put("id", group.id())
                .put("kind", group.kind())
                .put("founded", group.isFounded())
                .put("members", members)
                .put("move", group.move().map(move -> new JsonBuilder()
                        .put("from", node(state, move.from()))
                        .put("to", node(state, move.to()))));
    }

    private static JsonBuilder describeName(Catalog.State state, String name) {
        return new JsonBuilder()
                .put("group", state.group(name).map(group -> describe(state, group)))
                .put("leftovers", leftovers(state, state.leftoversOf(name).toList()));
    }

    private CompletableFuture<ApiResponse> read(ApiRequest request) {
        String name = request.lastOfPath();
        return admin.read(name, WAIT)
                .thenApply(state -> new JsonBuilder()
                        .put("index", state.index())
                        .add(describeName(state, name))
                        .response())
                .exceptionally(this::refusal);
    }

    private static GroupTarget target(ApiRequest request) {
        OptionalLong index = request.parameter(Parameter.INDEX).stream()
                .mapToLong(Long::parseLong)
                .findAny();
        return new GroupTarget(request.lastOfPath(), request.parameter(Parameter.ID), index);
    }

    private CompletableFuture<ApiResponse> create(ApiRequest request) {
        JsonBody body = JsonBody.parse(
                request.body(), CREATE_FORM, Map.of("on", JsonBody.Kind.TEXTS, "kind", JsonBody.Kind.TEXT), NODES);
        if (body.has("on") && body.texts("on").isEmpty()) {
            throw new IllegalArgumentException("name a node in \"on\", or leave it out for all nodes");
        }
        return respond(
                request,
                admin.create(target(request), body.text("kind").orElse(STORE), body.texts("on"), WAIT)
                        .thenApply(CatalogRoutes::done));
    }

    private CompletableFuture<ApiResponse> move(ApiRequest request) {
        JsonBody body =
                JsonBody.parse(request.body(), MOVE_FORM, Map.of("from", JsonBody.Kind.TEXT, "to", JsonBody.Kind.TEXT));
        return respond(
                request,
                admin.move(target(request), body.requireText("from"), body.requireText("to"), WAIT)
                        .thenApply(CatalogRoutes::done));
    }

    private CompletableFuture<ApiResponse> delete(ApiRequest request) {
        return respond(request, admin.delete(target(request), WAIT).thenApply(deletion -> done(deletion.isDone())
                .put("found", deletion.wasFound())));
    }

    private static JsonBuilder done(boolean isDone) {
        return new JsonBuilder().put("done", isDone);
    }

    private CompletableFuture<ApiResponse> respond(ApiRequest request, CompletableFuture<JsonBuilder> operation) {
        return operation
                .thenApply(result -> result.add(describeName(admin.catalog().state(), request.lastOfPath()))
                        .response())
                .exceptionally(this::refusal);
    }

    /** Builds an error response with a hint about groups, because the default hints are about keys and members. */
    private ApiResponse refusal(Throwable failure) {
        if (failure.getCause() instanceof GroupAdmin.CatalogChanged changed) {
            return Problem.CATALOG_CHANGED.response(String.valueOf(changed.getMessage()), host);
        }
        RaftException reason = Calls.reason(failure);
        Problem problem = Problem.of(reason);
        String hint =
                switch (problem) {
                    case CONFLICT -> "see the groups and their nodes: raft-client groups";
                    case INVALID_CHANGE -> "see the nodes: raft-client --group _catalog members";
                    default -> "repeat it when a majority of all nodes runs: raft-client --group _catalog status";
                };
        return problem.withHint(hint, String.valueOf(reason.getMessage()), host);
    }
}
