/**
 * Forwards commands and other calls to the leader, for HTTP requests and for programs alike.
 *
 * <pre>
 *   Calls                       finds the leader, and retries while that cannot apply a command twice
 *   CallQueue                   keeps calls in order, and sends many in one request
 *   QueueKind, QueueSession     the limits of a queue, and the session that numbers its commands
 *   RequestWindow               decides when a request may follow those in flight
 *   PendingCall                 tracks whether the outcome of one call is known
 *   ResultReceiver, ResultRelay take a result from the replica to its request
 *   CallWriter, CallReader      the wire format of forwarded calls
 *   CallContext                 what these classes need from the node
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.calls;

import org.jspecify.annotations.NullMarked;
