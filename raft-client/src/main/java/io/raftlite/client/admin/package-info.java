/**
 * The operations of an administrator. {@link io.raftlite.client.ClusterAdmin} and the command line call them, and they send
 * through {@link io.raftlite.client.admin.AdminRequests}.
 *
 * <pre>
 *   MemberChanges       changes the members of one group; NodeRemoval, of all groups
 *   GroupRequests       lists groups; GroupChanges creates, moves and deletes one
 *   PlacementRequests   asks the Planner; GroupMover makes its moves
 *   BackupClient        sends and receives one backup; GroupsBackup and GroupsRestore, those of all groups
 *   RestorePlanner      chooses among the files of a BackupSet
 *   StatusCollector     asks all nodes for their status
 * </pre>
 */
@NullMarked
package io.raftlite.client.admin;

import org.jspecify.annotations.NullMarked;
