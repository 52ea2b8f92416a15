package io.raftlite.node.http;

import io.raftlite.common.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import okhttp3.HttpUrl;

/**
 * Knows which targets of forwarded requests respond, by probes. Thread-safe.
 *
 * <p>A response may take minutes, and a node does not notice that the client has left meanwhile. So the requests for a target that
 * has lost its power would use up the limit of {@link RequestForwarder} for that long, and none would be left for the other nodes.
 * Therefore a target is probed before it gets a request, and while it owes a response.
 */
final class TargetMonitor {
    /** A request in flight. */
    interface Request {
        /** Returns whether it waits for the beginning of the response. */
        boolean isWaiting();

        void cancel();
    }

    /** The result of a probe. */
    enum Health {
        UP,
        /** It responds, but has closed the connection, as a node does after SIGTERM. */
        STOPPING,
        DOWN
    }

    private record Passed(long nanos, Health health) {}

    /** How many probes in a row a port must miss before its requests are canceled. */
    static final int MAX_MISSES = 5;

    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_REMEMBERED = 4_096;

    private final Function<HttpUrl, Health> probe;
    private final Duration period;
    private final Executor threads;

    /** The latest probe of each base that has passed it. A base is the port of a node, or one of its groups. */
    private final Map<HttpUrl, Passed> passed = new ConcurrentHashMap<>();

    private final Map<HttpUrl, CompletableFuture<Boolean>> probes = new ConcurrentHashMap<>();

    /** The base of each request in flight. */
    private final Map<Request, HttpUrl> inFlight = new ConcurrentHashMap<>();

    private final AtomicBoolean isChecking = new AtomicBoolean();

    /** How many probes in a row each port has missed. Only the one running check uses it. */
    private final Map<HttpUrl, Integer> misses = new HashMap<>();

    /**
     * @param probe blocks
     * @param period the pause between the probes of a port that owes a response
     */
    TargetMonitor(Function<HttpUrl, Health> probe, Duration period, Executor threads) {
        this.probe = probe;
        this.period = period;
        this.threads = threads;
    }

    /**
     * Returns a target that has passed a probe within the last second; the one that did so last comes first. A body can be sent only
     * once, and the outcome of a write at a paused node would be unknown. One that is stopping is the last choice. Blocks.
     */
    <T> Optional<T> find(List<T> targets, Function<T, HttpUrl> base) {
        Optional<T> lastChoice = Optional.empty();
        long begunNanos = System.nanoTime();
        List<Map.Entry<T, Long>> byAge = targets.stream()
                .map(target -> Map.entry(target, ageNanos(base.apply(target), begunNanos)))
                .sorted(Map.Entry.comparingByValue())
                .toList();
        for (Map.Entry<T, Long> next : byAge) {
            if (next.getValue() < FRESH_NANOS
                    || (System.nanoTime() - begunNanos < SEARCH_NANOS && passes(base.apply(next.getKey())))) {
                if (!isStopping(base.apply(next.getKey()))) {
                    return Optional.of(next.getKey());
                }
                lastChoice = Optional.of(next.getKey());
            }
        }
        return lastChoice;
    }

    private long ageNanos(HttpUrl base, long nowNanos) {
        Passed latest = passed.get(base);
        return latest == null ? Long.MAX_VALUE : nowNanos - latest.nanos;
    }

    private boolean isStopping(HttpUrl base) {
        Passed latest = passed.get(base);
        return latest != null && latest.health == Health.STOPPING;
    }

    /** Probes a base. Requests that arrive together share one probe, which may need a connection and a TLS handshake. */
    private boolean passes(HttpUrl base) {
        CompletableFuture<Boolean> own = new CompletableFuture<>();
        CompletableFuture<Boolean> running = probes.putIfAbsent(base, own);
        if (running != null) {
            return running.join();
        }
        boolean hasPassed = false;
        try {
            hasPassed = probeAndRecord(base);
            return hasPassed;
        } finally {
            probes.remove(base);
            own.complete(hasPassed);
        }
    }

    private boolean probeAndRecord(HttpUrl base) {
        Health health = probe.apply(base);
        if (health == Health.DOWN) {
            passed.remove(base);
            return false;
        }
        if (passed.size() >= MAX_REMEMBERED) {
            passed.clear();
        }
        passed.put(base, new Passed(System.nanoTime(), health));
        return true;
    }

    /**
     * Sends a request, and cancels it if its target stops responding. Blocks.
     *
     * @param send returns whether the target has served it
     */
    void send(HttpUrl base, Request request, BooleanSupplier send) {
        inFlight.put(request, base);
        try {
            checkLater();
            if (!send.getAsBoolean()) {
                passed.remove(base);
            }
        } finally {
            inFlight.remove(request);
        }
    }

    private void checkLater() {
        if (!inFlight.isEmpty() && isChecking.compareAndSet(false, true)) {
            Timer.OF_NODES.after(period, threads, this::check);
        }
    }

    private void check() {
        try {
            Set<HttpUrl> ports = new LinkedHashSet<>();
            inFlight.forEach((request, base) -> {
                if (request.isWaiting()) {
                    ports.add(port(base));
                }
            });
            misses.keySet().retainAll(ports);
            for (HttpUrl port : ports) {
                misses.put(port, passes(port) ? 0 : misses.getOrDefault(port, 0) + 1);
            }
            inFlight.forEach((request, base) -> {
                if (request.isWaiting() && misses.getOrDefault(port(base), 0) >= MAX_MISSES) {
                    request.cancel();
                }
            });
        } finally {
            isChecking.set(false);
            checkLater();
        }
    }

    /** Returns the port of a node, without the path of a group. */
    static HttpUrl port(HttpUrl url) {
        return url.newBuilder().encodedPath("/").query(null).build();
    }
}
