package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.raftlite.NodeId;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.cli.OfflineRecovery;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.jvm.SimRun;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Loses the majority of a {@link LifecycleRun} for good, and recovers the cluster as the manual says. The faults go on meanwhile; the
 * other operators wait. Some lost nodes come back, before or after the survivors' restart.
 */
final class LifecycleRecovery {
    enum Operation {
        /** Lets a survivor plan and stage the recovery, and restarts the survivors. */
        RECOVER,
        /** Runs {@code raft-node recover} on the directory of each survivor. */
        RECOVER_OFFLINE
    }

    /** How long each step may take after the faults. */
    private static final long TIMEOUT_NANOS = 180 * SECOND;

    private static final String MOVED = "moved";
    private static final String WRITTEN = "written";
    private static final String DELETED = "deleted";

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final LifecycleWorkload workload;
    private final Lots random;
    private final Lots rivals;
    private final List<NodeId> survivors = new ArrayList<>();
    private final Set<String> calledLost = new TreeSet<>();

    /** The survivors that a plan has told to restart. */
    private final Set<NodeId> staged = new TreeSet<>();

    /** The new cluster id of each group that the last plan recovers, by name. */
    private final Map<String, String> planned = new TreeMap<>();

    /** The nodes that this disaster has taken, and no earlier one. */
    private List<LifecycleHost> justLost = List.of();

    private long endedNanos = -1;
    private boolean wasRepeated;
    private boolean hasBegun;
    private boolean isRecovering;

    /** Whether all lost nodes come back after the recovery. */
    private boolean isPowerCut;

    LifecycleRecovery(LifecycleRun run, LifecycleWorkload workload, Lots random, Lots rivals) {
        this.run = run;
        this.checker = run.checker();
        this.workload = workload;
        this.random = random;
        this.rivals = rivals;
    }

    /** Returns whether the survivors are chosen, and not all groups have taken a write after the recovery. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** Returns whether the majority is lost, and not all groups have taken a write after the recovery. */
    boolean isRecovering() {
        return isRecovering;
    }

    /** Returns whether the cluster was recovered. */
    boolean hasEnded() {
        return !hasBegun && endedNanos >= 0;
    }

    /** Returns when the last recovery has ended; negative if none has. */
    long endedNanos() {
        return endedNanos;
    }

    /** Returns whether the operator has asked for another plan since lost nodes came back. */
    boolean wasRepeated() {
        return wasRepeated;
    }

    /** Runs the whole disaster, as soon as the cluster is fit for it; blocks. */
    void execute(Operation operation) {
        while (run.hasFaults() && healthyNodes().size() < 2) {
            run.threads().sleep(2 * SECOND);
        }
        if (!run.hasFaults()) {
            return;
        }
        hasBegun = true;
        survivors.clear();
        calledLost.clear();
        Optional<NodeId> standby = run.standby().filter(node -> random.happens(0.7));
        boolean missesMove = standby.isEmpty() && !run.settings().isPlain() && random.happens(0.3);
        standby.ifPresentOrElse(survivors::add, () -> chooseSurvivors(missesMove));
        if (missesMove) {
            moveToLostNodes();
        } else if (run.settings().disasters().hasAbsentSurvivor() && !survivors.isEmpty()) {
            writeAndDeleteWithoutSurvivors();
        } else {
            letSurvivorsLag();
        }
        survivors.retainAll(healthyNodes());
        if (!survivors.isEmpty()) {
            isRecovering = true;
            run.rollbacks().forgetImages();
            loseOthers();
            if (operation == Operation.RECOVER) {
                if (random.happens(0.6)) {
                    returnBeforeRestart();
                } else if (rivals.happens(0.8)) {
                    recoverLostNodeToo();
                }
                recoverOnline();
            } else {
                recoverOffline();
            }
            awaitWrites(operation);
            run.count("operation " + operation);
            run.count(LifecycleSituation.SECOND_RECOVERY, endedNanos >= 0);
            endedNanos = run.eventQueue().now();
            run.count(LifecycleSituation.STANDBY_RECOVERED, standby.isPresent());
        }
        isRecovering = false;
        hasBegun = false;
        if (isPowerCut) {
            // The next disaster would wipe them before they can hold an election.
            run.threads()
                    .sleep(5 * SECOND + 4 * run.settings().electionTimeout().toNanos());
        }
    }

    /** Returns the members with the data of the cluster; none if that has broken the rules of Raft, or has a second log. */
    private List<NodeId> healthyNodes() {
        GroupHistory root = checker.root();
        if (root == null || root.logs.size() != 1 || root.hasUnrecordedLoss) {
            return List.of();
        }
        return RecoveryChecker.survivingMembers(root).stream()
                .filter(copy -> copy.isCurrent() && !copy.host.isDamaged())
                .map(GroupCopy::id)
                .sorted()
                .toList();
    }

