/**
 * Judges the health of a group, for every view of it: {@code doctor}, {@code status}, {@code members} and the web pages. A view
 * collects an {@link io.raftlite.health.Observation} of each member, and prints what {@link io.raftlite.health.GroupHealth#of} returns.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.health;

import org.jspecify.annotations.NullMarked;
