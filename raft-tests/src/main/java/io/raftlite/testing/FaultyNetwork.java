package io.raftlite.testing;

import io.undertow.server.Connectors;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.util.Headers;
import io.undertow.util.ImmediatePooledByteBuffer;
import io.undertow.util.SameThreadExecutor;
import io.undertow.util.WorkerUtils;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.xnio.IoUtils;

/** What lies between the clients and the node of a {@link StoreExtension}. It tells clients apart by their {@code User-Agent}. Thread-safe. */
final class FaultyNetwork {
    /** No fault affects the requests of this client. */
    static final String EXTENSION = "StoreExtension";

    static final String LEASES = "/api/v1/leases";

    private static final Pattern LEASE_ID = Pattern.compile("\"(\\p{XDigit}{16})\"");

    private final Map<ServerConnection, String> clientsByConnection = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> leasesByClient = new ConcurrentHashMap<>();
    private volatile Predicate<String> isCutOff = _ -> false;
    private volatile Duration delay = Duration.ZERO;

    synchronized void cutOff(Predicate<String> clients) {
        isCutOff = isCutOff.or(clients);
        clientsByConnection.forEach((connection, client) -> {
            if (clients.test(client)) {
                CompletableFuture.runAsync(() -> IoUtils.safeClose(connection), connection.getIoThread())
                        .join();
            }
        });
    }

    void slowDown(Duration pause) {
        delay = pause;
    }

    synchronized void heal() {
        isCutOff = _ -> false;
        delay = Duration.ZERO;
    }

    /** Returns the ids of the leases that a client has asked for since the last call. */
    List<String> takeLeases(String client) {
        return List.copyOf(Objects.requireNonNullElse(leasesByClient.remove(client), Set.of()));
    }

    /** Call this when the node has stopped. */
    void forgetClients() {
        clientsByConnection.clear();
        leasesByClient.clear();
    }

    void handle(HttpServerExchange exchange, HttpHandler node) throws Exception {
        String client = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(Headers.USER_AGENT), "");
        if (client.equals(EXTENSION)) {
            node.handleRequest(exchange);
            return;
        }
        if (clientsByConnection.put(exchange.getConnection(), client) == null) {
            // A close listener would not do, because a stream replaces it.
            clientsByConnection.keySet().removeIf(connection -> !connection.isOpen());
        }
        if (isCutOff.test(client)) {
            IoUtils.safeClose(exchange.getConnection());
        } else if (exchange.getRequestPath().equals(LEASES)) {
            exchange.getRequestReceiver().receiveFullBytes((_, body) -> {
                recordLeases(client, body);
                Connectors.ungetRequestBytes(exchange, new ImmediatePooledByteBuffer(ByteBuffer.wrap(body)));
                Connectors.resetRequestChannel(exchange);
                deliver(exchange, node);
            });
        } else {
            deliver(exchange, node);
        }
    }

    /** A client chooses the ids of its leases, and no route of a node lists them. */
    private void recordLeases(String client, byte[] body) {
        Set<String> leases = leasesByClient.computeIfAbsent(client, _ -> ConcurrentHashMap.newKeySet());
        LEASE_ID.matcher(new String(body, StandardCharsets.UTF_8)).results().forEach(id -> leases.add(id.group(1)));
    }

    private void deliver(HttpServerExchange exchange, HttpHandler node) {
        Runnable now = () -> exchange.dispatch(SameThreadExecutor.INSTANCE, node);
        if (delay.isZero()) {
            now.run();
        } else {
            exchange.dispatch(
                    SameThreadExecutor.INSTANCE,
                    () -> WorkerUtils.executeAfter(
                            exchange.getIoThread(), now, delay.toMillis(), TimeUnit.MILLISECONDS));
        }
    }
}
