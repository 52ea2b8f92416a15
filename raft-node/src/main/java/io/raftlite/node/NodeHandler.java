package io.raftlite.node;

import static java.util.Objects.requireNonNull;

import io.raftlite.http.CallHandler;
import io.raftlite.http.PeerHandler;
import io.raftlite.http.SnapshotHandler;
import io.raftlite.node.api.Members;
import io.raftlite.node.api.NodeApi;
import io.raftlite.node.calls.Lazy;
import io.raftlite.node.http.Answer;
import io.raftlite.node.http.BodyDeadline;
import io.raftlite.node.http.ClientGate;
import io.raftlite.node.http.EarlyAnswer;
import io.raftlite.node.http.Host;
import io.raftlite.node.http.PartDispatcher;
import io.raftlite.node.http.WebGuard;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.HttpContinueReadHandler;
import io.undertow.server.handlers.PathHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Handles all requests on a node's port, from peers and from clients. */
final class NodeHandler implements HttpHandler {
    private final RaftNode node;
    private final ClientDoor door;
    private final ClientGate clients;
    private final Supplier<PartDispatcher> parts;
    private final Supplier<PathHandler> paths;
    /** By path; one that ends with a slash includes all below. */
    private final Map<String, HttpHandler> forMembers = new TreeMap<>();

    /** @param web creates the application's handler around the API of the node */
    NodeHandler(RaftNode node, BiFunction<RaftNode, HttpHandler, HttpHandler> web) {
        this.node = node;
        NodeConfig config = node.config();
        NodeApi api = new NodeApi(node, config.spoolDirectory(), node.budgets().clients(), List::of);
        Members members = new Members(node);
        this.door = new ClientDoor(config, node.served().security(), api::routes, members);
        // The application may serve the API at another place too.
        HttpHandler pages = requireNonNull(web.apply(node, door.withRights(api)), "the handler that web returns");
        this.clients = door.gate(pages);
        this.parts = new Lazy<>(() -> new PartDispatcher((pages instanceof NodeApi own ? own : api).routes(), members));
        HttpHandler peers = node.transport().handler(node.engine().inbox());
        PeerHandler.PATHS.forEach(path -> forMembers.put(path, peers));
        forMembers.put(CallHandler.PATH, node.callHandler());
        forMembers.put(SnapshotHandler.PATH_PREFIX, node.engine().snapshotHandler());
        this.paths = new Lazy<>(() -> paths(members.forStrangers()));
    }

    private PathHandler paths(Host strangers) {
        // Asks for the body if the client waits for that, as curl does with more than 1 MiB.
        PathHandler all = new PathHandler(new HttpContinueReadHandler(door.certified(clients)));
        forMembers.forEach((path, handler) -> {
            HttpHandler guarded = door.guard().beforeMembers(strangers, handler);
            if (path.endsWith("/")) {
                all.addPrefixPath(path, guarded);
            } else {
                all.addExactPath(path, guarded);
            }
        });
        return all;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        EarlyAnswer.prepare(exchange);
        WebGuard.protect(exchange);
        paths.get().handleRequest(exchange);
        // A stopping server accepts no timers.
        if (!node.isStopping()) {
            BodyDeadline.limit(exchange);
        }
    }

    /** Handles this group's part of a request to the port, which has passed the checks of origin and certificate. */
    CompletableFuture<Answer> handlePart(HttpServerExchange exchange, PartDispatcher.Part part) {
        return clients.servePart(() -> parts.get().dispatch(door.sender(exchange), part));
    }

    /** Returns the paths that only members use. */
    Set<String> memberPaths() {
        return forMembers.keySet();
    }

    ClientGate clients() {
        return clients;
    }

    /** Ends the connections of clients with their next answers. */
    void dismiss() {
        clients.dismiss();
    }

    /** Waits until clients send no more requests, but at most for {@code limit}. */
    void awaitSilence(Duration limit) throws InterruptedException {
        clients.awaitSilence(limit);
    }

    /** Waits until no client request is open, but at most for {@code limit}. */
    void drain(Duration limit) throws InterruptedException {
        clients.drain(limit);
    }
}
