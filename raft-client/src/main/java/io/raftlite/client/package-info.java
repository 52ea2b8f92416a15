/**
 * A client for a cluster: a Java interface and a command line, both based on the documented HTTP interface.
 *
 * <pre>
 * What a program uses
 *   {@link RaftClient}         commands and queries; {@link Transaction} changes several keys
 *   {@link Watch}              follows keys
 *   {@link Lease}              a TTL that the client renews; {@link Place} is a waiter for a lock
 *   {@link ClusterAdmin}       members, backups and health
 * Leases and watches
 *   {@link LeaseRenewer}       renews leases
 *   {@link WatchStream}        one stream of changes, for all watches of the same keys
 * </pre>
 *
 * <p>Below this package, {@code calls} brings a request to the leader,
 * {@code batch} sends commands to one node, and {@code http} all other requests. {@code admin} has the
 * operations of an administrator, and {@code doctor} the findings. All these are internal.
 */
@NullMarked
package io.raftlite.client;

import org.jspecify.annotations.NullMarked;