    /** Three survivors have a majority without the best of them. They are no majority of the cluster if some are learners. */
    private void chooseSurvivors(boolean missesMove) {
        boolean hasLearners = !missesMove && random.happens(0.5);
        for (int tries = 0;
                (hasLearners || missesMove) && tries < 3 && checker.nodes().size() < 5;
                tries++) {
            var _ = run.operator().addNode();
        }
        List<NodeId> candidates = new ArrayList<>(healthyNodes());
        int half = checker.nodes().size() / 2;
        // With more than half of the nodes, only some groups need a recovery.
        long count = hasLearners
                ? 3
                : missesMove ? 2 : random.happens(0.15) ? half + 1 : random.between(1, Math.max(1, half));
        while (survivors.size() < count && candidates.size() > 1) {
            // The first nodes are the founders.
            NodeId node = run.settings().disasters().wipesFounders() ? candidates.get(0) : random.oneOf(candidates);
            candidates.remove(node);
            survivors.add(node);
            if (hasLearners && survivors.size() > 1) {
                run.operator().client().members(checker.root(), "demote", node, "");
            }
        }
    }

    /** Keeps some survivors away while the others take writes, and move and delete their groups. */
    private void letSurvivorsLag() {
        long nanos = random.between(0, 15 * SECOND);
        for (NodeId node : survivors) {
            if (random.happens(node.equals(survivors.get(0)) && survivors.size() > 1 ? 0.2 : 0.8)) {
                long delayNanos = random.between(0, nanos / 3);
                run.eventQueue().in(delayNanos, () -> {
                    run.nemesis().detach(run.host(node), nanos - delayNanos);
                    if (random.happens(0.6)) {
                        run.operator().takeGroupFrom(node);
                    }
                });
            }
        }
        for (int round = 0; round < 5; round++) {
            run.threads().sleep(nanos / 5);
            useLeaders();
        }
        run.threads().sleep(random.between(0, 10 * SimRun.MILLI));
    }

    /** Keeps the only survivor away, or all but the first one, until the others are lost. */
    private void writeAndDeleteWithoutSurvivors() {
        LifecycleClient client = run.operator().client();
        long electionNanos = 2 * run.settings().electionTimeout().toNanos();
        boolean hasGroups = !run.settings().isPlain()
                && client.create(WRITTEN, List.copyOf(checker.nodes()))
                && client.create(DELETED, List.copyOf(checker.nodes()));
        run.threads().sleep(electionNanos);
        for (NodeId absent : survivors.subList(survivors.size() > 1 ? 1 : 0, survivors.size())) {
            run.nemesis().detach(run.host(absent), electionNanos + 3 * SECOND);
        }
        run.threads().sleep(electionNanos);
        useLeaders();
        if (hasGroups) {
            // A delete waits for the absent nodes, which would catch up then.
            run.eventQueue().in(0, () -> {
                var _ = client.delete(DELETED);
            });
        }
        run.threads().sleep(2 * SECOND);
    }

    private void useLeaders() {
        workload.runningCopies().stream().filter(copy -> copy.status.isLeader()).forEach(workload::use);
    }

    /** Moves a new group away from a survivor that is absent. Only the catalog of the other survivor will know of that. */
    private void moveToLostNodes() {
        List<NodeId> others = new ArrayList<>(checker.nodes());
        others.removeAll(survivors);
        LifecycleClient client = run.operator().client();
        if (others.size() < 3 || survivors.isEmpty()) {
            return;
        }
        NodeId absent = survivors.get(0);
        if (client.create(MOVED, List.of(absent, others.get(0), others.get(1)))) {
            run.threads().sleep(random.between(0, 2 * SECOND));
            run.nemesis().detach(run.host(absent), random.between(10 * SECOND, 25 * SECOND));
            for (int tries = 0;
                    tries < 3
                            && !client.move(MOVED, absent.value(), others.get(2).value());
                    tries++) {
                run.threads().sleep(SECOND);
            }
            run.threads().sleep(random.between(0, 2 * SECOND));
        }
    }

