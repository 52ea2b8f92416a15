package io.raftlite.client.recipes;

import static io.raftlite.protocol.QueueQuery.HELD_BY;
import static io.raftlite.protocol.QueueQuery.SHARED;

import io.raftlite.client.KeyChange;
import io.raftlite.client.KeyPage;
import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.Watch;
import io.raftlite.client.callbacks.ProgramFuture;
import io.raftlite.client.calls.RecipeAccess;
import io.raftlite.client.recipes.Acquisition.Mode;
import io.raftlite.client.text.ClientCodes;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A shared hold: a permit of a {@link Semaphore}, or the read side of a {@link ReadWriteLock}. It expires 15 seconds
 * after its process ends. Thread-safe.
 *
 * <p>To acquire it, a process joins the queue of the lock with that name, and moves its place to the holders.
 *
 * <pre>
 *   reports/00000000000000000057            is first, and waits for a permit
 *   reports/00000000000000000058            waits behind it
 *   reports/held-by/00000000000000000041    has a permit
 * </pre>
 *
 * <p>The first waiter counts the holders. A later one need not wait if only shared waiters are ahead of it, and there
 * is a permit for each of them too. So of any holders, the one that queued last has counted all others. Writers do not mark their queue entries as shared, so nobody passes them, and they pass nobody.
 *
 * <p>A reader first tries a shorter way. It joins the holders at once, and then asks whether a writer with a smaller token is in the queue. If so,
 * it leaves again, and joins the queue. A writer waits only for holders with smaller tokens, so of any reader and writer, the later one yields.
 */
public final class Permit implements AutoCloseable {
    static final String HOLDERS = HELD_BY + "/";

    /** The number of permits of a read lock. */
    static final int READERS = Integer.MAX_VALUE;

    private static final Pattern NUMBER = Pattern.compile("\\d{20}");
    private static final int PAGE_SIZE = 1_000;

    private final Lease lease;
    private final Place place;
    private final Runnable forget;

    private Permit(Lease lease, Place place, Runnable forget) {
        this.place = place;
        this.lease = lease;
        this.forget = forget;
    }

    /** Acquires a permit once there are fewer than {@code permits} holders. */
    static Permit acquire(Acquisition call, int permits) {
        return call.run(left -> {
            Lease lease = call.client.sharedLease(RecipeSupport.TTL);
            Place place = null;
            try {
                if (permits == READERS) {
                    place = RecipeAccess.get()
                            .joinReaders(call.client, call.name, call.process, lease, RecipeSupport.MAX_WAIT);
                }
                if (place == null || !followsNoWriter(call, place)) {
                    place = call.takePlace(call.process + SHARED, lease, RecipeSupport.MAX_WAIT);
                    enter(call, place, lease, permits);
                }
                lease.requireKey(call.name + HOLDERS + RecipeSupport.number(call.await(place.taken())));
                call.confirm(place);
                return new Permit(lease, place, permits == READERS ? call.hold(Mode.READ, lease) : () -> {});
            } catch (Throwable failure) {
                CompletableFuture<?> ended = lease.closeAsync();
                call.awaitCleanup(ended, place == null ? ended : place.closeAsync());
                throw failure;
            }
        });
    }

    private static boolean followsNoWriter(Acquisition call, Place reader) {
        try {
            call.await(reader.first());
            return true;
        } catch (Unavailable failure) {
            if (!failure.code().equals(ClientCodes.LOCK_HELD)) {
                throw failure;
            }
            // The removal has begun. This lets the client's close wait for it.
            var _ = reader.closeAsync();
            return false;
        }
    }

    private static void enter(Acquisition call, Place place, Lease lease, int permits) {
        long token = call.await(place.taken());
        String number = RecipeSupport.number(token);
        if (!maySkipQueue(call, number, permits)) {
            if (permits == READERS && !place.first().isDone()) {
                call.refuseIfHeld(Mode.READ, " to read, and a writer waits for that");
            }
            if (RecipeSupport.completesWithin(place.first(), call.waitNanos())) {
                call.await(place.first());
                awaitFewerHolders(call, lease, permits, holder -> true);
            } else if (!maySkipQueue(call, number, permits)) {
                throw call.stillHeld();
            }
        }
        if (!call.await(place.moveTo(call.name + HELD_BY, call.process))) {
            throw call.lost();
        }
    }

