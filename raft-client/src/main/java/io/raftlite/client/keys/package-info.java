/**
 * The calls for the key-value store. {@link KeyCalls} sends each as one frame; the other classes check arguments and read listings.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.keys;

import org.jspecify.annotations.NullMarked;
