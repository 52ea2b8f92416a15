package io.raftlite.node;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.Status;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupFile;
import io.raftlite.node.http.Addresses;
import io.raftlite.node.http.Problem;
import io.raftlite.node.http.ProblemException;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.recovery.Copy;
import io.raftlite.node.recovery.GroupDecision;
import io.raftlite.node.recovery.GroupOrder;
import io.raftlite.node.recovery.LostNodeProbe;
import io.raftlite.node.recovery.RecoveryCoordinator;
import io.raftlite.node.recovery.RecoveryPlanner;
import io.raftlite.node.recovery.StagedPlan;
import io.raftlite.node.recovery.Survey;
import io.raftlite.node.recovery.SurvivorReport;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DirectoryRecovery;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.OfflineGroups;
import io.raftlite.node.threads.Lazy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of one node in a recovery from a lost majority: it reports its copies, stores the plan, applies it when a group starts,
 * and then has its leaders replace the lost members. Thread-safe.
 *
 * <p>From the moment that it stores a plan, the node is cut off from the clusters that the plan retires. So a lost node that comes
 * back before the restart can neither add to a surviving log nor change its members. But lost nodes may have a majority by themselves,
 * so the plan is held back while one of them is there with its data.
 */
final class NodeRecovery implements RecoveryCoordinator.Survivor {

    private static final Logger logger = LoggerFactory.getLogger(NodeRecovery.class);
    private static final long REPORT_NANOS = Duration.ofSeconds(3).toNanos();

    /** How long the leaders try to change members. After that, {@code doctor} advises. */
    private static final long CHANGE_NANOS = Duration.ofHours(1).toNanos();

    private final NodeConfig config;
    private final boolean isPlain;
    private final PeerApiClient peers;
    private final Executor background;
    private final RecoveryCoordinator coordinator;
    private final LostNodeProbe lostNodes;
    private final Map<String, RecoverableGroup> groups = new ConcurrentSkipListMap<>();

    /** The groups whose transport a plan has closed. A later plan may keep their cluster, but only a start connects them again. */
    private final Set<String> isolated = ConcurrentHashMap.newKeySet();

    /** The clusters that the nodes in the settings have recovered. They are asked once, for all groups. */
    private final Supplier<Map<String, String>> recoveredByPeers = new Lazy<>(this::askPeers);

    private volatile StagedPlan plan;
    private volatile long stagedNanos = System.nanoTime();

    /** Why groups still wait for a confirmation, as last logged. Confined to the periodic check. */
    private String lastWarning = "";

    NodeRecovery(NodeConfig config, boolean isPlain, StagedPlan plan, PeerApiClient peers, Executor background) {
        this.config = config;
        this.isPlain = isPlain;
        this.plan = plan;
        this.peers = peers;
        this.background = background;
        this.coordinator = new RecoveryCoordinator(this, peers, background);
        this.lostNodes = new LostNodeProbe(peers, background);
    }

    static StagedPlan readPlan(NodeConfig config) throws NodeException {
        try {
            return config.inMemory() ? StagedPlan.NONE : StagedPlan.read(config.data());
        } catch (IOException unreadable) {
            throw NodeException.of(unreadable);
        }
    }

    RecoveryCoordinator coordinator() {
        return coordinator;
    }

