/**
 * Sends one request to one node, once. This package retries nothing, and knows no public type of the client.
 *
 * <pre>
 *   {@link ClientRequest}      a request; {@link NodeResponse} and {@link HttpFailure} say how it has ended
 *   {@link RetryPolicy}        the step that calls, transfers and watches take after a failed attempt
 *   {@link Connections}        the connections and the threads of a client
 *   {@link HttpCaller}         sends the requests of one group
 *   {@link Endpoints}          the addresses of the nodes
 *   {@link NodeHealth}         whether a port responds, and its probe
 *   {@link MemberRoutes}       reaches a member at its own address, or through an endpoint that forwards
 *   {@link AddressCheck}       whether a learned address leads to the cluster with the {@link KnownDisks}
 *   {@link ClientSecurity}     certificates and tokens
 *   {@link KnownIncarnation}   the cluster incarnation of a session or a position
 *   {@link SseReader}          reads server-sent events
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.http;

import org.jspecify.annotations.NullMarked;
