/**
 * Carries the channels of all groups on two connections to each other node. It knows neither HTTP nor sockets, so tests run it in
 * simulated time.
 *
 * <pre>
 * To another node
 *   {@link OutboundLinks}     two links to each node, one for each {@link Lane}
 *   {@link OutboundLink}      one connection; it writes the frames of its channels in turn
 *   {@link OutboundChannel}   one group's messages and {@link OutboundCall}s; a {@link PeerListener} gets the outcomes
 * From another node
 *   {@link InboundLinks}      the links of other nodes, and the groups that they can reach
 *   {@link InboundLink}       one connection; it passes each frame to its group, and writes the responses
 * Below both
 *   {@link Network}           the clock, the threads and the sockets
 *   {@link DeferredWrites}    joins the writes of a loop iteration
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.http.link;

import org.jspecify.annotations.NullMarked;
