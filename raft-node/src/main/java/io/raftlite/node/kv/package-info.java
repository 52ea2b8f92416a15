/**
 * The key-value state machine, written against the public interface of a replica alone.
 *
 * <pre>
 *   {@link KeyValueMachine}  applies commands, serves queries, takes snapshots
 *   {@code Keyspace}         the keys in an {@code ItemTree}, and their {@code Leases}
 *   {@link Command}          text commands such as SET; {@link Reply} is their result
 *   {@code CommandKind}      binary commands: {@code StoreTransaction}, {@code LeaseCommand}; {@code CommandFormatter} describes them
 *   {@link Query}            reads; a {@code KeyScanner} lists keys, and a {@code StoreView} has all of them at one moment
 *   {@link Load}             restores a backup through memory; {@code StoreReplacement} through a file
 *   {@code StoreFormat}      snapshots and backups, with {@code LeaseFormat}
 * </pre>
 *
 * <p>Internal: it may change with every version. Only what {@code api.txt} lists stays as it is.
 */
@NullMarked
package io.raftlite.node.kv;

import org.jspecify.annotations.NullMarked;
