/**
 * Decides which nodes have which groups, for clients and nodes alike. Pure: nothing here waits, or changes a cluster.
 *
 * <ul>
 *   <li>{@code Overview} combines the lists of all nodes into one picture of the cluster.
 *   <li>{@code Planner} chooses nodes and moves from that picture. Its working state is {@code Host} and {@code Placement}.
 *   <li>{@code Improvements} searches for the best placement, with {@code NegativeCycle}.
 * </ul>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.placement;

import org.jspecify.annotations.NullMarked;
