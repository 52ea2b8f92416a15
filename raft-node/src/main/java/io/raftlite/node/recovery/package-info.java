/**
 * The recovery from a lost majority. It is planned once, from the reports of all survivors.
 *
 * <ol>
 *   <li>A {@link io.raftlite.node.recovery.Survey} collects a {@link io.raftlite.node.recovery.SurvivorReport} from each node.
 *   <li>The {@link io.raftlite.node.recovery.RecoveryPlanner} has the {@code GroupPlanner} decide about each group. Both are pure.
 *   <li>The {@link io.raftlite.node.recovery.RecoveryCoordinator} sends the {@link io.raftlite.node.recovery.StagedPlan} to each
 *       survivor. Its {@link io.raftlite.node.recovery.NodeRecovery} stores it, and applies it at the next start.
 * </ol>
 */
@NullMarked
package io.raftlite.node.recovery;

import org.jspecify.annotations.NullMarked;
