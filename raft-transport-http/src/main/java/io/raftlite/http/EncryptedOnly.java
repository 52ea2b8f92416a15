package io.raftlite.http;

import io.raftlite.http.codec.Refusal;
import io.raftlite.http.socket.Responder;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;

/**
 * Refuses unencrypted requests to a node that accepts only TLS, with an error message that says so.
 *
 * @hidden
 */
public final class EncryptedOnly implements HttpHandler {
    /** The error code of its responses. */
    public static final String CODE = Refusal.NOT_ENCRYPTED;

    @Override
    public void handleRequest(HttpServerExchange exchange) {
        exchange.setPersistent(false);
        Responder.refuse(exchange, Refusal.notEncrypted());
    }
}
