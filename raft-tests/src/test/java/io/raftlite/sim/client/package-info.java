/**
 * The shipped client at whole nodes of the store. {@code ClientRun} has the script, and {@code ClientPlan} what a seed chooses.
 *
 * <ul>
 *   <li>Machines: a {@code StoreHost} runs a node, and a {@code ClientHost} a {@code ClientProgram} with its three workloads.
 *   <li>Faults: {@code ClientNemesis}, {@code ClockFaults}, {@code SessionFaults}, and the {@code ClientLosses} of a {@code ClientConnection}.
 *   <li>Checks: each checker compares what programs see with the {@code StoreLedger}, and reports under a {@code ClientRule}.
 * </ul>
 */
@NullMarked
package io.raftlite.sim.client;

import org.jspecify.annotations.NullMarked;
