/**
 * Backups: the file, their schedule, and the commands that restore one into any state machine.
 *
 * <pre>
 *   {@link Backup}              a state to write; {@link io.raftlite.protocol.BackupFormat} has the file format
 *   {@link Backups}             writes and restores a file; {@link NodeBackups} connects that with a running node
 *   {@link BackupSchedule}      periodic backups into a {@link BackupDirectory}
 *   {@link BackupTrial}         lets this member's machine read a backup before it enters the log
 *   {@link RestoreSender}       sends a backup through the log, as the commands of {@link RestoreProtocol}
 *   {@link RestorableMachine}   applies them: collects a {@link PendingRestore}, and then replaces the state
 *   {@link NodeStateMachine}    the outermost wrapper of the application's state machine
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.backup;

import org.jspecify.annotations.NullMarked;