    /** Returns whether the waiter with this number may take a permit without being first in the queue. */
    private static boolean maySkipQueue(Acquisition call, String number, int permits) {
        // The queue is read before the holders, so a waiter that becomes a holder between the reads is seen at least
        // once. It has the same number in both, so it counts once.
        Set<String> others = new HashSet<>();
        for (KeyPage.Item entry :
                call.await(call.client.scan(call.name + "/00", "", PAGE_SIZE)).items()) {
            String ahead = entry.key().substring(call.name.length() + 1);
            if (ahead.equals(number)) {
                return permits == READERS || hasPermit(call, others, permits);
            }
            if (NUMBER.matcher(ahead).matches()) {
                if (!entry.isBinary() && entry.value().endsWith(SHARED)) {
                    others.add(ahead);
                } else if (mayBeWaiter(call, entry.key())) {
                    return false;
                }
            }
        }
        return false;
    }

    /** A key that never expires is no waiter. A call that has time learns that from its poll instead. */
    private static boolean mayBeWaiter(Acquisition call, String key) {
        return call.waitNanos() > 0
                || call.await(ProgramFuture.internal(call.client.ttl(key))
                        .handle((ttl, failure) -> failure != null || ttl.isPresent()));
    }

    private static boolean hasPermit(Acquisition call, Set<String> others, int permits) {
        String prefix = call.name + HOLDERS;
        KeyPage holders = call.await(call.client.scan(prefix, "", PAGE_SIZE));
        holders.items().forEach(holder -> others.add(holder.key().substring(prefix.length())));
        return holders.next().isEmpty() && others.size() < permits;
    }

    /** Waits until the readers that came before a writer have left. The writer is first in the queue, and must recheck that after. */
    static void awaitReaders(Acquisition call, Lease lease, long writerToken) {
        // A later reader has only a brief key, which must not refuse a writer that does not wait.
        String own = call.name + HOLDERS + RecipeSupport.number(writerToken);
        awaitFewerHolders(call, lease, 1, holder -> holder.compareTo(own) < 0);
    }

    /** Waits until fewer than {@code permits} keys of holders count. */
    private static void awaitFewerHolders(Acquisition call, Lease lease, int permits, Predicate<String> counts) {
        if (permits == READERS) {
            return;
        }
        // An empty event stands for the loss of the lease.
        BlockingQueue<Optional<KeyChange>> events = new LinkedBlockingQueue<>();
        Set<String> holders = new HashSet<>();
        // watchPrefix reports all present holders before it returns, and may block beyond the deadline.
        CompletableFuture<Watch> watch = CompletableFuture.supplyAsync(
                () -> call.client.watchPrefix(call.name + HOLDERS, 0, change -> events.add(Optional.of(change))),
                task -> RecipeSupport.thread(task).start());
        try {
            call.await(watch);
            lease.onLost(() -> events.add(Optional.empty()));
            while (!events.isEmpty() || holders.size() >= permits) {
                Optional<KeyChange> event = events.poll(call.waitNanos(), TimeUnit.NANOSECONDS);
                if (event == null) {
                    throw call.stillHeld();
                }
                KeyChange change = event.orElseThrow(call::lost);
                if (change.bytes().isPresent() && counts.test(change.key())) {
                    holders.add(change.key());
                } else {
                    holders.remove(change.key());
                }
            }
        } catch (InterruptedException interruption) {
            throw RecipeSupport.interrupted();
        } finally {
            var _ = watch.thenAccept(Watch::close);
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

    /** Releases the permit, and waits until the cluster has done so, for the client's timeout at most. */
    @Override
    public void close() {
        forget.run();
        lease.close();
        place.close();
    }
}
