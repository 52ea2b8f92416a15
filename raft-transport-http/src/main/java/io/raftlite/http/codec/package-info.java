/**
 * Turns messages and refusals into bytes, JSON and headers, and back, for the transport.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.http.codec;

import org.jspecify.annotations.NullMarked;
