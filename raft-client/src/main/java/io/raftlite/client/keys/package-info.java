/**
 * The requests and responses of the key-value store.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.keys;

import org.jspecify.annotations.NullMarked;
