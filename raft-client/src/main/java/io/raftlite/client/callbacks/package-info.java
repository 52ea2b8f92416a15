/**
 * The client's one exit to the code of the program.
 *
 * <pre>
 *   {@link Callbacks}            runs that code after the client's bookkeeping
 *   {@link ProgramFuture}        a future that completes through the exit
 *   {@link CallbackDispatcher}   lets other threads take over if a callback blocks
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.client.callbacks;

import org.jspecify.annotations.NullMarked;
