/**
 * What clients and nodes say to each other, written once for both sides.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.protocol;

import org.jspecify.annotations.NullMarked;
