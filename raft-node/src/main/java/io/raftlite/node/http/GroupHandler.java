package io.raftlite.node.http;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import java.util.Optional;
import java.util.function.Function;

/** Passes each request to the group that its path names: {@code /groups/NAME/x} is {@code /x} there. */
public final class GroupHandler implements HttpHandler {
    private static final String PREFIX = "/groups/";

    private final Function<String, Optional<HttpHandler>> groups;
    private final HttpHandler pages;

    /**
     * @param groups returns the handler of the group with a name, if it was started
     * @param pages handles the requests that name no group, or one that was not started
     */
    public GroupHandler(Function<String, Optional<HttpHandler>> groups, HttpHandler pages) {
        this.groups = groups;
        this.pages = pages;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        WebGuard.protect(exchange);
        String path = RequestPath.of(exchange);
        String rest = path.startsWith(PREFIX) ? path.substring(PREFIX.length()) : "";
        int slash = rest.indexOf('/');
        Optional<HttpHandler> handler = slash < 0 ? Optional.empty() : groups.apply(rest.substring(0, slash));
        if (handler.isEmpty()) {
            pages.handleRequest(exchange);
        } else {
            int begin = PREFIX.length() + slash;
            String decoded = exchange.getRelativePath().substring(begin);
            exchange.setRequestURI(path.substring(begin));
            exchange.setRequestPath(decoded);
            exchange.setRelativePath(decoded);
            handler.get().handleRequest(exchange);
        }
    }
}
