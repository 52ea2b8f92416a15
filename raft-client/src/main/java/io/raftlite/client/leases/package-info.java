/**
 * Opens, renews and ends the leases of a client.
 *
 * <pre>
 *   {@link LeaseUser}      one user of a lease, with its listeners, keys and places; programs see it as a {@code Lease}
 *   {@link LeaseState}     one lease in the cluster, with its deadlines and users
 *   {@link LeaseRenewer}   decides when the leases of a group are opened, renewed, lost and revoked
 *   {@link LeaseRequests}  sends those requests
 *   {@link LeaseOwner}     the leases of one client, which are lost when it closes
 *   {@link LeaseShutdown}  ends them when the JVM exits
 *   {@link PlaceRequests}  takes, polls and removes a waiter of a lease in the queue of a lock
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.leases;

import org.jspecify.annotations.NullMarked;
