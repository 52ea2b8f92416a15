/**
 * The database of a {@link io.raftlite.replica.DurableStateMachine} in a running node.
 *
 * <pre>
 *   {@link NodeDatabase}      opens and closes it, and runs its reads concurrently with commands
 *   {@link DatabaseQueries}   the queue of its queries
 *   {@link StateDirectory}    its directories, and how one replaces another
 *   {@link Archive}           a directory as bytes, for a peer or a backup; {@link ArchiveUnpacker} unpacks it
 *   {@link KnownVersions}     whether the program knows the version of a database, a log or a backup
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.state;

import org.jspecify.annotations.NullMarked;
