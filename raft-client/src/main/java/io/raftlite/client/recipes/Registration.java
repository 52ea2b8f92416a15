package io.raftlite.client.recipes;

import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.callbacks.ProgramFuture;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the address of a service for service discovery, as long as this process lives.
 *
 * <pre>{@code
 * try (Registration here = new Registration(client, "services/search", "http://10.0.0.7:8080")) {
 *     server.run();
 * }
 * }</pre>
 *
 * <p>The address is the value of the key {@code services/search/http://10.0.0.7:8080}. Others find all addresses with
 * {@code new CachedKeys(client, "services/search/").all().values()}.
 *
 * <p>If the process ends without closing it, the address expires after the time to live (TTL). The same happens if the
 * process is paused for that long, or cannot reach the cluster; when it resumes, it registers itself again. So an
 * address in the list may be of a service that does not respond, and a running service may be missing for a moment.
 */
public final class Registration implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(Registration.class);

    private final RaftClient client;
    private final String key;
    private final String address;
    private final Duration ttl;

    // Guarded by this object.
    private Lease lease;
    private boolean isRegistered;
    private boolean isClosed;

    /**
     * Registers an address, and returns when others can see it. Its time to live is 15 seconds.
     *
     * @param service the name of the service, a key
     * @param address one word without {@code =}
     * @throws RaftClientException if it could not be registered
     */
    public Registration(RaftClient client, String service, String address) {
        this(client, service, address, RecipeSupport.TTL);
    }

    /** Registers an address with another time to live: 1 second to 365 days. */
    public Registration(RaftClient client, String service, String address, Duration ttl) {
        this.client = Objects.requireNonNull(client, "client");
        this.key = Objects.requireNonNull(service, "service") + "/" + Objects.requireNonNull(address, "address");
        this.address = address;
        this.ttl = ttl;
        this.lease = client.lease(ttl);
        boolean isDone = false;
        try {
            RecipeSupport.await(client.transaction().set(key, address, lease).submit());
            isDone = true;
        } finally {
            if (!isDone) {
                // Do not wait for the release: it would double the timeout when the cluster is unreachable.
                var unused = lease.closeAsync();
            }
        }
        isRegistered = true;
        lease.onLost(this::registerAgain);
    }

    /** Returns whether others can see the address now. */
    public synchronized boolean isRegistered() {
        return isRegistered && lease.isAlive();
    }

    private void registerAgain() {
        Lease next;
        synchronized (this) {
            isRegistered = false;
            if (isClosed) {
                return;
            }
            try {
                lease = client.lease(ttl);
            } catch (RaftClientException clientIsClosed) {
                return;
            }
            next = lease;
        }
        var unused = ProgramFuture.internal(
                        client.transaction().set(key, address, next).submit())
                .whenComplete((done, failure) -> registered(next, failure));
    }

    private void registered(Lease heldLease, @Nullable Throwable failure) {
        synchronized (this) {
            isRegistered = failure == null;
            if (isClosed) {
                return;
            }
        }
        if (failure == null) {
            heldLease.onLost(this::registerAgain);
        } else {
            logger.warn("not registered, tries again key={} reason={}", key, failure.getMessage());
            heldLease.close();
            RecipeSupport.retryLater(this::registerAgain);
        }
    }

    /** Removes the address, and waits until the cluster has done so, for the client's timeout at most. */
    @Override
    public void close() {
        Lease last;
        synchronized (this) {
            isClosed = true;
            last = lease;
        }
        last.close();
    }
}
