/**
 * A client for a cluster: a Java interface and a command line, both based on the documented HTTP interface.
 *
 * <pre>
 *   {@link RaftClient}         commands and queries; {@link Transaction} changes several keys
 *   {@link Watch}              follows keys
 *   {@link Lease}              a TTL that the client renews; {@link Place} is a waiter for a lock
 *   {@link ClusterAdmin}       members, backups and health
 * </pre>
 *
 * <p>The packages below are internal. {@code keys}, {@code leases}, {@code watches} and {@code imports} have the work behind these types.
 * {@code calls} brings a request to the leader, {@code batch} sends frames to one node, {@code http} all other requests, and {@code older} has
 * what nodes of the last release need. {@code admin} has the operations of an administrator, and {@code doctor} the findings.
 */
@NullMarked
package io.raftlite.client;

import org.jspecify.annotations.NullMarked;
