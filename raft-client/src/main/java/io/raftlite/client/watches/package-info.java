/**
 * The way of a change from a node to the listener of a {@link io.raftlite.client.Watch}.
 *
 * <pre>
 *   {@link WatchRegistry}   begins the watch of a {@link KeyRange}
 *   {@link WatchStreams}    puts the feeds of a group on one {@link WatchStream}, from the node that {@link WatchNodes} chooses
 *   {@link WatchFeed}       the {@link WatchPosition} and the {@link WatchedKeys} of all watches of one range
 *   {@link WatchDelivery}   queues the changes for one listener, and calls it
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.watches;

import org.jspecify.annotations.NullMarked;
