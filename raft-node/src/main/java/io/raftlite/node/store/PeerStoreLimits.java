package io.raftlite.node.store;

import io.raftlite.Configuration;
import io.raftlite.Status;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.members.PeerReport;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the memory limits of a store's other members. A limit belongs to a process, so any store of that process can
 * report it. If a member does not respond, its last report counts: it must be able to hold what the others commit
 * without it.
 */
final class PeerStoreLimits {
    private final PeerApiClient peers;
    /** The limits, by the address of the member. Immutable. */
    private volatile Map<String, Long> members = Map.of();
    /** Reports from before this time are ignored. */
    private final long sinceNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(1);

    PeerStoreLimits(PeerApiClient peers) {
        this.peers = peers;
    }

    /**
     * Updates the limits, and returns whether all members have responded. It may wait for them.
     *
     * @param heldBytes the size of the store at this node
     */
    synchronized boolean ask(Status status, long heldBytes) {
        boolean haveAllResponded = true;
        Map<String, Long> now = new HashMap<>();
        for (String member : PeerApiClient.others(status)) {
            long last = members.getOrDefault(member, Long.MAX_VALUE);
            Optional<PeerReport> latest = peers.ofProcess(member, sinceNanos);
            haveAllResponded &= latest.isPresent();
            now.put(
                    member,
                    latest.map(report -> limitBytes(report, member, heldBytes)).orElse(last));
        }
        members = Map.copyOf(now);
        return haveAllResponded;
    }

    private static long limitBytes(PeerReport report, String member, long heldBytes) {
        long limitBytes = report.storeLimitBytes().orElse(Long.MAX_VALUE);
        if (!report.member().equals(member) && limitBytes != Long.MAX_VALUE) {
            // The report is about another store of that process; what is free for that one is free for this one, too.
            limitBytes += heldBytes - report.status().store().orElseThrow().storeBytes();
        }
        return limitBytes;
    }

    /** Returns the limit of the smallest voter. The cluster does not need the other members, so they set no limit. */
    long limitBytes(Configuration configuration) {
        return configuration.members().stream()
                .filter(member -> configuration.isVoter(member.id()))
                .mapToLong(member -> members.getOrDefault(member.address(), Long.MAX_VALUE))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
