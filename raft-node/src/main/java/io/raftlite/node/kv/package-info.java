/**
 * The key-value state machine, written against the public interface of a replica alone.
 *
 * <pre>
 *   {@link KeyValueMachine}  applies commands, serves queries, takes snapshots
 *   {@link Keyspace}         the keys in an {@link ItemTree}, and their {@link Leases}
 *   {@link Command}          text commands such as SET; {@link Reply} is their result
 *   {@link CommandKind}      binary commands: {@link StoreTransaction}, {@link LeaseCommand}; {@link CommandFormatter} describes them
 *   {@link Query}            reads; a {@link Scan} lists keys, and a {@link StoreView} has all of them at one moment
 *   {@link Load}             restores a backup through memory; {@link StoreReplacement} through a file
 *   {@link StoreFormat}      snapshots and backups, with {@link LeaseFormat}
 * </pre>
 *
 * <p>Internal: it may change with every version. Only what {@code api.txt} lists stays as it is.
 */
@NullMarked
package io.raftlite.node.kv;

import io.raftlite.protocol.StoreTransaction;
import org.jspecify.annotations.NullMarked;
