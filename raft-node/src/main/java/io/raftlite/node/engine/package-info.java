/**
 * What runs the groups of a node: the rounds of the event loop, the lifecycle and the snapshots of a group, and the budgets that
 * the groups share. Knows neither the public types of a node nor its routes.
 *
 * <pre>
 *   {@link Engine}              connects the replica of one group with its disk, its state machine and its peers
 *   {@link EngineHost}          what the engine needs from its node, besides the {@link EngineSettings}
 *   {@link EngineStorage}       its log and snapshots, on disk or in memory
 *   {@link MachineRunner}       runs its state machine, its queries and its callbacks
 *   {@link BudgetShares}        its shares of the node's memory
 *   {@link EngineBootstrap}     connects the rule that decides whether an empty group may start a log
 *   {@link GroupScheduler}      one thread that steps many groups
 *   {@link EventLoop}           one group's input queues, and its step
 *   {@link StatusMonitor}       the status that a step publishes
 *   {@link GroupLifecycle}      a group's shutdown state
 *   {@link SnapshotStore}       snapshots to send and receive: on disk, in memory, or with a database
 *   {@link SnapshotDownloader}  downloads snapshots from peers
 *   {@link NodeBudgets}         memory and bandwidth that the groups share; {@link LogRateLimiter} limits their logging
 *   {@link PeriodicChecks}      periodic tasks, such as the {@link HeapMonitor}
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.engine;

import org.jspecify.annotations.NullMarked;