    private void loseOthers() {
        run.note(() -> "all nodes are lost but " + survivors);
        List<LifecycleHost> lost = run.hosts().stream()
                .filter(host -> (host.isInstalled() || host.isLost()) && !survivors.contains(host.id()))
                .toList();
        justLost = lost.stream().filter(host -> !host.isLost()).toList();
        lost.forEach(LifecycleHost::lose);
        lost.forEach(host -> calledLost.add(host.id().value()));
        lost.forEach(host -> checker.voters().calledLost(host.id()));
        checker.recoveries().forgetPlans();
        checker.recoveries().lost(survivors);
        isPowerCut = rivals.happens(0.5);
        for (LifecycleHost host : lost) {
            if (random.happens(0.5) || isPowerCut) {
                returnLater(host);
            }
        }
        run.threads().sleep(random.between(0, 5 * SECOND));
    }

    /** Returns whether all survivors have stored a plan that recovers a group. */
    private boolean storePlan() {
        boolean isComplete = false;
        for (int tries = 0; tries < 4 && !isComplete; tries++) {
            run.threads().sleep(random.between(0, 2 * SECOND));
            isComplete = requestRecovery();
        }
        return isComplete && !planned.isEmpty();
    }

    /**
     * Has a plan stored, and then recovers a lost node by itself, as an operator at another site may. The survivors restart beside it.
     * Then the operator gives its data up, as the condition {@code recovery-held} advises.
     */
    private void recoverLostNodeToo() {
        GroupHistory root = checker.root();
        List<LifecycleHost> candidates = justLost.stream()
                .filter(host -> !host.isDamaged() && root.committed.isVoter(host.id()))
                .filter(host -> host.copy(root.name) != null && host.copy(root.name).committedIndex > 0)
                .toList();
        if (candidates.isEmpty()
                || !storePlan()
                || !planned.containsKey(root.name)
                || survivors.stream().anyMatch(this::mayHaveApplied)) {
            return;
        }
        LifecycleHost rival = rivals.oneOf(candidates);
        if (runCommand(rival, rival.id().value())) {
            rival.returnFromLoss();
            checker.recoveries().recoveredAlone(rival);
            for (LifecycleHost host : shuffledSurvivors()) {
                restart(host);
                GroupCopy own = host.copy(root.name);
                run.count(
                        LifecycleSituation.PLAN_HELD_BY_A_RECOVERED_NODE, own != null && own.runs() && own.isCurrent());
            }
            checker.recoveries().recoveredAlone(null);
        }
        rival.loseForGood();
    }

    /** Has a plan stored, and brings some or all lost nodes back before a survivor has applied it. Some survivors restart then. */
    private void returnBeforeRestart() {
        boolean isStored = storePlan();
        boolean areAllBack = random.happens(0.5);
        List<LifecycleHost> back = justLost.stream()
                .filter(host -> !host.isDamaged() && (areAllBack || random.happens(0.6)))
                .toList();
        if (!isStored || back.isEmpty() || survivors.stream().anyMatch(this::mayHaveApplied)) {
            return;
        }
        run.note(() -> back.stream().map(LifecycleHost::id).toList() + " are back");
        run.count(LifecycleSituation.LOST_NODE_RETURNED_BEFORE_THE_RESTART, true);
        List<LifecycleHost> waiting = shuffledSurvivors();
        for (LifecycleHost host : back) {
            survivors.add(host.id());
            calledLost.remove(host.id().value());
            host.returnAsMember();
        }
        wasRepeated = false;
        checker.recoveries().returned(back, survivors, planned);
        for (long rounds = random.between(0, 8); rounds > 0; rounds--) {
            run.threads().sleep(run.settings().electionTimeout().toNanos());
            useLeaders();
        }
        for (LifecycleHost host : waiting) {
            if (random.happens(0.5)) {
                restart(host);
            }
        }
    }

    /**
     * A node that is down or starting may have applied its plan before the checker has seen that. The last plan does not name the
     * groups that an earlier attempt has recovered.
     */
    private boolean mayHaveApplied(NodeId survivor) {
        return run.host(survivor).copies().stream()
                .anyMatch(copy -> !copy.runs() || copy.isRecoveredSinceLoss() || planned.containsValue(copy.cluster));
    }

    private void restart(LifecycleHost host) {
        host.hold();
        run.threads().await(() -> host.jvm() == null, TIMEOUT_NANOS);
        host.release();
        pause();
    }

    /** Starts a lost node with its old data, once the groups that have it as a member have given it up. */
    private void returnLater(LifecycleHost host) {
        run.eventQueue().in(random.between(0, 4 * SECOND), () -> {
            boolean isMember = host.copies().stream()
                    .anyMatch(copy -> copy.group.committed.contains(host.id())
                            && !RecoveryChecker.survivingMembers(copy.group).isEmpty());
            if (isRecovering || isMember) {
                returnLater(host);
            } else {
                host.returnFromLoss();
            }
        });
    }

