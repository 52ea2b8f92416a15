/**
 * What the handler of a route sees: its request, its response, and who may send it. Knows no socket.
 *
 * <p>A {@link Route} gets an {@link ApiRequest} with its {@link Parameter}s, and returns an {@link ApiResponse} or a {@link Problem}. The {@link
 * Requester} needs the route's {@link Permission} among its {@link AccessRights}. {@link MemoryBudgets} bounds the bodies. A refusal for lack of
 * capacity names its {@link Limit}, and {@link OverloadMonitor} counts it.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.route;

import org.jspecify.annotations.NullMarked;
