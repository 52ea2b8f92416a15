/**
 * Checks the arguments of calls for the key-value store, and creates and reads its listings.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.keys;

import org.jspecify.annotations.NullMarked;
