/**
 * Keeps a replica's log, vote and snapshots in files, and recovers them after a crash.
 *
 * <pre>
 *   {@link DataDirectory}     the entry point: the lock, the {@link IdentityFile} and the log of one replica
 *   {@link WriteAheadLog}     queues work for {@link LogWorker}, which batches it for {@link LogWriter}
 *   {@link LogRecovery}       reads the segments ({@link WalFormat}) at a start, and cuts a torn tail
 *   {@link SnapshotFiles}     saves, sends and receives snapshots ({@link SnapshotFormat})
 *   {@link GroupsDirectory}   a directory for each group, and the {@link SharedLog} with one fsync for all
 *   {@link DiskBudget}        divides the free space between copies, downloads, backups and restores
 *   {@link OfflineData}       inspects a stopped node; {@link RecoveryPlan} recovers from a lost quorum
 *   {@link Disk}              all file operations of the log, so that tests can inject faults
 * </pre>
 *
 * <p>Internal: it may change with every version. Only what {@code api.txt} lists stays as it is.
 */
@NullMarked
package io.raftlite.node.storage;

import org.jspecify.annotations.NullMarked;
