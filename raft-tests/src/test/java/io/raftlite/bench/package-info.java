/**
 * How long the hot paths take, measured by JMH, and what a state on disk costs; {@code raft-node/docs/reference/performance.md} says how to
 * run them.
 */
@NullMarked
package io.raftlite.bench;

import org.jspecify.annotations.NullMarked;
