/**
 * Plans the recovery from a lost majority, once, from the reports of all survivors.
 *
 * <ol>
 *   <li>A {@link io.raftlite.node.recovery.Survey} collects a {@link io.raftlite.node.recovery.SurvivorReport} from each node.
 *   <li>The {@link io.raftlite.node.recovery.RecoveryPlanner} has the {@code GroupPlanner} decide about each group. Both are pure.
 *   <li>The {@link io.raftlite.node.recovery.RecoveryCoordinator} sends the {@link io.raftlite.node.recovery.StagedPlan} to each
 *       survivor, which stores it, and applies it at its next start.
 * </ol>
 */
@NullMarked
package io.raftlite.node.recovery;

import org.jspecify.annotations.NullMarked;
