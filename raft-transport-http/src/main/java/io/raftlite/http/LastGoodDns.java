package io.raftlite.http;

import io.raftlite.common.ShortCacheDns;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import okhttp3.Dns;

/**
 * Resolves the names of other nodes, and returns a name's last good addresses while DNS fails or hangs. An election needs new
 * connections, so without this a DNS outage would prevent a failover. An outdated address is no risk for the log, because the
 * handshake identifies the node there. Java does not tell a removed name from an outage, so such a name keeps its address too.
 *
 * <p>Thread-safe. Each name has at most one lookup in the background.
 */
final class LastGoodDns implements Dns {
    /** Members come and go, so the name that was unused for the longest time is dropped beyond this number. */
    static final int MAX_NAMES = 1_024;

    /** @param deadlineNanos when callers stop waiting for {@code result}; later callers do not wait at all */
    private record Lookup(CompletableFuture<List<InetAddress>> result, long deadlineNanos) {}

    private final ShortCacheDns.Resolver dns;
    private final Executor threads;
    private final Duration timeout;

    // Both maps are guarded by this object. The first one is in the order of use.
    private final Map<String, List<InetAddress>> lastGood = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<String, Lookup> inFlight = new HashMap<>();

    /** @param timeout how long a lookup may take if the name has a last good address */
    LastGoodDns(ShortCacheDns.Resolver dns, Executor threads, Duration timeout) {
        this.dns = dns;
        this.threads = threads;
        this.timeout = timeout;
    }

    @Override
    public List<InetAddress> lookup(String host) throws UnknownHostException {
        List<InetAddress> known;
        synchronized (this) {
            known = lastGood.get(host);
        }
        if (known == null) {
            return resolve(host);
        }
        try {
            Lookup lookup = begin(host);
            return lookup.result.get(lookup.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException | OutOfMemoryError noDnsOrNoThread) {
            return known;
        } catch (InterruptedException canceled) {
            Thread.currentThread().interrupt();
            return known;
        }
    }

    /** Starts a lookup in the background, unless one is in flight. */
    void refresh(String host) {
        try {
            var unused = begin(host);
        } catch (OutOfMemoryError noThread) {
            // The caller repeats this regularly.
        }
    }

    private synchronized Lookup begin(String host) {
        Lookup lookup = inFlight.get(host);
        if (lookup == null) {
            CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
            threads.execute(() -> complete(host, result));
            lookup = new Lookup(result, System.nanoTime() + timeout.toNanos());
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
        } catch (UnknownHostException | RuntimeException failure) {
            result.completeExceptionally(failure);
        }
    }

    private List<InetAddress> resolve(String host) throws UnknownHostException {
        List<InetAddress> found = dns.lookup(host);
        if (needsDns(host)) {
            remember(host, found);
        }
        return found;
    }

    /** Returns false for {@code localhost} and for IP addresses, whose lookup is not worth a thread. */
    static boolean needsDns(String host) {
        return !host.equals("localhost") && !host.contains(":") && host.chars().anyMatch(Character::isLetter);
    }

    private synchronized void remember(String host, List<InetAddress> addresses) {
        lastGood.put(host, List.copyOf(addresses));
        if (lastGood.size() > MAX_NAMES) {
            lastGood.remove(lastGood.keySet().iterator().next());
        }
    }
}
