/** The parts of the HTTP server as the simulator needs them. */
@NullMarked
package io.raftlite.node.port;

import org.jspecify.annotations.NullMarked;
