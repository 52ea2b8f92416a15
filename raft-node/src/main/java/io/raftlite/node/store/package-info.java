/**
 * The routes and memory limits of the key-value store. It uses the node's internal types, so it is no model for an application.
 *
 * <pre>
 *   {@link StoreMachine}    the state machine with memory limits: {@link StoreCapacity}, {@link ClientQuotas}
 *   {@link KeyValueRoutes}  all routes, from the classes named Handlers
 *   {@link StoreWrites}     submits their commands
 *   {@link ChangeHistory}   the latest changes, which {@link Watches} streams to clients
 *   {@link StoreMonitor}    periodic work: {@link AbandonedLoadCleaner}, {@link PeerStoreLimits}
 *   {@link StoreRestore}    restores a backup
 *   {@link StoreBudgets}    the limits that all stores of a node share
 * </pre>
 *
 * <p>Internal: it may change with every version. Only what {@code api.txt} lists stays as it is.
 */
@NullMarked
package io.raftlite.node.store;

import org.jspecify.annotations.NullMarked;