    /**
     * Applies the plan to a directory whose log has not started. An empty one joins a recovered cluster, instead of founding the old
     * one again with the other lost nodes.
     *
     * @param mayJoin false for a group of the catalog, which decides about its members
     * @return the new identity, if there is one; the directory is closed then
     */
    Optional<Birth> apply(NodeConfig group, DataDirectory data, boolean mayJoin) throws IOException {
        StagedPlan staged = plan;
        Birth birth = data.birth();
        Optional<GroupOrder> order = staged.order(Addresses.groupAt(group.advertise()));
        Optional<Configuration> forced = order.flatMap(own -> own.forcedOn(birth, data.incarnation()));
        if (forced.isPresent()) {
            Configuration own = NodeBootstrap.latest(data.log().recovered());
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
        if (!mayJoin || (log.lastIndex() > 0 && !hasOnlyFirstSnapshot(log))) {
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
        return Stream.concat(members, configured())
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
    boolean isRecoveredByPeers(Birth founder) {
        return founder.initial().members().size() > 1 && recoveredByPeers.get().containsKey(founder.clusterName());
    }

    private Map<String, String> askPeers() {
        return Survey.recoveredClusters(configured().toList(), peers, background);
    }

    private Stream<SurvivorReport.Node> configured() {
        return config.members().entrySet().stream()
                .filter(member -> !member.getKey().equals(config.self()))
                .map(member -> new SurvivorReport.Node(
                        member.getKey().value(),
                        member.getKey().value(),
                        member.getValue().toString()));
    }

    /** Returns whether a group must start without elections: it is retired, or was recovered without the other survivors. */
    boolean holdsElections(URI group, DataDirectory data) {
        StagedPlan staged = plan;
        boolean isUnconfirmed = !staged.unseen().isEmpty() && DirectoryRecovery.isPending(data);
        String cluster = data.birth().cluster();
        return staged.order(Addresses.groupAt(group))
                .filter(order -> order.retired().contains(cluster)
                        || (isUnconfirmed && order.cluster().equals(cluster)))
                .isPresent();
    }

    /** Returns the addresses of the members that continue a group. The settings of a lost founder may name none of them. */
    List<URI> survivors(NodeConfig group) {
        return plan.order(Addresses.groupAt(group.advertise())).flatMap(GroupOrder::forced).stream()
                .flatMap(forced -> forced.members().stream())
                .map(member -> URI.create(member.address()))
                .toList();
    }

    /** Returns whether a running copy needs a restart to follow the plan. */
    boolean awaitsRestart(NodeConfig config) {
        StagedPlan staged = plan;
        RecoverableGroup group = groups.get(Addresses.groupAt(config.advertise()));
        if (group == null) {
            return false;
        }
        boolean isIsolated = isolated.contains(group.name());
        long incarnation = group.directory().map(DataDirectory::incarnation).orElse(0L);
        return staged.order(group.name())
                .map(order -> order.needsRestart(
                        group.birth(),
                        incarnation,
                        group.status().lastIndex() == 0 && groupId(group.name()).isEmpty(),
                        isIsolated,
                        staged.lost()))
                .orElse(isIsolated);
    }

    /** Returns the ids of the nodes that the stored plan gives up. */
    List<String> lost() {
        return List.copyOf(plan.lost());
    }

    synchronized void add(RecoverableGroup group) {
        groups.put(group.name(), group);
        isolated.remove(group.name());
        plan.order(group.name()).ifPresent(order -> isolateIfRetired(group, order));
    }

    void remove(RecoverableGroup group) {
        if (groups.remove(group.name(), group)) {
            isolated.remove(group.name());
        }
    }

    private void isolateIfRetired(RecoverableGroup group, GroupOrder order) {
        if (order.retired().contains(group.birth().cluster())) {
            group.engine().holdElections(true);
            group.engine().transport().close();
            isolated.add(group.name());
        }
    }

    @Override
    public SurvivorReport report() {
        long deadlineNanos = System.nanoTime() + REPORT_NANOS;
        List<RecoverableGroup> running = List.copyOf(groups.values());
        Map<String, CompletableFuture<Copy>> asked = new TreeMap<>();
        running.forEach(group -> asked.put(group.name(), group.copy(groupId(group.name()))));
        List<Copy> copies = new ArrayList<>();
        List<SurvivorReport.Unavailable> unavailable = new ArrayList<>();
        asked.forEach((name, copy) -> await(copy, deadlineNanos)
                .ifPresentOrElse(
                        copies::add, () -> unavailable.add(unavailable(name, "the copy is busy or stopping"))));
        onDisk().stream()
                .filter(name -> !asked.containsKey(name))
                .forEach(name -> unavailable.add(
                        unavailable(name, "the copy in " + directory(name) + " has halted or was not started")));

        StagedPlan staged = plan;
        String id = running.stream()
                .findFirst()
                .map(group -> Copy.nodeOf(group.birth().self()))
                .orElse(config.self().value());
        List<SurvivorReport.Node> known = Stream.of(
                        running.stream().flatMap(RecoverableGroup::nodes),
                        configured(),
                        staged.lost().stream().map(lost -> new SurvivorReport.Node(lost, lost, "")))
                .flatMap(nodes -> nodes)
                .distinct()
                .toList();
        SurvivorReport.Node self =
                new SurvivorReport.Node(id, config.name(), config.advertise().toString());
        return new SurvivorReport(
                self,
                !config.inMemory(),
                copies,
                unavailable,
                catalog(deadlineNanos),
                known,
                staged.orders(),
                new TreeSet<>(isolated));
    }

    /** A catalog that still replays its log would list groups that are deleted. */
    private Optional<Catalog.State> catalog(long deadlineNanos) {
        RecoverableGroup group = groups.get(Catalog.NAME);
        if (group == null) {
            return Optional.empty();
        }
        long committed = group.status().commitIndex();
        Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
        if (group.engine()
                        .await(status -> status.appliedIndex() >= committed, left)
                        .join()
                        .appliedIndex()
                < committed) {
            throw new ProblemException(
                    Problem.CONFLICT, config.name() + " is still reading the catalog; wait a moment");
        }
        return group.catalog().map(Catalog::state);
    }

    private static <T> Optional<T> await(CompletableFuture<T> result, long deadlineNanos) {
        try {
            return Optional.ofNullable(
                    result.get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException failure) {
            logger.debug("[MEMBER] a step of a recovery has failed", failure);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    private SurvivorReport.Unavailable unavailable(String group, String reason) {
        return new SurvivorReport.Unavailable(group, groupId(group), reason);
    }

    private Path directory(String group) {
        return isPlain ? config.data() : GroupsDirectory.of(config.data(), group);
    }

    private String groupId(String group) {
        try {
            return config.inMemory()
                    ? ""
                    : GroupFile.read(directory(group)).map(GroupFile::id).orElse("");
        } catch (IOException damaged) {
            return "";
        }
    }

    private List<String> onDisk() {
        try {
            if (config.inMemory() || isPlain) {
                return config.inMemory() ? List.of() : List.of("");
            }
            // A start that has failed may leave a directory without data, which must not block the plan of its group.
            return GroupsDirectory.names(config.data()).stream()
                    .filter(name -> !OfflineGroups.isUnused(GroupsDirectory.of(config.data(), name)))
                    .toList();
        } catch (IOException failure) {
            throw new ProblemException(Problem.CONFLICT, "cannot list the groups in " + config.data() + ": " + failure);
        }
    }

    @Override
    public synchronized void stage(StagedPlan next) throws IOException {
        if (config.inMemory()) {
            throw new ProblemException(Problem.CONFLICT, config.name() + " runs in memory, and cannot store a plan");
        }
        for (GroupOrder order : next.orders()) {
            RecoverableGroup group = groups.get(order.group());
            if (group != null && isOvertaken(group, order)) {
                throw new ProblemException(
                        Problem.CONFLICT, config.name() + " has applied another plan since its report");
            }
        }
        // A copy that was never confirmed must not start elections because a plan has left its group undecided.
        List<GroupOrder> orders = new ArrayList<>(next.orders());
        boolean hasUndecided = false;
        for (GroupOrder earlier : plan.orders()) {
            RecoverableGroup group = groups.get(earlier.group());
            if (next.order(earlier.group()).isEmpty()
                    && (group == null || group.engine().holdsElections())) {
                orders.add(earlier);
                hasUndecided = true;
            }
        }
        StagedPlan merged = new StagedPlan(next.lost(), hasUndecided ? plan.unseen() : next.unseen(), orders);
        merged.write(config.data());
        plan = merged;
        stagedNanos = System.nanoTime();
        logger.warn(
                "{} [MEMBER] has stored the plan of a recovery; restart it lost={} groups={}",
                config.name(),
                next.lost(),
                orders.size());
        for (GroupOrder order : next.orders()) {
            RecoverableGroup group = groups.get(order.group());
            if (group != null && order.cluster().equals(group.birth().cluster())) {
                group.engine().holdElections(false);
            } else if (group != null) {
                isolateIfRetired(group, order);
            }
        }
    }

    /** Returns whether an order was made for what a copy was before it applied the stored plan, or before it then had a leader. */
    private boolean isOvertaken(RecoverableGroup group, GroupOrder next) {
        String cluster = group.birth().cluster();
        if (next.cluster().equals(cluster)) {
            return false;
        }
        boolean isRetired = next.retired().contains(cluster);
        boolean isForced = next.forced()
                .filter(members -> members.contains(group.birth().self()))
                .isPresent();
        boolean goesBack = plan.order(next.group())
                .filter(applied ->
                        applied.cluster().equals(cluster) && applied.retired().contains(next.cluster()))
                .isPresent();
        boolean hasLed = group.status().configurationIndex() > 0;
        return (isForced && !isRetired) || (goesBack && (!isRetired || hasLed));
    }

    boolean hasOrders() {
        return !plan.orders().isEmpty();
    }

    /** Takes the next steps of the plan, and forgets the orders that are complete; blocks. */
    void proceed() {
        StagedPlan staged = plan;
        if (!staged.unseen().isEmpty()) {
            confirm(staged);
        }
        Set<String> onDisk = new HashSet<>(onDisk());
        // A group without a copy here can be moved here while the lost nodes are members of the catalog.
        boolean isCatalogOpen = staged.order(Catalog.NAME).isPresent();
        List<CompletableFuture<?>> changes = new ArrayList<>();
        List<GroupOrder> open = new ArrayList<>();
        for (GroupOrder order : staged.orders()) {
            RecoverableGroup group = groups.get(order.group());
            if (group == null
                    ? isCatalogOpen || onDisk.contains(order.group())
                    : proceed(group, order, staged, changes)) {
                open.add(order);
            }
        }
        if (open.size() < staged.orders().size()) {
            forget(staged, staged.with(open));
        }
        long deadlineNanos = System.nanoTime() + config.tuning().retryTimeout().toNanos();
        changes.forEach(change -> await(change, deadlineNanos));
    }

    /** Returns whether the order is still open. */
    private boolean proceed(
            RecoverableGroup group, GroupOrder order, StagedPlan staged, List<CompletableFuture<?>> changes) {
        Status status = group.status();
        if (order.retired().contains(group.birth().cluster())
                || (status.lastIndex() == 0 && order.makesJoin(group.birth(), staged.lost()))) {
            return true;
        }
        if (!order.cluster().equals(group.birth().cluster())) {
            return false;
        }
        if (!group.isReady().getAsBoolean()
                || status.configurationIndex() > status.commitIndex()
                || status.configuration().isJoint()) {
            return true;
        }
        group.engine().holdElections(false);
        List<ConfigurationChange.Step> steps = order.nextSteps(status.configuration());
        if (steps.isEmpty() || System.nanoTime() - stagedNanos > CHANGE_NANOS) {
            return false;
        }
        if (status.isLeader()) {
            changes.add(group.change().apply(new ConfigurationChange(steps, status.configurationIndex(), false)));
        }
        return true;
    }

    private synchronized void forget(StagedPlan before, StagedPlan after) {
        try {
            if (plan.equals(before)) {
                after.write(config.data());
                plan = after;
            }
        } catch (IOException failure) {
            logger.debug("{} [DISK] cannot shorten the plan of the recovery yet", config.name(), failure);
        }
    }

    /**
     * Lets the groups that {@code raft-node recover} has recovered from this directory alone start elections, if the planner comes to
     * the same result with all survivors. It does not for a copy that has missed a move or a delete.
     */
    private void confirm(StagedPlan staged) {
        List<RecoverableGroup> held = groups.values().stream()
                .filter(group -> group.engine().holdsElections())
                .filter(group -> staged.order(group.name())
                        .filter(order -> order.cluster().equals(group.birth().cluster()))
                        .isPresent())
                .toList();
        if (held.isEmpty()) {
            return;
        }
        // The last entries of the catalog are applied only once it has a leader.
        boolean isCatalogReady = !onDisk().contains(Catalog.NAME)
                || Optional.ofNullable(groups.get(Catalog.NAME))
                        .filter(catalog -> catalog.isReady().getAsBoolean())
                        .isPresent();
        Survey survey = Survey.of(report(), peers, background);
        Set<String> unseen = new TreeSet<>(staged.unseen());
        unseen.removeIf(survey::hasReport);
        if (!unseen.stream().allMatch(survey::isOfEarlierRelease)) {
            warn("start the other survivors " + unseen);
            return;
        }
        Map<String, GroupDecision> decisions = new HashMap<>();
        RecoveryPlanner.plan(survey.reports(), staged.lost(), unseen)
                .forEach(decision -> decisions.put(decision.group(), decision));
        List<String> refuted = new ArrayList<>();
        for (RecoverableGroup group : held) {
            GroupDecision decision = decisions.get(group.name());
            if (decision == null || (!isCatalogReady && !groupId(group.name()).isEmpty())) {
                continue;
            }
            if (decision.order().cluster().equals(group.birth().cluster())) {
                group.engine().holdElections(false);
            } else {
                refuted.add(group.name());
            }
        }
        if (!refuted.isEmpty()) {
            warn("the other survivors do not confirm the recovery of " + refuted
                    + "; if that lasts, see why: raft-client recover --lost " + String.join(",", staged.lost()));
        }
    }

    private void warn(String advice) {
        if (!advice.equals(lastWarning)) {
            lastWarning = advice;
            logger.warn("{} [MEMBER] recovered groups start no elections yet: {}", config.name(), advice);
        }
    }
}
