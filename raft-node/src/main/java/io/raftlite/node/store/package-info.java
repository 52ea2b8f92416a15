/**
 * The key-value store as an application of {@link io.raftlite.node.RaftNode}: its routes, and its memory limits.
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
