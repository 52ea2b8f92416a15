/**
 * The port of a node: sockets, TLS, and the admission of connections. Knows nothing of what a request does.
 *
 * <p>{@link HttpServer} accepts a connection, which waits at a {@link ConnectionGate}. {@link TlsListener} then encrypts it, or passes a
 * plain request to {@link PlainProbeFilter}. {@link ConnectionLimit} and {@link WaitBudget} bound the connections and their memory, and
 * {@link IdleConnectionCloser} makes space for new ones. Each request goes on to {@code io.raftlite.node.http}.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.port;

import org.jspecify.annotations.NullMarked;
