package io.raftlite.node.recovery;

import io.raftlite.ConfigurationChange;
import io.raftlite.Status;
import io.raftlite.common.ShellWord;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.members.PeerApiClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes a recovery after the restart: lets confirmed groups elect, and has their leaders replace the lost members. Not thread-safe. */
public final class RecoveryFollowUp {
    private static final Logger logger = LoggerFactory.getLogger(RecoveryFollowUp.class);

    /** How long the leaders try to change members. After that, {@code doctor} advises. */
    private static final long CHANGE_NANOS = Duration.ofHours(1).toNanos();

    private final NodeConfig config;
    private final NodeRecovery node;
    private final SurvivorReporter reporter;
    private final Map<String, RecoverableGroup> groups;
    private final PeerApiClient peers;
    private final Executor background;

    /** Why groups still wait for a confirmation, as last logged. */
    private String lastWarning = "";

    RecoveryFollowUp(
            NodeConfig config,
            NodeRecovery node,
            SurvivorReporter reporter,
            Map<String, RecoverableGroup> groups,
            PeerApiClient peers,
            Executor background) {
        this.config = config;
        this.node = node;
        this.reporter = reporter;
        this.groups = groups;
        this.peers = peers;
        this.background = background;
    }

    /** Takes the next steps of the plan, and forgets the orders that are complete; blocks. */
    public void proceed() {
        StagedPlan staged = node.plan();
        if (!staged.unseen().isEmpty()) {
            confirm(staged);
        }
        Set<String> onDisk = new HashSet<>(reporter.onDisk());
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
            node.forget(staged, staged.with(open));
        }
        long deadlineNanos =
                System.nanoTime() + config.settings().retryTimeout().toNanos();
        changes.forEach(change -> SurvivorReporter.await(change, deadlineNanos));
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
        if (steps.isEmpty() || System.nanoTime() - node.stagedNanos() > CHANGE_NANOS) {
            return false;
        }
        if (status.isLeader()) {
            changes.add(group.change().apply(new ConfigurationChange(steps, status.configurationIndex(), false)));
        }
        return true;
    }

    /**
     * Lets the groups that {@code raft-node recover} has recovered from this directory alone start elections, if the planner comes to
     * the same result with all survivors. It does not for a copy that has missed a move or a delete.
     */
    private void confirm(StagedPlan staged) {
        List<RecoverableGroup> held = groups.values().stream()
                .filter(group -> group.engine().holdsElections()
                        && !node.applier().awaitsSecondCheck(group.name())
                        && !group.isHeld())
                .filter(group -> staged.order(group.name())
                        .filter(order -> order.cluster().equals(group.birth().cluster()))
                        .isPresent())
                .toList();
        if (held.isEmpty()) {
            return;
        }
        // The last entries of the catalog are applied only once it has a leader.
        boolean isCatalogReady = !reporter.onDisk().contains(Catalog.NAME)
                || Optional.ofNullable(groups.get(Catalog.NAME))
                        .filter(catalog -> catalog.isReady().getAsBoolean())
                        .isPresent();
        Survey survey = Survey.of(node.report(), peers, background);
        Set<String> unseen = new TreeSet<>(staged.unseen());
        // A held survivor has found the old cluster running, perhaps after the check of this one.
        survey.reports().stream()
                .filter(report -> !report.isHeld())
                .forEach(report -> unseen.remove(report.self().id()));
        if (!unseen.isEmpty()) {
            warn("the survivors " + unseen + " are down, or hold their recovery back");
            return;
        }
        Map<String, GroupDecision> decisions = new HashMap<>();
        RecoveryPlanner.plan(survey.reports(), staged.lost(), unseen)
                .forEach(decision -> decisions.put(decision.group(), decision));
        List<String> refuted = new ArrayList<>();
        for (RecoverableGroup group : held) {
            GroupDecision decision = decisions.get(group.name());
            if (decision == null
                    || (!isCatalogReady && !reporter.groupId(group.name()).isEmpty())) {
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
                    + "; if that lasts, see why: raft-client recover --lost "
                    + ShellWord.of(String.join(",", staged.lost())));
        }
    }

    private void warn(String advice) {
        if (!advice.equals(lastWarning)) {
            lastWarning = advice;
            logger.warn("{} [MEMBER] recovered groups start no elections yet: {}", config.name(), advice);
        }
    }
}
