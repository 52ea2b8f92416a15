/**
 * The way of a request from the port to its route, and of the response back: filters, the dispatcher, forwarding, streams and the web page.
 * Knows neither the node nor its state machine.
 *
 * <p>{@link GroupRouter} picks the group of a request, {@link AdmissionFilter} admits it, and {@link ApiDispatcher} passes it to a route of {@code
 * io.raftlite.node.route}. {@link BatchConnection} is the fast path for batches, and {@link RequestForwarder} passes a request on to another node.
 * {@link SlowClientMonitor} closes the connection of a client that does not read.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.http;

import org.jspecify.annotations.NullMarked;
