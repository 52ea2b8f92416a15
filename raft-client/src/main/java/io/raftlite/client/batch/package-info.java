/**
 * Sends commands to a node in batches, and gives each command its own response.
 *
 * <pre>
 *   {@link BatchCaller}        the entry point: takes an {@link Attempt} at one node
 *   {@link NodeQueue}          the commands that wait for one node, by {@link Destination}
 *   {@link SendWindow}         when a batch may follow others; a {@link Flight} keeps reads and writes of a key in order
 *   {@link BulkLane}           large transactions, which travel side by side within the {@link BulkWindow}
 *   {@link SentBatch}          a batch from its sending until its results are delivered
 *   {@link BatchStream}        matches responses to batches on a {@link BatchSocket}; {@link BatchStreams} opens it
 *   {@link ResultDelivery}     completes the commands, and then sends the next batches
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.batch;

import org.jspecify.annotations.NullMarked;
