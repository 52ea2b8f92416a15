/** Tests that a program's code cannot stop the client, wherever the client runs it. They use only the public API, and real nodes. */
@NullMarked
package io.raftlite.client.isolation;

import org.jspecify.annotations.NullMarked;
