/**
 * Small mechanisms that the client, the transport and the node share.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.common;

import org.jspecify.annotations.NullMarked;
