package io.raftlite.node.cluster;

import io.raftlite.Status;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.catalog.CatalogView;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.members.PeerReport;
import io.raftlite.protocol.ConditionCode;
import io.raftlite.protocol.StatusResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other nodes which groups exist, for a node whose own copy of the catalog cannot say that: it has just started, or it was
 * removed or rolled back, and gets no more entries. Such a node may have a majority of a group that was deleted, or has moved.
 */
final class CatalogProbe {
    /**
     * The groups in another node's copy of the catalog.
     *
     * @param isRemoved whether this node is no member any more, so that no leftover tells it of a delete
     */
    record Listing(CatalogView view, boolean isRemoved) {
        boolean has(String group, String id) {
            return view.groups()
                    .apply(group)
                    .filter(listed -> listed.id().equals(id))
                    .isPresent();
        }

        boolean hasOther(String group, String id) {
            return view.isComplete() && view.groups().apply(group).isPresent() && !has(group, id);
        }
    }

    private static final Logger logger = LoggerFactory.getLogger(RaftGroups.class);
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(2);

    private final PeerApiClient peers;
    private final Executor background;

    CatalogProbe(PeerApiClient peers, Executor background) {
        this.peers = peers;
        this.background = background;
    }

    /**
     * Asks all other members at once, and then their leader; blocks for a few seconds at most. Empty if none responds.
     *
     * @param own the status of the catalog's group at this node
     * @param cluster that group's cluster id
     * @param contacts further members to ask
     */
    Optional<Listing> ask(Status own, String cluster, List<String> contacts) {
        List<String> known = Stream.concat(PeerApiClient.others(own).stream(), contacts.stream())
                .distinct()
                .toList();
        List<PeerReport> reports = ask(known);
        // The leader may have joined after this node was removed.
        List<String> leaders = reports.stream()
                .flatMap(report -> report.leaderAddress().stream())
                .filter(leader -> !known.contains(leader))
                .distinct()
                .toList();
        List<PeerReport> members = Stream.concat(reports.stream(), ask(leaders).stream())
                .filter(report -> report.status().clusterId().equals(cluster))
                .toList();
        return choose(members, own).flatMap(report -> list(report, own, isCurrent(report, own)));
    }

    /** Returns the member to ask. One that lacks entries of this copy can still judge the groups whose listing it has seen. */
    static Optional<PeerReport> choose(List<PeerReport> members, Status own) {
        return members.stream()
                .filter(report -> report.status().conditions().stream()
                        .noneMatch(condition -> condition.is(ConditionCode.OUTDATED)))
                .filter(report -> hasReachedMembers(report, own))
                .max(Comparator.comparing((PeerReport report) -> isCurrent(report, own))
                        .thenComparingLong(CatalogProbe::applied)
                        .thenComparing(report -> showsRemoval(report, own)));
    }

    /** A member with an earlier configuration may be an old copy that has continued by itself, so that its indexes mean nothing here. */
    private static boolean hasReachedMembers(PeerReport report, Status own) {
        return Math.min(report.status().configurationIndex(), applied(report)) >= own.configurationIndex();
    }

    private static boolean isCurrent(PeerReport report, Status own) {
        return isSameLog(report, own) && (showsRemoval(report, own) || applied(report) >= own.lastIndex());
    }

    private List<PeerReport> ask(List<String> members) {
        List<CompletableFuture<Optional<PeerReport>>> reports = members.stream()
                .map(member -> CompletableFuture.supplyAsync(() -> peers.tryStatus(member), background))
                .toList();
        return reports.stream().flatMap(report -> report.join().stream()).toList();
    }

    /**
     * Nobody founds a recovered cluster again, and its members may derive different log ids. But a member that joins it has no
     * configuration at first, and then those from before the recovery.
     */
    private static boolean isSameLog(PeerReport report, Status own) {
        long recoveries = own.configuration().recoveries();
        return recoveries > 0
                ? report.status().recoveries() == recoveries
                : report.status().logId() == own.configuration().logId();
    }

    private static long applied(PeerReport report) {
        return report.status().appliedIndex();
    }

    /**
     * Returns whether a member has applied a configuration without this node, which is no older than the one here. If that lacks
     * this node too, it may be from before the node was added, so only the leader is believed.
     */
    private static boolean showsRemoval(PeerReport report, Status own) {
        long index = report.status().configurationIndex();
        return index >= own.configurationIndex()
                && index <= applied(report)
                && report.lacksMember(own.self())
                && (own.configuration().contains(own.self())
                        || report.status().role().equals("leader"));
    }

    private Optional<Listing> list(PeerReport member, Status own, boolean isCurrent) {
        try {
            StatusResponse status = member.status();
            CatalogView view = CatalogView.of(
                    peers.catalog(member.member(), LIST_TIMEOUT),
                    CatalogView.log(status.clusterId(), status.recoveries(), status.logId()),
                    isCurrent && status.recoveries() == 0,
                    own.self().value());
            // A member that has restarted since its status may list the groups of an earlier index.
            boolean isSameStart = peers.status(member.member())
                    .status()
                    .startId()
                    .equals(member.status().startId());
            return isSameStart
                    ? Optional.of(new Listing(view, isCurrent && showsRemoval(member, own)))
                    : Optional.empty();
        } catch (Exception failure) {
            logger.debug("[GROUP] {} does not list the groups", member.member(), failure);
            return Optional.empty();
        }
    }
}
