/**
 * Whole nodes under operators and faults. {@code LifecycleRun} has the script, and {@code LifecycleSettings} what a seed chooses.
 *
 * <ul>
 *   <li>Machines: a {@code LifecycleHost} restarts its {@code LifecycleProgram}, and {@code LifecycleNemesis} injects faults.
 *   <li>Operators: {@code LifecycleOperator} and the classes for backups, repairs, recoveries and splits. They use the shipped client or
 *       {@code LifecycleClient} on the {@code OperatorMachine}, and {@code LifecycleConnection} shows their requests to the checkers.
 *   <li>Checks: {@code LifecycleChecker} and the other checkers keep a {@code GroupHistory} of each group. {@code LifecycleExcuse} lists the
 *       cases in which no node can keep a guarantee.
 * </ul>
 */
@NullMarked
package io.raftlite.sim.lifecycle;

import org.jspecify.annotations.NullMarked;
