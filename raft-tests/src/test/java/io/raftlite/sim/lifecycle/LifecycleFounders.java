package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.node.NodeInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimHttp;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The operator of a {@link LifecycleRun} who starts founders on empty disks beside their cluster, and then follows their advice. */
final class LifecycleFounders {
    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final Lots random;
    private boolean isRestoring;

    /** The cluster id that the sole founder has last got from {@code --restore} beside its cluster. */
    private String restoredCluster = "";

    LifecycleFounders(LifecycleRun run, Lots random) {
        this.run = run;
        this.checker = run.checker();
        this.random = random;
    }

    /** Returns whether the sole founder has another cluster id. The other operators wait, because an empty node could join it. */
    boolean isRestoring() {
        return isRestoring;
    }

    void restoredAs(String cluster) {
        restoredCluster = cluster;
    }

    /**
     * Returns whether a cluster id is that of the second cluster, which the checker does not follow. A lost node that returns with an empty
     * disk does not wait, and takes the id of its contact. After the loss of all disks, the same backup may found the only cluster.
     */
    boolean isOfRestoredFounder(String cluster) {
        return cluster.equals(restoredCluster) && !cluster.equals(checker.root().id);
    }

    /** In some runs, restores a sole founder as soon as its cluster has grown. Later, it often has a second log already. Blocks. */
    void executeEarly() {
        if (run.settings().founders() == 1 && run.settings().isPlain() && random.happens(0.4)) {
            run.threads().await(() -> checker.root() != null, 5 * SECOND);
            execute();
        }
    }

    /** Runs the disaster that fits the cluster, in most runs; blocks. */
    void execute() {
        if (checker.root() == null || !random.happens(0.8)) {
            return;
        }
        if (run.settings().founders() > 1) {
            startLostFounders();
        } else if (run.settings().isPlain()) {
            restoreSoleFounder();
        }
    }

    /** Starts the founders that a recovery has given up, with empty disks and their usual flags. The survivors then go away. */
    private void startLostFounders() {
        GroupHistory root = checker.root();
        List<LifecycleHost> lost = run.settings().founderIds().stream()
                .map(id -> run.host(NodeId.of(id)))
                .filter(host -> host.isLost() && !root.committed.contains(host.id()))
                .toList();
        if (!root.isRecovered() || lost.isEmpty()) {
            return;
        }
        List<LifecycleHost> survivors = checker.nodes().stream().map(run::host).toList();
        long timeoutNanos = run.settings().electionTimeout().toNanos();
        boolean areTogether = random.happens(0.7);
        run.count(LifecycleSituation.LOST_FOUNDERS_STARTED_EMPTY, true);
        run.count(LifecycleSituation.LOST_FOUNDERS_STARTED_WITH_THE_SURVIVORS, areTogether);
        if (areTogether) {
            survivors.forEach(host -> host.crash(random.between(0, 3 * timeoutNanos)));
        }
        long callNanos = checker.founders().callNanos();
        for (LifecycleHost host : lost) {
            host.install(null, random.between(0, random.happens(0.7) ? SECOND : 2 * callNanos));
        }
        run.threads().sleep(random.between(callNanos / 2, 2 * callNanos));
        if (run.hasFaults() && random.happens(0.5)) {
            long nanos = random.between(2 * timeoutNanos, 6 * timeoutNanos);
            survivors.forEach(host -> run.nemesis().detach(host, nanos));
            run.threads().sleep(nanos);
        }
    }

    /** Wipes the only founder of a cluster that has grown, and starts it with {@code --restore}. It must halt for the leader. */
    private void restoreSoleFounder() {
        LifecycleHost founder = run.host(NodeId.of(run.settings().founderIds().get(0)));
        for (int tries = 0; tries < 20 && run.hasFaults() && !survivesWithout(founder); tries++) {
            run.threads().sleep(SECOND);
        }
        if (!survivesWithout(founder)) {
            return;
        }
        SimHttp.Reply backup =
                run.backups().backUp(checker.root().copyAt(founder.id()).orElseThrow());
        if (!backup.isOk() || !survivesWithout(founder) || isInitial(backup.body())) {
            return;
        }
        isRestoring = true;
        founder.wipeAndRestore(backup.body(), random.between(0, 5 * SECOND));
        awaitHalt(founder);
        run.count(LifecycleSituation.SOLE_FOUNDER_WITH_A_BACKUP_HALTED, hasHalted(founder));
        founder.retire();
        isRestoring = false;
        if (run.operator().client().members(checker.root(), "remove", founder.id(), "") && !founder.isInstalled()) {
            run.operator().addNode(founder);
        }
    }

