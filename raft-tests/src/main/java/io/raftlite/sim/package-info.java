/**
 * A deterministic simulator and test kit: runs a whole cluster in one thread on simulated time, network and disks,
 * injects faults, and replays every run from its seed.
 *
 * <ul>
 *   <li>Cluster: {@code Simulation} has an {@code EventQueue}, a {@code SimNetwork} and {@code SimServer}s. Each server
 *       has a {@code SimClock}, a {@code SimStorage} on a {@code SimDisk}, and a {@code ReplicaProcess}. {@code Lots} is
 *       the seeded random number generator.
 *   <li>Fault injection: {@code RandomRun} executes a {@code RunPlan}, whose {@code FaultKind}s the {@code Nemesis}
 *       injects through {@code NetworkFaults}, {@code ProcessFaults}, {@code DiskFaults} and {@code MembershipFaults}.
 *       {@code Shrinker} minimizes a failing plan, and {@code Replay} repeats one.
 *   <li>Clients: {@code RegisterWorkload} and {@code MachineWorkload} send requests through {@code ClientDriver}s.
 *   <li>Observers: {@code SafetyChecker} compares every server with the {@code CommittedLog}; {@code Coverage} counts
 *       rare {@code Situation}s; {@code Recording} makes an HTML page, and {@code ProtocolTrace} a trace for TLA+.
 *   <li>Linearizability: {@code LinearizabilityChecker} checks a {@code History}; {@code CheckHistory} is its command.
 *   <li>Programs around a {@code ReplicaDriver}: {@code DriverCluster} has a {@code DriverServer} for each member, with a
 *       {@code DriverDisk} and a {@code DriverProcess}. {@code DriverNetwork} connects them, and {@code DriverNemesis}
 *       injects random faults.
 *   <li>For users' code: {@code StateMachineContract}, {@code ClusterSimulation}, {@code StorageContract} and
 *       {@code TransportContract}. {@code TimerChecker} has the rules for timers; {@code CommandSequence} and
 *       {@code IdlePeriods} let the log time reach their deadlines.
 * </ul>
 *
 * <p>The tests of this package also run the node's engine ({@code EngineRun}) and the key-value store in the simulator. Whole nodes and
 * the client run in the test packages {@code lifecycle} and {@code client}, on the simulated JVM of {@code jvm}.
 */
@NullMarked
package io.raftlite.sim;

import org.jspecify.annotations.NullMarked;
