package io.raftlite.client.leases;

import io.raftlite.client.Lease;
import io.raftlite.client.callbacks.Callbacks;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.common.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One user of a lease, with its listeners, keys and places. A shared lease has many users, and each can be closed or lost alone. Programs
 * see it as a {@link Lease}, which states the guarantees of the methods with the same names. Thread-safe.
 */
public final class LeaseUser {
    private record KeyMonitor(String key, Consumer<Boolean> listener, AtomicBoolean isRunning) {}

    private final LeaseRenewer leases;
    private final LeaseState state;

    // Guarded by this object.
    private final Set<Runnable> listeners = new LinkedHashSet<>();
    private final Set<String> requiredKeys = new LinkedHashSet<>();
    private final List<KeyMonitor> monitors = new ArrayList<>(0);

    /** The listeners of this lease's places, and whether each place holds its lock. */
    private final Map<Runnable, Boolean> places = new LinkedHashMap<>();

    /** Exists during the grace at exit. */
    private @Nullable CompletableFuture<Void> holdsEnded;

    private boolean isLost;
    private boolean isClosed;
    private boolean hasLostLock;

    LeaseUser(LeaseRenewer leases, LeaseState state) {
        this.leases = leases;
        this.state = state;
    }

    public String id() {
        return state.id();
    }

    public Duration ttl() {
        return state.ttl();
    }

    LeaseState state() {
        return state;
    }

    public Callbacks callbacks() {
        return leases.callbacks();
    }

    /** Like {@link Lease#opened}, for the client's own bookkeeping. */
    public CompletableFuture<Void> whenOpen() {
        return state.opened();
    }

    public boolean isAlive() {
        synchronized (this) {
            if (isLost || isClosed) {
                return false;
            }
        }
        return !state.owner.isClosed() && state.isAlive(System.nanoTime());
    }

    public void onLost(Runnable listener) {
        Objects.requireNonNull(listener, "listener");
        synchronized (this) {
            if (isClosed) {
                return;
            }
            if (!isLost) {
                listeners.add(listener);
                return;
            }
        }
        listener.run();
    }

    public void requireKey(String key) {
        String valid = StoreRequests.requireKey(key);
        synchronized (this) {
            requiredKeys.add(valid);
        }
    }

    public synchronized void monitorKey(String key, Consumer<Boolean> listener) {
        monitors.add(new KeyMonitor(
                StoreRequests.requireKey(key), Objects.requireNonNull(listener, "listener"), new AtomicBoolean()));
    }

    synchronized List<String> checkedKeys() {
        return Stream.concat(requiredKeys.stream(), monitors.stream().map(KeyMonitor::key))
                .distinct()
                .toList();
    }

    synchronized boolean requires(String key) {
        return requiredKeys.contains(key);
    }

    synchronized void onChecked(String key, boolean exists) {
        for (KeyMonitor monitor : monitors) {
            if (!isClosed && !isLost && monitor.key.equals(key) && !monitor.isRunning.getAndSet(true)) {
                leases.callbacks().execute(() -> {
                    Timer.runSafely(() -> monitor.listener.accept(exists));
                    monitor.isRunning.set(false);
                });
            }
        }
    }

    public CompletableFuture<?> closeAsync() {
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.completedFuture(null);
            }
            isClosed = true;
            listeners.clear();
            checkHolds();
        }
        return leases.callbacks().relay(leases.release(state, this));
    }

    /** Marks the lease as lost, and returns the listeners to notify. The exit does not revoke the lease before they have run. */
    public synchronized List<Runnable> lose() {
        List<Runnable> toNotify = listeners.stream().map(state::counted).toList();
        hasLostLock |= holdsLock();
        isLost = true;
        listeners.clear();
        checkHolds();
        return toNotify;
    }

    /** Returns whether it held a lock when it was lost, and is not closed. A thread may still work under that lock. */
    synchronized boolean hasOpenLostLock() {
        return hasLostLock && !isClosed;
    }

    /** Adds a place, which is known by its listener for the loss. */
    public void addPlace(Runnable place) {
        synchronized (this) {
            places.put(place, false);
        }
        onLost(place);
    }

    public synchronized void removePlace(Runnable place) {
        listeners.remove(place);
        places.remove(place);
        checkHolds();
    }

    /** Records that a place holds its lock, and returns whether it still has a live lease. After true, the exit gives it the grace. */
    public boolean hold(Runnable place) {
        synchronized (this) {
            if (places.replace(place, true) == null) {
                return false;
            }
        }
        return isAlive();
    }

    public synchronized boolean holdsLock() {
        return !isLost && !isClosed && places.containsValue(true);
    }

    /**
     * Begins the grace at exit. If this lease holds no lock, it is lost, and the result is empty. Otherwise only its waiters are lost, and the
     * result completes when it holds no lock any more.
     *
     * @param toNotify gets the listeners of what is lost
     */
    synchronized Optional<CompletableFuture<Void>> beginExit(List<Runnable> toNotify) {
        if (!holdsLock()) {
            toNotify.addAll(lose());
            return Optional.empty();
        }
        for (Runnable place : List.copyOf(places.keySet())) {
            if (places.remove(place, false)) {
                toNotify.add(place);
            }
        }
        holdsEnded = Objects.requireNonNullElseGet(holdsEnded, CompletableFuture::new);
        return Optional.of(holdsEnded);
    }

    /** The future only wakes another thread, so it may complete under the lock. */
    private void checkHolds() {
        if (holdsEnded != null && !holdsLock()) {
            holdsEnded.complete(null);
        }
    }

    /** Returns whether its client is closed, or the JVM's exit has begun to close it. */
    public boolean isOwnerClosing() {
        return state.owner.isClosing();
    }

    /** Returns whether the lease is lost for all of its users, so that its keys are left to its end. */
    public boolean isOver() {
        return state.isAbandoned() || state.isOver(System.nanoTime());
    }

    /** Adds a place to those of the whole lease, until it is {@linkplain #onRemoved removed} from its queue. */
    void onBegun(PlaceRequests place) {
        leases.add(state, place);
    }

    void onRemoved(PlaceRequests place) {
        leases.remove(state, place);
    }

    /** Returns the places of all users of the lease that may be in a queue. */
    List<PlaceRequests> allPlaces() {
        return leases.places(state);
    }

    /** Gives the lease no further users, so that it ends after the present ones. */
    public void stopSharing() {
        leases.stopSharing(state);
    }

    /** Renews the lease at once, to find out whether the cluster still has it. */
    public void renewNow() {
        leases.renewNow(state);
    }
}
