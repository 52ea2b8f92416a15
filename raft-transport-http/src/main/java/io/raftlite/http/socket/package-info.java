/**
 * Connects the transport with OkHttp and Undertow.
 *
 * <pre>
 *                    sends, with OkHttp     receives, with Undertow
 *   a link           {@link LinkSocket}             {@link InboundConnection}
 *   a single request {@link PeerRequests}           {@link Responder}
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.http.socket;

import org.jspecify.annotations.NullMarked;
