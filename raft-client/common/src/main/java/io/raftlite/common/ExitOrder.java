package io.raftlite.common;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets the nodes of a JVM close after its clients. Java runs all shutdown hooks at once, but a client needs a quorum to release its locks,
 * and the node beside it may be part of that quorum, or its only endpoint. Thread-safe.
 */
public final class ExitOrder {
    private static final Map<Object, CompletableFuture<Void>> OPEN_CLIENTS = new ConcurrentHashMap<>();

    private ExitOrder() {}

    /** Registers a client that closes at exit. It must complete the future when it is closed, and within a limited time after the exit begins. */
    public static void addClient(CompletableFuture<Void> closed) {
        Object key = new Object();
        OPEN_CLIENTS.put(key, closed);
        var _ = closed.whenComplete((nothing, failure) -> OPEN_CLIENTS.remove(key));
    }

    /** Blocks until the registered clients are closed. Call it only in a shutdown hook. */
    public static void awaitClients() {
        OPEN_CLIENTS.values().forEach(CompletableFuture::join);
    }
}
