/**
 * Runs the work of many groups on few threads.
 *
 * <pre>
 *   {@link SharedThreads}   a thread pool that all groups share
 *   SerialExecutor  runs the tasks of one group on that pool, one at a time
 *   {@link SerialTask}      runs one task on that pool whenever it is woken
 *   {@link Lazy}            creates a part when a thread first needs it
 * </pre>
 *
 * <p>Internal: it may change with every version.
 */
@NullMarked
package io.raftlite.node.threads;

import org.jspecify.annotations.NullMarked;
