package io.raftlite.node.http;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.RoutingHandler;
import io.undertow.util.AttachmentKey;
import io.undertow.util.PathTemplateMatcher;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the route of a request in a table. Tables with the same methods and paths share one, because it takes more memory than
 * all the rest of a group. Thread-safe.
 */
final class Router {
    /** What a request asks for. */
    sealed interface Match {}

    /** @param route its place in the table */
    record Found(int route) implements Match {}

    /** The path exists, with other methods. */
    record OtherMethod(String allowed) implements Match {}

    record NoSuchPath() implements Match {}

    /** A program has few different tables. */
    private static final Map<List<String>, Router> KNOWN = new ConcurrentHashMap<>();

    private static final AttachmentKey<Match> MATCH = AttachmentKey.create(Match.class);

    private final RoutingHandler paths = new RoutingHandler(false);

    private Router(List<Route> routes) {
        for (int place = 0; place < routes.size(); place++) {
            Route route = routes.get(place);
            paths.add(route.method(), route.path(), says(new Found(place)));
            if (route.method().equals("GET")) {
                paths.add("HEAD", route.path(), says(new Found(place)));
            }
        }
        PathTemplateMatcher<String> allowed = new PathTemplateMatcher<>();
        routes.stream().map(Route::path).distinct().forEach(path -> allowed.add(path, Route.allowed(routes, path)));
        paths.setInvalidMethodHandler(exchange -> exchange.putAttachment(
                MATCH, new OtherMethod(allowed.match(exchange.getRelativePath()).getValue())));
        paths.setFallbackHandler(says(new NoSuchPath()));
    }

    private static HttpHandler says(Match match) {
        return exchange -> exchange.putAttachment(MATCH, match);
    }

    static Router of(List<Route> routes) {
        List<String> table = routes.stream()
                .map(route -> route.method() + " " + route.path())
                .toList();
        return KNOWN.computeIfAbsent(table, unused -> new Router(routes));
    }

    Match match(HttpServerExchange exchange) throws Exception {
        paths.handleRequest(exchange);
        return exchange.getAttachment(MATCH);
    }
}
