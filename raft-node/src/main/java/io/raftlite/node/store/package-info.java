/**
 * The key-value store on a node: its routes and memory
 * limits. They use the node's internal types, so they are no model for an application.
 *
 * <pre>
 *   {@code StoreMachine}    the state machine with memory limits: {@code StoreCapacity}, {@code ClientQuotas}
 *   {@code KeyValueRoutes}  all routes, from the classes named Handlers
 *   {@code StoreWrites}     submits their commands, past the {@code ReusedKeyDetector}
 *   {@code ChangeHistory}   the latest changes, which {@code Watches} streams to clients
 *   {@code StoreMonitor}    periodic work: {@code AbandonedLoadCleaner}, {@code PeerStoreLimits}
 *   {@code StoreRestore}    restores a backup
 *   {@code StoreBudgets}    the limits that all stores of a node share
 * </pre>
 *
 * <p>Internal: it may change with every version. Only what {@code api.txt} lists stays as it is.
 */
@NullMarked
package io.raftlite.node.store;

import org.jspecify.annotations.NullMarked;
