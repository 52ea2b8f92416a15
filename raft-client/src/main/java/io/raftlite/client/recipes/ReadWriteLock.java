package io.raftlite.client.recipes;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Unavailable;
import java.time.Duration;

/**
 * A lock that many processes in the whole cluster hold to read, or one to write. Nobody starves: who comes after a waiting
 * writer waits, too.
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
 * <p>A process that stands still for longer than 15 seconds loses the lock. What a writer changes needs its token then, as
 * with every {@link Lock}.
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
        return Permit.acquire(client, name, Integer.MAX_VALUE, atMost);
    }

    /**
     * Acquires the lock to write. A writer whose lease expires while it waits queues again.
     *
     * @param atMost how long to wait for readers and other writers
     * @throws Unavailable with the code {@code lock-held} if others still hold it after that time; see {@link Lock#acquire}
     */
    public static Lock write(RaftClient client, String name, Duration atMost) {
        long deadline = Permit.deadline(atMost);
        do {
            Lock lock = Lock.acquire(client, name, Permit.left(deadline));
            boolean isAlone = false;
            try {
                isAlone = Permit.awaitFewer(client, lock, 1, deadline) && Permit.isStillHeld(lock);
                if (isAlone) {
                    return lock;
                }
            } finally {
                if (!isAlone) {
                    lock.close();
                }
            }
        } while (!Permit.left(deadline).isZero());
        throw Permit.lost(name);
    }
}
