package io.raftlite.node.port;

import io.raftlite.http.EncryptedOnly;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Methods;

/**
 * Handles the plain requests on a port with TLS: it lets health probes pass, and refuses all others. A probe then needs no handshake,
 * for which an overloaded node has no time.
 */
final class PlainProbeFilter implements HttpHandler {
    private final HttpHandler refusal = new EncryptedOnly();
    private final HttpHandler next;

    PlainProbeFilter(HttpHandler next) {
        this.next = next;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) throws Exception {
        if (!isProbe(exchange)) {
            Exchanges.addSecurityHeaders(exchange);
            refusal.handleRequest(exchange);
            return;
        }
        // A token that was sent in the clear must not count, and a probe needs no other header either.
        exchange.getRequestHeaders().clear();
        exchange.setPersistent(false);
        next.handleRequest(exchange);
    }

    /** A connection of HTTP/2 would stay open after the probe, and one with a body until that has arrived. */
    private static boolean isProbe(HttpServerExchange exchange) {
        return exchange.getRequestMethod().equals(Methods.GET)
                && Exchanges.HEALTH_PATHS.contains(exchange.getRequestURI())
                && !ConnectionLimit.isStream(exchange)
                && exchange.isRequestComplete();
    }
}
