/** How a node gives the core's log lines the names that its transport has learned. For this library only. */
@NullMarked
package io.raftlite.names;

import org.jspecify.annotations.NullMarked;
