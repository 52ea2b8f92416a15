package io.raftlite.common;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Resolves the names of nodes within a timeout, and returns a name's last good addresses while DNS fails or hangs. An election needs new
 * connections, so without this a DNS outage would prevent a failover. An outdated address is no risk for the log, because the
 * handshake identifies the node there. Java does not tell a removed name from an outage, so such a name keeps its address too.
 * A client has no handshake, so it limits the age of such an address.
 *
 * <p>Thread-safe. Each name has at most one lookup in the background.
 */
public final class LastGoodDns {
    /** Members come and go, so the name that was unused for the longest time is dropped beyond this number. */
    static final int MAX_NAMES = 1_024;

    /** How long a lookup may take if the name has a last good address. */
    private static final Duration FALLBACK_TIMEOUT = Duration.ofMillis(200);

    /** @param startNanos the timeouts of all callers count from here, so later ones do not wait again for a lookup that hangs */
    private record Lookup(CompletableFuture<List<InetAddress>> result, long startNanos) {
        List<InetAddress> await(Duration timeout) throws ExecutionException, InterruptedException, TimeoutException {
            return result.get(timeout.toNanos() - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
        }
    }

    private record Known(List<InetAddress> addresses, long atNanos) {}

    /**
     * @param first how long a lookup may take if the name has no last good address
     * @param fallback the same if it has one
     * @param maxAge how long an address counts as good
     */
    record Limits(Duration first, Duration fallback, Duration maxAge) {}

    private final ShortCacheDns.Resolver dns;
    private final Executor threads;
    private final Limits limits;

    // Both maps are guarded by this object. The first one is in the order of use.
    private final Map<String, Known> lastGood = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<String, Lookup> inFlight = new HashMap<>();

    LastGoodDns(ShortCacheDns.Resolver dns, Executor threads, Limits limits) {
        this.dns = dns;
        this.threads = threads;
        this.limits = limits;
    }

    /**
     * Returns a resolver that asks the system.
     *
     * @param timeout how long a lookup may take if the name has no last good address
     * @param maxAge how long an address counts as good
     */
    public static LastGoodDns ofSystem(Duration timeout, Duration maxAge) {
        return new LastGoodDns(
                new ShortCacheDns(host -> List.of(InetAddress.getAllByName(host)), ShortCacheDns::sinceFirstLookup)
                        ::lookup,
                LastGoodDns::startThread,
                new Limits(timeout, FALLBACK_TIMEOUT, maxAge));
    }

    private static void startThread(Runnable lookup) {
        Thread thread = new Thread(lookup, "raft-dns");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the addresses of a host. After a timeout, the exception has a {@link TimeoutException} as its cause. */
    public List<InetAddress> lookup(String host) throws UnknownHostException {
        if (!needsDns(host)) {
            return dns.lookup(host);
        }
        Optional<List<InetAddress>> known = known(host);
        try {
            return begin(host).await(known.isPresent() ? limits.fallback : limits.first);
        } catch (OutOfMemoryError noThread) {
            return known.isPresent() ? known.get() : resolve(host);
        } catch (ExecutionException failure) {
            return known.orElseThrow(() ->
                    failure.getCause() instanceof UnknownHostException unknown ? unknown : unresolved(host, failure));
        } catch (TimeoutException late) {
            return known.orElseThrow(() -> unresolved(host, late));
        } catch (InterruptedException canceled) {
            Thread.currentThread().interrupt();
            return known.orElseThrow(() -> unresolved(host, canceled));
        }
    }

    /**
     * Returns the addresses of a host. If it has no last good address, this also starts the lookups of the alternatives that have
     * none, so that a caller who tries one after the other waits for a slow DNS only once.
     */
    public List<InetAddress> lookup(String host, List<String> alternatives) throws UnknownHostException {
        if (isUnknown(host)) {
            alternatives.stream()
                    .filter(other -> !other.equals(host) && isUnknown(other))
                    .forEach(this::refresh);
        }
        return lookup(host);
    }

    private boolean isUnknown(String host) {
        return needsDns(host) && known(host).isEmpty();
    }

    private synchronized Optional<List<InetAddress>> known(String host) {
        return Optional.ofNullable(lastGood.get(host))
                .filter(known -> System.nanoTime() - known.atNanos < limits.maxAge.toNanos())
                .map(Known::addresses);
    }

    private static UnknownHostException unresolved(String host, Exception cause) {
        UnknownHostException failure = new UnknownHostException(host + ": no response from DNS");
        failure.initCause(cause);
        return failure;
    }

    /** Starts a lookup in the background, unless one is in flight. */
    public void refresh(String host) {
        try {
            var _ = begin(host);
        } catch (OutOfMemoryError noThread) {
            // The caller repeats this regularly.
        }
    }

    private synchronized Lookup begin(String host) {
        Lookup lookup = inFlight.get(host);
        if (lookup == null) {
            CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
            threads.execute(() -> complete(host, result));
            lookup = new Lookup(result, System.nanoTime());
            inFlight.put(host, lookup);
        }
        return lookup;
    }

    private void complete(String host, CompletableFuture<List<InetAddress>> result) {
        try {
            List<InetAddress> found;
            try {
                found = resolve(host);
            } finally {
                synchronized (this) {
                    inFlight.remove(host);
                }
            }
            result.complete(found);
        } catch (Exception failure) {
            result.completeExceptionally(failure);
        }
    }

    private List<InetAddress> resolve(String host) throws UnknownHostException {
        List<InetAddress> found = dns.lookup(host);
        remember(host, found);
        return found;
    }

    /** Returns false for {@code localhost} and for IP addresses, whose lookup is not worth a thread. */
    public static boolean needsDns(String host) {
        return !host.equals("localhost") && !host.contains(":") && host.chars().anyMatch(Character::isLetter);
    }

    private synchronized void remember(String host, List<InetAddress> addresses) {
        lastGood.put(host, new Known(List.copyOf(addresses), System.nanoTime()));
        if (lastGood.size() > MAX_NAMES) {
            lastGood.remove(lastGood.keySet().iterator().next());
        }
    }
}
