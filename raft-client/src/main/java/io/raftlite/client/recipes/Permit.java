package io.raftlite.client.recipes;

import io.raftlite.client.KeyChange;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.Transaction;
import io.raftlite.client.Watch;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * What one of several processes holds at a time: a permit of a {@link Semaphore}, or the right to read of a {@link
 * ReadWriteLock}. It ends by itself when its process does, after 15 seconds. Thread-safe.
 *
 * <p>Who holds one has a key. Only who holds the lock of the entrance may add a key, so nobody enters between counting the
 * keys and adding one. Who waits does so in the entrance, and the others in the queue of its lock.
 *
 * <pre>
 *   reports/00000000000000000057            waits for a permit in the entrance
 *   reports/00000000000000000058            waits for the entrance
 *   reports/held-by/00000000000000000041    has a permit
 * </pre>
 */
public final class Permit implements AutoCloseable {
    private static final String HOLDERS = "/held-by/";
    private static final Duration EVER = Duration.ofDays(365);

    private final Lease lease;

    private Permit(Lease lease) {
        this.lease = lease;
    }

    /** Gets a permit once there are fewer than {@code most}. */
    static Permit acquire(RaftClient client, String name, int most, Duration atMost) {
        long deadline = deadline(atMost);
        do {
            Optional<Permit> permit;
            try (Lock entrance = Lock.acquire(client, name, left(deadline))) {
                boolean mayEnter = most == Integer.MAX_VALUE || awaitFewer(client, entrance, most, deadline);
                permit = mayEnter ? enter(client, entrance) : Optional.empty();
            }
            // Entering and releasing the entrance both wait for the cluster, so the permit may have expired since.
            if (permit.filter(Permit::isHeld).isPresent()) {
                return permit.get();
            }
            permit.ifPresent(Permit::close);
        } while (!left(deadline).isZero());
        throw lost(name);
    }

    /** Returns the failure of a wait that has lost its position in the queue, and has no time left to queue again. */
    static Refused lost(String name) {
        return new Refused(
                "the lease for '" + name + "' expired during the wait; it is not held",
                Recipes.LEASE_EXPIRED,
                "try again");
    }

    /** Adds a holder; returns nothing if the entrance or the new lease was lost meanwhile. */
    private static Optional<Permit> enter(RaftClient client, Lock entrance) {
        Lease lease = client.lease(Recipes.TTL);
        boolean isHeld = false;
        try {
            Transaction entry = entrance.transaction().append(entrance.name() + HOLDERS, Recipes.process(), lease);
            isHeld = Recipes.await(entry.submit()).isDone();
        } catch (Refused refusal) {
            if (!refusal.code().equals(Recipes.LEASE_EXPIRED)) {
                throw refusal;
            }
        } finally {
            if (!isHeld) {
                lease.close();
            }
        }
        return isHeld ? Optional.of(new Permit(lease)) : Optional.empty();
    }

    /**
     * Returns whether the entrance is still held. It asks the cluster, because the clock of a suspended machine may not have
     * noticed that the lease expired.
     */
    static boolean isStillHeld(Lock entrance) {
        Transaction check = entrance.transaction().get(entrance.name() + HOLDERS);
        return Recipes.await(check.submit()).isDone() && entrance.isHeld();
    }

    static long deadline(Duration atMost) {
        return System.nanoTime() + (atMost.compareTo(EVER) < 0 ? atMost : EVER).toNanos();
    }

    static Duration left(long deadline) {
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }

    /**
     * Waits until there are fewer holders; returns false as soon as the entrance is known to be lost. Nobody can join the
     * holders while this process has the entrance, so the caller must check that it still has.
     */
    static boolean awaitFewer(RaftClient client, Lock entrance, int than, long deadline) {
        // An empty event stands for the loss of the entrance.
        BlockingQueue<Optional<KeyChange>> events = new LinkedBlockingQueue<>();
        Set<String> holders = new HashSet<>();
        // The watch reports all present holders before watchPrefix returns.
        Watch watch = client.watchPrefix(entrance.name() + HOLDERS, 0, change -> events.add(Optional.of(change)));
        try {
            entrance.onLost(() -> events.add(Optional.empty()));
            while (!events.isEmpty() || holders.size() >= than) {
                Optional<KeyChange> event = events.poll(left(deadline).toNanos(), TimeUnit.NANOSECONDS);
                if (event == null) {
                    throw new Unavailable(
                            "others still hold '" + entrance.name() + "'", "lock-held", "try again later");
                }
                if (event.isEmpty()) {
                    return false;
                }
                if (event.get().value().isPresent()) {
                    holders.add(event.get().key());
                } else {
                    holders.remove(event.get().key());
                }
            }
            return true;
        } catch (InterruptedException interruption) {
            throw Recipes.interrupted();
        } finally {
            watch.close();
        }
    }

    /** Returns whether this permit is certainly held now, like {@link Lock#isHeld}. */
    public boolean isHeld() {
        return lease.isAlive();
    }

    /** Runs a listener once when the permit is lost, a moment before another one can have it, like {@link Lock#onLost}. */
    public void onLost(Runnable listener) {
        lease.onLost(listener);
    }

    /** Gives the permit back, and waits until the cluster has done so, for the client's time-out at most. */
    @Override
    public void close() {
        lease.close();
    }
}
