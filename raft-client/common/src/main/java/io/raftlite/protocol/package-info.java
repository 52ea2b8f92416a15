/**
 * What clients and nodes say to each other, written once for both sides.
 *
 * <p>The records named {@code …Response} are bodies of the HTTP API. A node creates them, {@link
 * io.raftlite.protocol.RecordJson} writes and reads them, and {@code openapi.json} documents them. The name of a component is
 * the name of a released field, so it must not change.
 *
 * <p>{@link io.raftlite.protocol.CommandFrames} is the format of a batch, and {@link io.raftlite.protocol.StreamFrames} that of
 * a connection for batches. {@link io.raftlite.protocol.SessionWindow} numbers the commands of a session. {@link
 * io.raftlite.protocol.StoreTransaction} has the same bytes in a batch as in the log, so they must not change either.
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.protocol;

import org.jspecify.annotations.NullMarked;
