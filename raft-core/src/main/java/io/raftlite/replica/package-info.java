/**
 * A replica: the protocol joined to a storage and a state machine, still single-threaded and deterministic.
 *
 * <pre>
 * What a program uses
 *   {@link Replica}               one member of a cluster: takes messages, time and requests
 *   {@link StateMachine}          what the cluster replicates; {@link Snapshot} is its state at one moment
 *   {@link DurableStateMachine}   a state machine with a database of its own
 *   {@link Storage}               keeps the log and the snapshots; {@link MemoryStorage} does so for tests
 *   {@link SnapshotFetcher}       downloads a snapshot from another member
 * The path of a command
 *   {@link Requests}              the open requests, with their deadlines
 *   {@link SubmissionQueue}       proposes or refuses submitted commands, in their order
 *   {@link ProposalBatcher}       collects the commands that are proposed together
 *   {@link Sender}                where it comes from
 *   {@link IdempotencyKeyFilter}  refuses a command whose idempotency key may be forgotten
 *   {@link VersionGate}           raises the {@link Versions version} of the group before a command that needs it
 *   {@link WaitingCommands}       requests that wait for an entry; {@link WaitingReads} wait for an index
 *   {@link ReadyDispatcher}       hands the core's work to the storage and the state machine
 * The state machine, on the applier's thread
 *   {@link ApplyQueue}            its work, in the order of the log
 *   {@link Applier}               runs it
 *   {@link Sessions}              the results of commands that may be retried
 *   {@link SnapshotTaker}         decides when to take a snapshot
 * A state in a database
 *   {@link DurableState}          keeps it in step with the log
 *   {@link Database}              writes a {@link BatchRecord} with each commit, and replaces the database as a whole
 *   {@link DatabaseStore}         its directories
 * </pre>
 */
@NullMarked
package io.raftlite.replica;

import org.jspecify.annotations.NullMarked;
