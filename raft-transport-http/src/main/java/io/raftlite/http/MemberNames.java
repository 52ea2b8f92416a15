package io.raftlite.http;

import io.raftlite.common.LastGoodDns;
import io.raftlite.http.link.Network;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Resolves the host names of all members regularly, so that {@link LastGoodDns} has a recent address of each. Followers do not
 * connect to each other before their leader is lost, and DNS may be down by then.
 *
 * <p>Thread-safe. All groups of a port share it, and it has no timer while no member has such a name.
 */
final class MemberNames {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final Network network;
    private final Map<Object, Set<String>> namesByGroup = new HashMap<>();
    private final Set<String> resolved = new TreeSet<>();
    private boolean isScheduled;

    MemberNames(Network network) {
        this.network = network;
    }

    /** Replaces the addresses of one group's members, and starts to resolve the new names among them. */
    synchronized void set(Object group, Collection<URI> addresses) {
        Set<String> names = new TreeSet<>();
        for (URI address : addresses) {
            if (address.getHost() != null && LastGoodDns.needsDns(address.getHost())) {
                names.add(address.getHost());
            }
        }
        if (names.isEmpty()) {
            namesByGroup.remove(group);
        } else {
            namesByGroup.put(group, names);
            resolve(names);
        }
    }

    private void resolve(Set<String> names) {
        for (String name : names) {
            if (resolved.add(name)) {
                network.resolve(name);
            }
        }
        if (!isScheduled) {
            isScheduled = true;
            network.after(INTERVAL.toNanos(), this::refresh);
        }
    }

    private synchronized void refresh() {
        isScheduled = false;
        resolved.clear();
        namesByGroup.values().forEach(this::resolve);
    }
}