    private List<LifecycleHost> shuffledSurvivors() {
        List<NodeId> left = new ArrayList<>(survivors);
        List<LifecycleHost> hosts = new ArrayList<>();
        while (!left.isEmpty()) {
            hosts.add(run.host(left.remove((int) random.between(0, left.size() - 1L))));
        }
        return hosts;
    }

    /** A plan may leave a group undecided until the others run again. */
    private void recoverOnline() {
        repeat("recover fails", () -> restartStaged(requestRecovery()));
    }

    /** Restarts the survivors in any order, and returns whether the last plan in between was complete. */
    private boolean restartStaged(boolean wasComplete) {
        boolean isComplete = wasComplete;
        while (!staged.isEmpty()) {
            LifecycleHost host = run.host(random.oneOf(survivors));
            if (staged.remove(host.id()) || random.happens(0.2)) {
                restart(host);
                if (run.hasFaults() && random.happens(0.15)) {
                    isComplete = requestRecovery();
                }
            }
        }
        return isComplete;
    }

    /** Returns whether a plan has decided about each group, and all survivors have it. */
    private boolean requestRecovery() {
        if (run.hasFaults() && random.happens(0.2)) {
            interrupt(run.host(random.oneOf(survivors)));
        }
        List<Catalog.State> catalogs = survivors.stream()
                .flatMap(node -> Optional.ofNullable(run.host(node).program()).map(LifecycleProgram::catalog).stream())
                .toList();
        wasRepeated = true;
        planned.clear();
        checker.recoveries().replans();
        SimHttp.Reply reply = recover();
        // A request that has failed may have staged its plan too, if all survivors ran.
        if (reply.isOk() || (reply.status() / 100 != 4 && catalogs.size() == survivors.size())) {
            checker.recoveries()
                    .plans(catalogs.stream()
                            .max(Comparator.comparingLong(Catalog.State::index))
                            .orElseGet(() -> checker.catalogs().stateAt(0)));
        }
        if (!reply.isOk()) {
            giveUpCondemned();
            correctLost(calledLost, survivors, reply);
            return !run.hasFaults() && knowsNoPlan(reply);
        }
        reply.json().getAsJsonArray("restart").forEach(node -> staged.add(NodeId.of(node.getAsString())));
        boolean isComplete = true;
        // A plan that keeps the cluster of an earlier plan does not replace it.
        List<String> continued = new ArrayList<>();
        for (JsonElement element : reply.json().getAsJsonArray("groups")) {
            JsonObject group = element.getAsJsonObject();
            continued.add(group.get("cluster").getAsString());
            String source = group.get("source").getAsString();
            run.count("plan " + group.get("outcome").getAsString());
            isComplete &= !group.get("outcome").getAsString().equals("blocked")
                    || hasSecondLog(group.get("group").getAsString());
            if (group.get("outcome").getAsString().equals("recovered")) {
                planned.put(
                        group.get("group").getAsString(), group.get("cluster").getAsString());
            }
            if (!source.isEmpty()) {
                checker.recoveries().promised(group.get("group").getAsString(), NodeId.of(source));
            }
        }
        if (isComplete && reply.json().getAsJsonArray("survivors").size() == survivors.size()) {
            continued.addAll(planned.values());
            checker.recoveries().replaced(continued);
        }
        return isComplete;
    }

    /** A wiped founder that is back may halt for good, so it is lost after all. */
    private void giveUpCondemned() {
        for (NodeId node : List.copyOf(survivors)) {
            if (run.host(node).isCondemned() && justLost.contains(run.host(node))) {
                survivors.remove(node);
                staged.remove(node);
                run.host(node).retire();
            }
        }
    }

    /** Only an operator can choose between two logs. */
    private boolean hasSecondLog(String name) {
        return checker.groups().stream().anyMatch(group -> group.name.equals(name) && group.logs.size() > 1);
    }

    /** A removed node may not know the survivor whose plan is to be withdrawn, so the others are asked too. */
    private SimHttp.Reply recover() {
        SimHttp.Reply reply = run.operator().client().recover(bestInformed(), calledLost);
        for (int next = 0; next < survivors.size() && knowsNoPlan(reply); next++) {
            reply = run.operator().client().recover(survivors.get(next), calledLost);
        }
        return reply;
    }

    private static boolean knowsNoPlan(SimHttp.Reply reply) {
        return reply.text().contains("no node has stored a plan");
    }

