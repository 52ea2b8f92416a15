package io.raftlite.node.routing;

import io.raftlite.http.ByteBudget;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What the routed calls to all groups of a node share.
 *
 * @param client is created for the first call to another node
 * @param timeout that of a call, including its retries
 * @param openCalls the memory for the calls that wait for a result
 * @param waiters the memory for the queries that wait for a change
 */
public record RoutingHost(
        GroupDirectory directory,
        Supplier<RoutingClient> client,
        Duration timeout,
        ByteBudget openCalls,
        ByteBudget waiters,
        Executor background,
        Executor callbacks,
        BooleanSupplier isClosed) {}
