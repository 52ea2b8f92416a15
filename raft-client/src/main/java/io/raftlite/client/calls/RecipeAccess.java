package io.raftlite.client.calls;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the recipes need beyond the client's public methods. They are in another package, and programs must not get these methods.
 *
 * <p>A recipe's first place need not be a held lock: it may be a leader, or a writer that still waits for readers. And one acquisition may
 * take several places. So the recipe says when it holds a lock, and when it has failed.
 */
public abstract class RecipeAccess {
    private static volatile @Nullable RecipeAccess instance;

    /** {@link RaftClient} calls this when its class is initialized, which is before any recipe can run. */
    public static void install(RecipeAccess access) {
        instance = access;
    }

    public static RecipeAccess get() {
        return Objects.requireNonNull(instance);
    }

    /** Like {@link RaftClient#takePlace}, but the place neither reports its failure nor counts as held by itself. */
    public abstract Place takePlace(RaftClient client, String queue, String text, Lease lease, Duration atMost);

    /**
     * Takes a place among the holders of a read-write lock. It is {@linkplain Place#first first} if no writer came before it. Otherwise it
     * fails at once with {@code lock-held}, and is removed.
     */
    public abstract Place joinReaders(RaftClient client, String name, String text, Lease lease, Duration atMost);

    /** Gives a place the grace of {@link RaftClient#closeAtExit(Duration)}. Returns false if the place is lost. */
    public abstract boolean hold(Place place);

    /** Closes a lease, but waits only briefly for the cluster. The client keeps trying while it is open. */
    public abstract void leave(Lease lease);

    /**
     * Makes the later leases of a client count as lost this long before they can expire. The result reports for how many nanoseconds the cluster
     * certainly keeps the last of them.
     */
    public abstract LongSupplier loseLeasesEarly(RaftClient client, Duration notice);

    /** Reports a failed acquisition to {@link RaftClient.Builder#onCall}, on this thread. */
    public abstract void reportFailure(RaftClient client, long begunNanos, RaftClientException failure);
}
