/**
 * A client for a cluster: a Java interface and a command line, both based on the documented HTTP interface.
 *
 * <pre>
 * What a program uses
 *   {@link RaftClient}         commands and queries; {@link Transaction} changes several keys
 *   {@link Watch}              follows keys
 *   {@link Lease}              a TTL that the client renews; {@link Place} is a waiter for a lock
 *   {@link ClusterAdmin}       members, backups and health
 * To the leader
 *   {@link ClientContext}      what the parts of a client share
 *   {@link LeaderRequest}      tries one node after the other until one responds
 *   {@link Endpoints}          the addresses of the nodes, and which of them leads
 * HTTP
 *   {@link HttpCaller}         sends one request to one node, once
 *   {@link SseReader}          reads events; {@link BackupClient}, backups
 * Requests
 *   {@link SessionWriter}      numbers writes, so that repeated ones are recognised
 *   {@link KnownIncarnation}   the cluster incarnation of a session or a position
 *   {@link RequestQueue}       sends all other requests; both are a {@link BoundedSendQueue}
 *   {@link NodeQueue}          the commands that wait for one node; sends them in batches
 *   {@link BatchStream}        sends the batches of all groups of a node on one connection
 * Leases and watches
 *   {@link LeaseRenewer}       renews leases
 *   {@link WatchStream}        one stream of changes, for all watches of the same keys
 * Health
 *   {@link StatusCollector}    asks all nodes
 *   {@link Diagnosis}          finds what is wrong; {@link GroupsExamination}, in several groups
 * </pre>
 */
@NullMarked
package io.raftlite.client;

import org.jspecify.annotations.NullMarked;
