package io.raftlite.node.api;

import io.raftlite.node.http.MemoryBudgets;
import io.raftlite.node.memory.StateMemory;
import io.raftlite.replica.StateMachine;
import io.undertow.server.HttpHandler;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * Creates the key-value stores of one node, which share their limits. The store is an application of the node like any other, so
 * the node does not know its classes, and finds it with {@link java.util.ServiceLoader}.
 *
 * @param <N> the type of a running node
 */
public interface StoreFactory<N> {
    /**
     * A store that has not started yet.
     *
     * @param routes is called once, before the node listens
     * @param release is called when the node has stopped, or has failed to start
     */
    record Store<N>(StateMachine machine, Function<N, HttpHandler> routes, Runnable release) {}

    /**
     * Creates one more store.
     *
     * @param name the name of its node in the log
     * @param spoolDirectory holds the bodies that are too large for memory
     */
    Store<N> create(String name, Path spoolDirectory, MemoryBudgets bodies, StateMemory memory);
}
