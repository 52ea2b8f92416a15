package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.bootstrap.BootstrapRule;
import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.LocalState;
import io.raftlite.bootstrap.Reason;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.ListingFile;
import io.raftlite.node.http.Addresses;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DirectoryRecovery;
import io.raftlite.node.threads.Lazy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the stored plan of a recovery to a directory, before its group starts. Thread-safe. */
public final class PlanApplier {
    private static final Logger logger = LoggerFactory.getLogger(PlanApplier.class);

    private static final String ADVICE =
            "to keep the data there, repeat raft-client recover with only the nodes in --lost"
                    + " that are still lost, if any; to give it up, stop those nodes;"
                    + " start one that is down, or name it in --lost; then restart this one";

    /** How long the start of a group waits for a lost node to open its copy. */
    private static final Duration MAX_START = Duration.ofMinutes(1);

    private static final Duration PAUSE = Duration.ofMillis(500);

    /** The timeout of the question whether the cluster was recovered. Each first start asks it, so it is short. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);

    private final NodeConfig config;
    private final UnaryOperator<String> groupIds;
    private final Supplier<StagedPlan> plan;
    private final PeerApiClient peers;
    private final Executor background;
    /** The clusters that the nodes in the settings have recovered. They are asked once, for all groups. */
    private final Supplier<Map<String, String>> recoveredByPeers = new Lazy<>(() -> askPeers(FIRST_TIMEOUT));

    /** The same for a disk that is marked as wiped. It may have been restarted to join, so a slow response must not be missed again. */
    private final Supplier<Map<String, String>> recoveredBySlowPeers = new Lazy<>(() -> askPeers(Survey.TIMEOUT));

    private final LostNodeProbe lostNodes;

    /** Until when lost nodes may be starting. The groups share that time. */
    private final Supplier<Long> startingUntilNanos = new Lazy<>(() -> System.nanoTime() + MAX_START.toNanos());

    private final Map<String, Decision> held = new ConcurrentHashMap<>();

    /** The members of the catalog, which starts before all other groups. */
    private volatile Configuration nodes = Configuration.EMPTY;

    /** @param groupIds returns the id of a group in the catalog by its name; empty if the catalog has not made it */
    PlanApplier(
            NodeConfig config,
            Supplier<StagedPlan> plan,
            UnaryOperator<String> groupIds,
            PeerApiClient peers,
            Executor background) {
        this.groupIds = groupIds;
        this.config = config;
        this.plan = plan;
        this.peers = peers;
        this.background = background;
        this.lostNodes = new LostNodeProbe(asked -> Survey.ask(asked, Survey.TIMEOUT, peers, background));
    }

    /**
     * Applies the plan to a directory whose log has not started. An empty one joins a recovered cluster, instead of founding the old
     * one again with the other lost nodes.
     *
     * @return the new identity, if there is one; the directory is closed then
     */
    public Optional<Birth> apply(NodeConfig group, DataDirectory data) throws IOException {
        held.remove(group.group().name());
        if (group.group().name().equals(Catalog.NAME)) {
            nodes = DirectoryRecovery.latest(data.log().recovered());
        }
        StagedPlan staged = plan.get();
        Birth birth = data.birth();
        Optional<GroupOrder> order = staged.order(group.group().name());
        Optional<Configuration> forced = order.flatMap(own -> own.forcedOn(birth, data.incarnation()));
        if (forced.isPresent()) {
            String name = group.group().name();
            Copy own = Copy.ofDirectory(
                    name,
                    groupIds.apply(name),
                    birth,
                    data.incarnation(),
                    data.log().recovered(),
                    DirectoryRecovery.isPending(data));
            long listedIndex =
                    ListingFile.read(group.data()).map(ListingFile::index).orElse(0L);
            LostNodeProbe.Target target = new LostNodeProbe.Target(order.get(), own, listedIndex, staged.lost());
            // Lost nodes that have deleted or moved this group have no copy of it, but one of the catalog.
            Decision decision = group.group().isRunTime() ? held.get(Catalog.NAME) : null;
            if (decision == null) {
                decision = awaitLostNodes(group, target, leftOut(own.configuration(), forced.get()));
            }
            if (decision.action() == Reason.Action.WAIT) {
                held.put(group.group().name(), decision);
                logger.warn(
                        "{} [MEMBER] holds the recovery back, because {}; {} reason={}",
                        group.name(),
                        decision.describe(),
                        ADVICE,
                        decision.reason().code());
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
            Map<String, String> recovered = (data.isWiped() ? recoveredBySlowPeers : recoveredByPeers).get();
            joined = Optional.ofNullable(recovered.get(birth.clusterName()));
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

    /** Returns why the plan was not applied when a group started; empty if it was, or there was none. */
    public Optional<Decision> held(String group) {
        return Optional.ofNullable(held.get(group));
    }

    /** Called when another plan is stored, about which nothing is decided yet. */
    void planReplaced() {
        held.clear();
    }

    /** Asks the nodes that a plan leaves out, and again while one is starting: nodes that restart together open their groups in any order. */
    private Decision awaitLostNodes(NodeConfig group, LostNodeProbe.Target target, List<SurvivorReport.Node> others)
            throws InterruptedIOException {
        for (boolean isFirst = true; ; isFirst = false) {
            SortedMap<NodeId, Evidence> evidence = lostNodes.gather(target, others);
            Decision decision = BootstrapRule.decide(LocalState.planned(List.copyOf(evidence.keySet())), evidence);
            if (decision.reason() != Reason.LOST_NODE_STARTING || System.nanoTime() - startingUntilNanos.get() >= 0) {
                return decision;
            }
            if (isFirst) {
                logger.info("{} [MEMBER] waits with the recovery, because {}", group.name(), decision.describe());
            }
            pause();
            lostNodes.forget(decision.nodes());
        }
    }

    private static void pause() throws InterruptedIOException {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the start was interrupted while it waited for the lost nodes");
        }
    }

    /** Returns the members of a copy and of the catalog, and the nodes in the settings, that a forced configuration lacks. */
    private List<SurvivorReport.Node> leftOut(Configuration own, Configuration forced) {
        List<String> continuing = forced.voters().stream().map(Copy::nodeOf).toList();
        Stream<SurvivorReport.Node> members = Stream.concat(own.members().stream(), nodes.members().stream())
                .map(member -> {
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

    private Map<String, String> askPeers(Duration timeout) {
        return Survey.recoveredClusters(SurvivorReporter.configured(config).toList(), timeout, peers, background);
    }
}
