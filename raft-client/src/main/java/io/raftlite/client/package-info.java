/**
 * A client for a cluster: a Java interface and a command line, both based on the documented HTTP interface.
 *
 * <pre>
 * What a program uses
 *   {@link RaftClient}         commands and queries; {@link Transaction} changes several keys
 *   {@link Watch}              follows keys
 *   {@link Lease}              a TTL that the client renews; {@link Place} is a waiter for a lock
 *   {@link ClusterAdmin}       members, backups and health
 * Watches
 *   {@link WatchFeed}          the position and the keys of all watches of one range
 *   {@link WatchStreams}       puts the feeds of a group on one {@link WatchStream}, from the node that {@link WatchNodes} chooses
 * </pre>
 *
 * <p>Below this package, {@code calls} brings a request to the leader,
 * {@code batch} sends commands to one node, and {@code http} all other requests. {@code leases} renews leases. {@code admin} has the
 * operations of an administrator, and {@code doctor} the findings. All these are internal.
 */
@NullMarked
package io.raftlite.client;

import org.jspecify.annotations.NullMarked;
