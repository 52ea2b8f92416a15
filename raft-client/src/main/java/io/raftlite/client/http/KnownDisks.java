package io.raftlite.client.http;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The disks by which a client recognises the cluster behind its given endpoints, for each group. Two clusters from one manifest have the
 * same name, members and cluster id; only their disks differ. Unlike a {@link KnownIncarnation}, this follows the endpoints at once
 * when another cluster replaces theirs. Thread-safe.
 *
 * <p>Groups are named by their {@linkplain io.raftlite.client.text.Endpoint#groupPath path}, and disks as in the header of a response.
 */
final class KnownDisks {
    /** Disks that have left the cluster are kept too, because an endpoint that was removed long ago still names only those. */
    private static final int MAX_DISKS = 32;

    private static final int MAX_GROUPS = 10_000;

    private final Map<String, String> groups = new ConcurrentHashMap<>();

    /** Returns the disks of a group; empty if no node has named them yet. */
    String of(String group) {
        return groups.getOrDefault(group, "");
    }

    boolean includesAny(String group, String disks) {
        return overlap(of(group), disks);
    }

    static boolean overlap(String some, String others) {
        return !some.isEmpty() && (some.equals(others) || !Collections.disjoint(split(some), split(others)));
    }

    /** Takes the disks from a response of the right cluster. If none of them is known, that cluster has replaced the earlier one. */
    void note(String group, String disks) {
        if (disks.isEmpty() || disks.equals(of(group))) {
            return;
        }
        if (groups.size() >= MAX_GROUPS && !groups.containsKey(group)) {
            groups.keySet().stream().findFirst().ifPresent(groups::remove);
        }
        groups.merge(group, disks, (known, named) -> overlap(known, named) ? together(named, known) : named);
    }

    private static String together(String latest, String earlier) {
        return Stream.concat(split(latest).stream(), split(earlier).stream())
                .distinct()
                .limit(MAX_DISKS)
                .collect(Collectors.joining(" "));
    }

    private static List<String> split(String disks) {
        return List.of(disks.split(" ", -1));
    }
}
