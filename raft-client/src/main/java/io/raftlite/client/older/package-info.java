/**
 * What only a node of release 1.10 needs. {@link OlderNodes} turns the frames that it lacks into requests of the JSON routes, and their
 * responses into results of frames. The release after 2.0 can delete this package.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.older;

import org.jspecify.annotations.NullMarked;
