/** Checks that no request and no call of the client leaves objects in the heap. */
@NullMarked
package io.raftlite.leaks;

import org.jspecify.annotations.NullMarked;
