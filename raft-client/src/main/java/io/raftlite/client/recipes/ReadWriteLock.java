package io.raftlite.client.recipes;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.recipes.Acquisition.Mode;
import java.time.Duration;

/**
 * A lock that many processes in the whole cluster hold to read, or one to write. Nobody starves: readers that arrive
 * after a waiting writer wait too.
 *
 * <pre>{@code
 * try (Permit reading = ReadWriteLock.read(client, "catalogue", Duration.ofSeconds(30))) {
 *     copy(catalogue);
 * }
 * try (Lock writing = ReadWriteLock.write(client, "catalogue", Duration.ofSeconds(30))) {
 *     catalogue.replace(writing.token(), pages);
 * }
 * }</pre>
 *
 * <p>A process that is paused for longer than 15 seconds loses the lock. What a writer changes needs its token then, as
 * with every {@link Lock}. Every writer must use {@link #write}: {@link Lock#acquire} with the same name does not wait for readers.
 *
 * <p>A thread that would wait for itself is refused at once: if it reads and asks to write, if it writes and asks for either,
 * and if it reads and asks to read again behind a waiting writer.
 */
public final class ReadWriteLock {
    private ReadWriteLock() {}

    /**
     * Acquires the lock to read.
     *
     * @param name a key; the queue and the readers are keys below it
     * @param atMost how long to wait for writers
     * @throws Unavailable with the code {@code lock-held} if one still writes after that time; see {@link Lock#acquire}
     */
    public static Permit read(RaftClient client, String name, Duration atMost) {
        Acquisition call = new Acquisition(client, name, atMost);
        call.refuseIfHeld(Mode.EXCLUSIVE, " to write, and cannot also hold it to read");
        return Permit.acquire(call, Permit.READERS);
    }

    /**
     * Acquires the lock to write. A writer whose lease expires while it waits queues again.
     *
     * @param atMost how long to wait for readers and other writers
     * @throws Unavailable with the code {@code lock-held} if others still hold it after that time; see {@link Lock#acquire}
     */
    public static Lock write(RaftClient client, String name, Duration atMost) {
        Acquisition call = new Acquisition(client, name, atMost);
        call.refuseIfHeld(Mode.READ, " to read, and a read lock cannot be upgraded");
        return Lock.acquire(call, RecipeSupport.TTL, (place, lease) -> {
            Permit.awaitReaders(call, lease, call.await(place.first()));
            // The clock of a suspended machine may not have noticed that the lease expired, so ask the cluster.
            if (!call.await(place.transaction().get(name + Permit.HOLDERS).submit())
                    .isDone()) {
                throw call.lost();
            }
        });
    }
}
