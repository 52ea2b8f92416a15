package io.raftlite.node.http;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The sender of a request.
 *
 * @param known the sender's permissions; empty if it has no token, but needs one
 * @param stillHasThem returns whether the sender has the same permissions now; for answers without an end
 * @param address where the request came from, if that is known
 */
public record Sender(Optional<Rights> known, BooleanSupplier stillHasThem, Optional<InetAddress> address) {
    /** The sender if there are no tokens. */
    public static final Sender ANYBODY = new Sender(Optional.of(Rights.ALL), () -> true);

    public static final Sender STRANGER = new Sender(Optional.empty(), () -> true);

    private static final AttachmentKey<Sender> KEY = AttachmentKey.create(Sender.class);

    public Sender(Optional<Rights> known, BooleanSupplier stillHasThem) {
        this(known, stillHasThem, Optional.empty());
    }

    /** Returns the sender with the address of a request. */
    public Sender at(HttpServerExchange exchange) {
        return new Sender(
                known,
                stillHasThem,
                Optional.ofNullable(exchange.getSourceAddress().getAddress()));
    }

    /** Returns the sender of a request; anybody, if this node has no tokens. */
    static Sender of(HttpServerExchange exchange) {
        Sender judged = exchange.getAttachment(KEY);
        return judged == null ? ANYBODY : judged;
    }

    /** Returns whether the sender of a request was already determined. */
    public static boolean isJudged(HttpServerExchange exchange) {
        return exchange.getAttachment(KEY) != null;
    }

    public void isOf(HttpServerExchange exchange) {
        exchange.putAttachment(KEY, this);
    }

    /** Returns whether the sender must not learn anything about the cluster. */
    public boolean isStranger() {
        return known.isEmpty();
    }

    /** Returns the sender's permissions; must not be called for one without a token. */
    public Rights rights() {
        return known.orElseThrow(() -> new IllegalStateException("a stranger came as far as to need rights"));
    }

    /** Returns name and address for the log. */
    @Override
    public String toString() {
        return known.map(rights -> rights.name().isEmpty() ? "anybody" : rights.name())
                        .orElse("a stranger")
                + " at " + address.map(InetAddress::getHostAddress).orElse("an unknown address");
    }
}
