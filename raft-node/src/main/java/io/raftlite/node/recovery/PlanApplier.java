package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.http.Addresses;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DirectoryRecovery;
import io.raftlite.node.threads.Lazy;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the stored plan of a recovery to a directory, before its group starts. Thread-safe. */
public final class PlanApplier {
    private static final Logger logger = LoggerFactory.getLogger(PlanApplier.class);

    private final NodeConfig config;
    private final Supplier<StagedPlan> plan;
    private final PeerApiClient peers;
    private final Executor background;
    /** The clusters that the nodes in the settings have recovered. They are asked once, for all groups. */
    private final Supplier<Map<String, String>> recoveredByPeers = new Lazy<>(this::askPeers);

    private final LostNodeProbe lostNodes;

    PlanApplier(NodeConfig config, Supplier<StagedPlan> plan, PeerApiClient peers, Executor background) {
        this.config = config;
        this.plan = plan;
        this.peers = peers;
        this.background = background;
        this.lostNodes = new LostNodeProbe(peers, background);
    }

    /**
     * Applies the plan to a directory whose log has not started. An empty one joins a recovered cluster, instead of founding the old
     * one again with the other lost nodes.
     *
     * @return the new identity, if there is one; the directory is closed then
     */
    public Optional<Birth> apply(NodeConfig group, DataDirectory data) throws IOException {
        StagedPlan staged = plan.get();
        Birth birth = data.birth();
        Optional<GroupOrder> order = staged.order(group.group().name());
        Optional<Configuration> forced = order.flatMap(own -> own.forcedOn(birth, data.incarnation()));
        if (forced.isPresent()) {
            Configuration own = DirectoryRecovery.latest(data.log().recovered());
            Set<String> returned = lostNodes.returned(order.get(), own, leftOut(own, forced.get()), staged.lost());
            if (!returned.isEmpty()) {
                logger.warn(
                        "{} [MEMBER] holds the recovery back, because {} responds with the old data; to keep that, repeat"
                                + " raft-client recover with only the nodes in --lost that are still lost, if any; to"
                                + " give it up, stop those nodes; then restart this one",
                        group.name(),
                        returned);
                return Optional.empty();
            }
            logger.info(
                    "{} [MEMBER] applies the recovery cluster={} {}",
                    group.name(),
                    order.get().cluster(),
                    forced.get());
            return Optional.of(DirectoryRecovery.force(data, order.get().cluster(), forced.get()));
        }
        RecoveredState log = data.log().recovered();
        // The catalog decides about the members of its groups.
        if (group.group().isRunTime() || (log.lastIndex() > 0 && !hasOnlyFirstSnapshot(log))) {
            return Optional.empty();
        }
        Optional<String> joined =
                order.filter(own -> own.makesJoin(birth, staged.lost())).map(GroupOrder::cluster);
        if (joined.isEmpty() && birth.initial().members().size() > 1 && !DirectoryRecovery.isPending(data)) {
            joined = Optional.ofNullable(recoveredByPeers.get().get(birth.clusterName()));
        }
        if (joined.isEmpty() || (log.lastIndex() > 0 && joined.get().equals(birth.cluster()))) {
            return Optional.empty();
        }
        if (log.lastIndex() > 0) {
            data.close();
            throw new IOException("the other nodes have recovered the cluster, and " + group.data()
                    + " has only the state with which the old one began; give --data an empty directory, and this node"
                    + " joins them");
        }
        logger.info("{} [MEMBER] has no data, and joins the recovered cluster {}", group.name(), joined.get());
        return Optional.of(DirectoryRecovery.join(data, joined.get()));
    }

    /** Returns the members of a copy, and the nodes in the settings, that a forced configuration lacks. */
    private List<SurvivorReport.Node> leftOut(Configuration own, Configuration forced) {
        List<String> continuing = forced.voters().stream().map(Copy::nodeOf).toList();
        Stream<SurvivorReport.Node> members = own.members().stream().map(member -> {
            String id = Copy.nodeOf(member.id());
            return new SurvivorReport.Node(id, id, Addresses.port(member.address()));
        });
        return Stream.concat(members, SurvivorReporter.configured(config))
                .filter(node -> !continuing.contains(node.id()))
                .distinct()
                .toList();
    }

    /** Returns whether a log has nothing but what {@code --restore} or {@code --first-index} writes at a founder's first start. */
    private static boolean hasOnlyFirstSnapshot(RecoveredState log) {
        SnapshotMeta base = log.base();
        return log.tail().isEmpty()
                && base.index() == base.last().term()
                && base.configurationIndex() == 0
                && base.configuration().recoveries() == 0;
    }

    /** Returns whether the other founders have recovered a cluster; blocks for a second. */
    public boolean isRecoveredByPeers(Birth founder) {
        return founder.initial().members().size() > 1 && recoveredByPeers.get().containsKey(founder.clusterName());
    }

    private Map<String, String> askPeers() {
        return Survey.recoveredClusters(SurvivorReporter.configured(config).toList(), peers, background);
    }
}
