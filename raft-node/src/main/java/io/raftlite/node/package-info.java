/**
 * Starts and stops nodes: a plain one with {@link RaftNode}, or one with several groups with {@link RaftGroups}.
 *
 * <p>The packages below this one are internal, except {@code store}.
 */
@NullMarked
package io.raftlite.node;

import org.jspecify.annotations.NullMarked;
