/**
 * Runs one member of a cluster on a program's own scheduler, network and disk. Start with {@link io.raftlite.driver.ReplicaDriver}.
 *
 * <pre>
 *   any thread ─ receive, submit ─► ReplicaLoop ─ step ─► Replica ─► Transport, MemberStorage, state machine
 *                                       ▲                    │
 *                                       └── SnapshotDownloads ◄┘  a stream from the peer into the storage
 * </pre>
 *
 * <pre>
 *   {@link MemberAssembly}    makes a member, for a driver and for each group of a node: the bootstrap rule, {@link FileMonitor}
 *   {@link DrivenMember}      the loop of a driver, and the order in which its parts start and stop
 *   {@link Callbacks}         completes the {@link MemberFuture futures} of a program, on three threads at most
 *   {@link DriverBootstrap}   gathers the evidence for the bootstrap rule from messages
 *   {@link RefusalMonitor}    says why a peer is refused
 * </pre>
 */
@NullMarked
package io.raftlite.driver;

import org.jspecify.annotations.NullMarked;
