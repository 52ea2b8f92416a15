/**
 * One running group: {@link io.raftlite.node.group.RunningGroup} wires its parts, and {@link io.raftlite.node.group.Shutdown} stops them.
 */
@NullMarked
package io.raftlite.node.group;

import org.jspecify.annotations.NullMarked;
