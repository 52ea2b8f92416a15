package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.protocol.ApiRoute;
import io.raftlite.sim.jvm.SimJvm;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that a call costs one request if there is no fault. After the faults, one thread of a process makes calls one after the other. The
 * other requests of the process are background work, and each kind of those is limited by its own period.
 */
final class CallCostChecker {
    /** Time to find the leader and the members, and to open a session. */
    private static final long WARM_UP_NANOS = 4 * SECOND;

    /** Longer than any period of the client. */
    private static final long WINDOW_NANOS = 16 * SECOND;

    private static final long MEMBER_LIST_NANOS = 15 * SECOND;
    private static final int RENEWALS_PER_TTL = 3;

    /** How often a client may look for a better node for its watches, and move them there. */
    private static final long REVIEW_NANOS = 10 * SECOND;

    /** A move opens a stream, and adds the watch and the cache that a program keeps. */
    private static final int REQUESTS_PER_MOVE = 3;

    /** The pauses between the probes of one address are at least 1, 2, 4 and 8 s. */
    private static final int MAX_PROBES = 5;

    /** Before a client takes an address for one of another cluster, it may ask its own for the members and for the groups. */
    private static final int LISTS_PER_PROBE = 2;

    private static final Pattern TTL = Pattern.compile("\"ttl\":\"(\\d+)s\"");
    private static final Pattern LEASE = Pattern.compile("\"(\\p{XDigit}{16})\"");

    private enum Kind {
        RENEWALS(ApiRoute.RENEW_LEASES),
        MEMBER_LISTS(ApiRoute.CLUSTER, ApiRoute.GROUPS_OF_NODE, ApiRoute.LIVENESS),
        READINESS_PROBES(ApiRoute.READINESS),
        SUBSCRIPTIONS(ApiRoute.SUBSCRIPTIONS),
        BATCH_STREAMS(ApiRoute.BATCH_STREAM),
        REQUESTS_FOR_CALLS;

        @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
        private final List<ApiRoute> routes;

        Kind(ApiRoute... routes) {
            this.routes = List.of(routes);
        }

        private static Kind of(String request) {
            String path = request.replaceFirst(
                    "^(GET|POST) (" + ApiRoute.FORWARD.prefix() + "[^/]+)?(/groups/[^/]+(?=/))?", "");
            return Stream.of(values())
                    .filter(kind -> kind.routes.stream().anyMatch(route -> path.startsWith(route.path())))
                    .findFirst()
                    .orElse(REQUESTS_FOR_CALLS);
        }
    }

    /** What a process has done since the warm-up. */
    private static final class Window {
        private final Map<Kind, Long> requests = new EnumMap<>(Kind.class);
        private final Set<String> renewedLeases = new TreeSet<>();

        /** The attempts at each address that does not lead to the own cluster. */
        private final Map<String, Long> probes = new TreeMap<>();

        private long probesOfSecondCluster;
        private long calls;
        private boolean hasLostSession;
    }

    private final ClientHost host;
    private final ClientRun run;
    private final Map<String, Long> ttlNanos = new HashMap<>();
    private Window window = new Window();

    CallCostChecker(ClientHost host) {
        this.host = host;
        this.run = host.run;
    }

    void calls() {
        window.calls++;
    }

    /** Records that a write meets an expired session, which is a fault. */
    void losesSession() {
        window.hasLostSession = true;
    }

    /** Counts a request, or a write on a batch stream. */
    void sends(StoreHost node, String request) {
        Matcher ttl = TTL.matcher(request);
        if (ttl.find()) {
            leases(request).forEach(lease -> ttlNanos.put(lease, Long.parseLong(ttl.group(1)) * SECOND));
        }
        if (run.second().has(node) && SecondCluster.isProbe(request)) {
            window.probesOfSecondCluster++;
            probes(node);
            return;
        }
        Kind kind = Kind.of(request);
        window.requests.merge(kind, 1L, Long::sum);
        if (kind == Kind.RENEWALS) {
            leases(request).forEach(window.renewedLeases::add);
        }
    }

    private static Stream<String> leases(String request) {
        return LEASE.matcher(request).results().map(lease -> lease.group(1));
    }

    /** Counts an attempt at a node that is behind a firewall, or of another cluster. */
    void probes(StoreHost node) {
        window.probes.merge(node.id().value(), 1L, Long::sum);
    }

    /** Repeats some calls through the warm-up and the window, and judges their cost; blocks. */
    void measure(Runnable calls) {
        long begunNanos = run.now();
        List<StoreHost> leaders = leaders();
        repeat(calls, WARM_UP_NANOS);
        window = new Window();
        host.note(() -> "counts its requests");
        repeat(calls, WINDOW_NANOS);
        // A removed node keeps running, and a power loss leaves connections that lose the next request.
        if (!window.hasLostSession
                && !run.nemesis().hasBadNode()
                && run.progress().isCalm(host, begunNanos)
                && leaders.equals(leaders())) {
            run.count("calls counted with " + run.plan().access());
            window.requests.forEach((kind, count) -> require(kind.name(), count, limit(kind)));
            window.probes.forEach((node, count) -> require("probes of " + node, count, MAX_PROBES));
        }
    }

    private List<StoreHost> leaders() {
        return run.nodes().stream().filter(StoreHost::leads).toList();
    }

    private void repeat(Runnable calls, long nanos) {
        long endNanos = run.now() + nanos;
        while (run.now() < endNanos) {
            SimJvm.current().sleep(SECOND / 2);
            calls.run();
        }
    }

    private long limit(Kind kind) {
        int groups = run.stores().size();
        int nodes = run.nodes().size();
        return switch (kind) {
            case REQUESTS_FOR_CALLS -> window.calls + (mayBeRedirectedLate() ? groups : 0);
            case RENEWALS ->
                window.renewedLeases.stream()
                        .mapToLong(lease -> times(ttlNanos.get(lease) / RENEWALS_PER_TTL))
                        .sum();
            // Each address of the own cluster may get its first probe only now.
            case MEMBER_LISTS ->
                groups * times(MEMBER_LIST_NANOS) + nodes + LISTS_PER_PROBE * window.probesOfSecondCluster;
            case READINESS_PROBES -> groups * times(REVIEW_NANOS) * nodes;
            case SUBSCRIPTIONS -> groups * times(REVIEW_NANOS) * REQUESTS_PER_MOVE;
            case BATCH_STREAMS -> nodes;
        };
    }

    /**
     * The connections of the warm-up may all lead through a balancer to the leader. So the client learns that it needs another route only
     * when a later one leads to a follower: from one redirect. With {@code onlyEndpoints}, it knows its route from the start.
     */
    private boolean mayBeRedirectedLate() {
        ClientPlan.Access access = run.plan().access();
        return access.hasBalancer() && access != ClientPlan.Access.ONLY_BALANCER;
    }

    /** Returns how often something with a period may happen in the window, whose last calls may end a second late. */
    private static long times(long periodNanos) {
        return (WINDOW_NANOS + SECOND) / periodNanos + 1;
    }

    private void require(String what, long count, long limit) {
        run.require(
                ClientRule.COST,
                count <= limit,
                () -> "a client sends too much without a fault: " + host.id() + " sends " + count + " " + what
                        + ", instead of " + limit);
    }
}
