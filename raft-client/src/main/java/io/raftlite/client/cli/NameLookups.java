package io.raftlite.client.cli;

import io.raftlite.common.ShortCacheDns.Resolver;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Puts the names of all endpoints into the JVM's cache, at the same time. A connection's timeout does not cover its lookup, so each
 * runs on a thread of its own. Like {@link FastPath}, this class has no lambda.
 *
 * <p>A lookup that is too slow for the fast path is not lost: the full client asks the JVM for the same name, and so joins it.
 */
final class NameLookups {
    static final Resolver SYSTEM = new Resolver() {
        @Override
        public List<InetAddress> lookup(String host) throws UnknownHostException {
            return List.of(InetAddress.getAllByName(host));
        }
    };

    private static final class Lookup extends Thread {
        private final String host;
        private final Resolver dns;

        private Lookup(String host, Resolver dns) {
            this.host = host;
            this.dns = dns;
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                dns.lookup(host);
            } catch (UnknownHostException unknown) {
                // The connection reports it.
            }
        }
    }

    private final Map<String, Lookup> lookups = new HashMap<>();
    private final long deadlineNanos;

    /** Starts the lookups, which share one timeout. */
    NameLookups(List<URI> nodes, Resolver dns, long timeoutMillis) {
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        for (URI node : nodes) {
            if (!lookups.containsKey(node.getHost())) {
                Lookup lookup = new Lookup(node.getHost(), dns);
                lookups.put(node.getHost(), lookup);
                lookup.start();
            }
        }
    }

    /** Waits for the lookup of a node's name, and returns whether it has ended. */
    boolean endsInTime(URI node) throws InterruptedException {
        Lookup lookup = Objects.requireNonNull(lookups.get(node.getHost()));
        TimeUnit.NANOSECONDS.timedJoin(lookup, deadlineNanos - System.nanoTime());
        return !lookup.isAlive();
    }
}
