/**
 * Divides the heap of a node.
 *
 * <pre>
 *   MemoryPlan    says how many bytes each part of a node may take
 *   StateMemory   counts what stays: groups, idempotency keys and sessions. These may borrow from the stores
 *   GroupMemory   the part of one group in that
 *   GroupResults  keeps the stored results of one group on the heap, or else in the
 *   ResultFile    of the node
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.memory;

import org.jspecify.annotations.NullMarked;
