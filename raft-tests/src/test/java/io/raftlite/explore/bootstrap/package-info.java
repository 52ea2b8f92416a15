/**
 * Explores the life of a cluster with the shipped {@link io.raftlite.bootstrap.BootstrapRule}. Nodes, disks and the network are a model.
 *
 * <pre>
 *   State      World, Node, Log, Flags
 *   Steps      Step; Lifecycle for operators and faults, Gathering for evidence, Replication for elections and appends
 *   Checks     Checker and Excuse for safety, Completion for liveness
 *   Search     BootstrapExploration, BootstrapScope, BootstrapScopes, Fingerprint
 * </pre>
 */
@NullMarked
package io.raftlite.explore.bootstrap;

import org.jspecify.annotations.NullMarked;
