/**
 * Keeps what one group knows about each other member, sends to it, and receives from it.
 *
 * <pre>
 * To another member
 *   {@link Peer}                  this node's state for it
 *   {@link AddressResolver}       chooses its address
 *   {@link PeerHealth}            whether it can be reached, and accepts our messages
 *   {@link PeerSender}            sends to it: on a channel of each link, or by {@link JsonSender}
 *   {@link LeaderMonitor}         reports a leader that accepts no connections, which {@link PortProbes} find out
 * From another member
 *   {@link InboundChannels}       its channels to this group
 *   {@link PendingJsonRequests}   its JSON requests that wait for a response
 *   {@link TransportBootstrap}    passes on what the peers have shown of their logs
 *   {@link GroupInbox}            gets what has arrived
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.http.peer;

import org.jspecify.annotations.NullMarked;
