/**
 * Takes the calls of the embedding program to any group, on this node or on others.
 *
 * <pre>
 *   RoutedGroup     the calls to one group: queues, sessions and retries are those of every call
 *   RoutingContext  makes each attempt at a member that a GroupDirectory names
 *   Target          a member: LocalTarget in this process, RemoteTarget through the RoutingClient of the node
 * </pre>
 */
@NullMarked
package io.raftlite.node.routing;

import org.jspecify.annotations.NullMarked;
