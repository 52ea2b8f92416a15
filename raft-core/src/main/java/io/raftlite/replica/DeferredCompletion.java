package io.raftlite.replica;

/**
 * A future that chooses the thread of its callbacks itself, so that they cannot delay the other futures of a batch. A replica hands it its
 * completion in place of {@link Replica.Workers#completer}. For this library only.
 *
 * @hidden
 */
public interface DeferredCompletion {

    /** Takes what completes this future. Called on a thread of the replica, so it must not block. */
    void defer(Runnable completion);
}