    /** The client asks all survivors, and takes the plan of one that knows the others. */
    private NodeId bestInformed() {
        TreeMap<Long, List<NodeId>> byKnown = new TreeMap<>();
        for (NodeId node : survivors) {
            long known = Stream.ofNullable(run.host(node).copy(checker.root().name))
                    .flatMap(copy -> survivors.stream().filter(copy.status.configuration()::contains))
                    .count();
            byKnown.computeIfAbsent(known, none -> new ArrayList<>()).add(node);
        }
        return random.oneOf(byKnown.lastEntry().getValue());
    }

    /** Changes {@code --lost} as a refusal says, because the survivors may know other nodes than the operator does. */
    static void correctLost(Set<String> lost, List<NodeId> survivors, SimHttp.Reply reply) {
        LifecycleSettings.IDS.stream()
                .filter(id -> !survivors.contains(NodeId.of(id)) && reply.text().contains(id + " does not respond"))
                .forEach(lost::add);
        lost.removeIf(id -> reply.text().contains(id + "' is not one of"));
    }

    private void interrupt(LifecycleHost host) {
        host.volume().crashAfter(random.between(0, 12), () -> {
            run.count(LifecycleSituation.RECOVERY_INTERRUPTED, true);
            host.crash(0);
        });
    }

    private void recoverOffline() {
        survivors.forEach(node -> run.host(node).hold());
        String members = String.join(",", survivors.stream().map(NodeId::value).toList());
        for (LifecycleHost host : shuffledSurvivors()) {
            repeat("recover fails at " + host.id(), () -> runCommand(host, members));
            if (random.happens(0.2)) {
                repeat("a second recover fails at " + host.id(), () -> runCommand(host, members));
            }
            host.release();
            pause();
        }
    }

    private boolean runCommand(LifecycleHost host, String members) {
        run.threads().await(() -> host.jvm() == null, TIMEOUT_NANOS);
        if (run.hasFaults() && random.happens(0.3)) {
            interrupt(host);
        }
        return host.runCommand(() -> OfflineRecovery.run(members, line -> host.note(() -> "prints: " + line)));
    }

    /** Waits between two survivors, often long enough for an election. */
    private void pause() {
        long timeoutNanos = run.settings().electionTimeout().toNanos();
        run.threads().sleep(random.between(0, random.happens(0.6) ? 6 * timeoutNanos : SECOND));
    }

    /** If the directories have led to different plans, the groups wait, and their nodes advise {@code raft-client recover}. */
    private void awaitWrites(Operation operation) {
        long deadlineNanos =
                run.eventQueue().now() + 10 * run.settings().electionTimeout().toNanos();
        while (operation == Operation.RECOVER_OFFLINE && !takeWrites()) {
            run.threads().sleep(SECOND);
            if (run.eventQueue().now() > deadlineNanos) {
                run.excuse(LifecycleExcuse.OFFLINE_PLANS_DIFFER, true);
                recoverOnline();
                break;
            }
        }
        repeat(
                () -> "a group takes no write after the recovery: "
                        + checker.recoveries().awaited(),
                this::takeWrites);
    }

    /** Returns whether all groups have taken a write by now. */
    private boolean takeWrites() {
        for (GroupHistory group : List.copyOf(checker.recoveries().awaited())) {
            if (takesWrite(group)) {
                group.isCutOff = false;
                checker.recoveries().awaited().remove(group);
            }
        }
        return checker.recoveries().awaited().isEmpty();
    }

    private boolean takesWrite(GroupHistory group) {
        GroupCopy leader = group.copies.stream()
                .filter(copy -> copy.isKept() && copy.isCurrent() && copy.runs() && copy.status.isLeader())
                .findAny()
                .orElse(null);
        if (leader == null || group.name.equals(Catalog.NAME)) {
            // Until the first configuration after its jump, a recovered log needs the votes of all survivors.
            return leader != null
                    && leader.status.configurationIndex() > 0
                    && leader.status.commitIndex() == leader.status.lastIndex();
        }
        CompletableFuture<Boolean> isDone = workload.write(leader, false);
        run.threads().await(isDone::isDone, 2 * SECOND);
        return isDone.getNow(false);
    }

    private void repeat(String violation, BooleanSupplier step) {
        repeat(() -> violation, step);
    }

    /** Repeats a step until it succeeds. It must do so soon after the faults. */
    private void repeat(Supplier<String> violation, BooleanSupplier step) {
        long calmNanos = run.eventQueue().now();
        while (!step.getAsBoolean()) {
            calmNanos = run.hasFaults() ? run.eventQueue().now() : calmNanos;
            KitInternals.require(run.eventQueue().now() - calmNanos < TIMEOUT_NANOS, violation.get());
            run.threads().sleep(random.between(SECOND / 2, 2 * SECOND));
            survivors.forEach(node -> run.host(node).restartIfIncomplete());
        }
    }
}