    private boolean isInitial(byte[] backup) {
        return run.initialBackup()
                .filter(initial -> Arrays.equals(initial, backup))
                .isPresent();
    }

    private boolean survivesWithout(LifecycleHost founder) {
        GroupHistory root = checker.root();
        List<NodeId> members = RecoveryChecker.survivingMembers(root).stream()
                .map(GroupCopy::id)
                .toList();
        return root.logs.size() == 1
                && !root.hasUnrecordedLoss
                && founder.contact() == null
                && members.contains(founder.id())
                && run.hosts().stream().noneMatch(host -> host.isInstalled() && !members.contains(host.id()))
                && !root.lacksMajority(node -> !node.equals(founder.id()) && members.contains(node));
    }

    private void awaitHalt(LifecycleHost founder) {
        GroupHistory root = checker.root();
        long callNanos = checker.founders().callNanos();
        long deadlineNanos = now() + 3 * callNanos;
        Optional<GroupCopy> caller = Optional.empty();
        long sinceNanos = now();
        while (now() < deadlineNanos && !hasHalted(founder)) {
            run.threads().sleep(SECOND);
            Optional<GroupCopy> leader = root.copies.stream()
                    .filter(copy -> checker.founders().callsAsLeader(copy, founder.id()))
                    .findFirst();
            sinceNanos = leader.equals(caller) ? sinceNanos : now();
            caller = leader;
            if (leader.isEmpty() || now() - sinceNanos <= callNanos || founder.hasDiskFault()) {
                continue;
            }
            checker.require(
                    run.reachability().connectedNanos(founder, leader.get().host) <= callNanos
                            || !founder.program().leads(),
                    root,
                    "a founder with a backup leads alone within reach of a leader",
                    leader.get());
        }
    }

    private static boolean hasHalted(LifecycleHost founder) {
        return founder.hasWrongData()
                && (founder.program() == null || !founder.program().leads());
    }

    /** Restarts each founder with the condition {@code recovered-elsewhere} after the faults, and adds it. It must join; blocks. */
    void joinRecoveredCluster() {
        GroupHistory root = checker.root();
        for (LifecycleHost host : run.hosts()) {
            GroupCopy copy = root == null ? null : host.copy(root.name);
            if (copy == null
                    || !copy.runs()
                    || !NodeInternals.isRecoveredElsewhere(copy.node)
                    || runningSurvivors(root).findAny().isEmpty()) {
                continue;
            }
            boolean areSurvivorsStopping = runningSurvivors(root).allMatch(other -> other.host.isAskedToStop());
            restart(host);
            if (areSurvivorsStopping && !hasJoined(host)) {
                // The founder has reached no survivor, so the doctor repeats its advice.
                restart(host);
            }
            checker.require(
                    hasJoined(host), root, "a founder does not join the recovered cluster after a restart", copy);
            run.count(LifecycleSituation.LOST_FOUNDER_JOINED_AFTER_A_RESTART, true);
            if (hasJoined(host) && host.copy(root.name).isCurrent() && !root.committed.contains(host.id())) {
                run.operator().client().members(root, "add", host.id(), "");
            }
        }
    }

    private void restart(LifecycleHost host) {
        run.note(() -> "the doctor advises: restart " + host.id());
        host.stop(0);
        run.threads().await(() -> hasJoined(host), 60 * SECOND);
    }

    private static Stream<GroupCopy> runningSurvivors(GroupHistory root) {
        return RecoveryChecker.survivingMembers(root).stream()
                .filter(copy -> copy.runs() && copy.isRecovered() && root.founders.contains(copy.id()));
    }

    private boolean hasJoined(LifecycleHost host) {
        GroupCopy copy = host.copy(checker.root().name);
        return copy != null && copy.runs() && copy.isRecovered();
    }

    private long now() {
        return run.eventQueue().now();
    }
}
