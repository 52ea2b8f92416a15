/**
 * Runs one member of a cluster on a program's own scheduler, network and disk. Start with {@link io.raftlite.driver.ReplicaDriver}.
 *
 * <pre>
 *   any thread ─ receive, submit ─► ReplicaLoop ─ step ─► Replica ─► Transport, MemberStorage, state machine
 *                                       ▲                    │
 *                                       └── SnapshotDownloads ◄┘  a stream from the peer into the storage
 * </pre>
 */
@NullMarked
package io.raftlite.driver;

import org.jspecify.annotations.NullMarked;
