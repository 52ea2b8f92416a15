package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.cli.OfflineRecovery;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.lifecycle.SplitChecker.Side;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The last phase of some runs: the operator recovers a minority while the old majority still has its data, as a drill or because a site
 * is cut off. Faults and clients go on; the members do not change. {@link SplitChecker} judges. The methods block.
 */
final class LifecycleSplits {

    /** The machine for the copy of a drill, which no configuration has ever named. */
    private static final NodeId SPARE = NodeId.of("G");

    private static final String GROUP = "split";

    private final LifecycleRun run;
    private final Lots random;
    private final boolean isUsed;
    private final SplitNemesis faults;
    private final SplitNodes nodes;
    private final List<LifecycleHost> survivors = new ArrayList<>();
    private final List<LifecycleHost> old = new ArrayList<>();

    /** The groups that take writes, and have both a survivor and an old majority. */
    private List<GroupHistory> groups;

    private SplitChecker checker;
    private SplitWorkload production;

    /** The disks of the survivors from just before their recovery. */
    private List<MachineImage> images;

    LifecycleSplits(LifecycleRun run, Lots random) {
        this.run = run;
        this.random = random;
        this.isUsed = random.happens(0.35);
        this.faults = new SplitNemesis(run, random);
        this.nodes = new SplitNodes(run, faults, random);
    }

    /** Returns the checker of this phase; empty until it has begun. */
    Optional<SplitChecker> checker() {
        return Optional.ofNullable(checker);
    }

    void execute() {
        if (!isUsed || !prepare()) {
            return;
        }
        if (random.happens(0.25)) {
            recoverEachAlone();
            return;
        }
        production = new SplitWorkload(run, checker, random, random.oneOf(old));
        requireProduction("a group at rest takes no write over HTTP");
        production.start(groups);
        faults.start();
        if (random.happens(0.3)) {
            drillOnCopy();
        }
        if (random.happens(0.5)) {
            drillInPlace();
        }
        for (int round = 0; round < 2; round++) {
            recover();
            endSplit();
            run.count(LifecycleSituation.RECOVERY_AFTER_A_REINSTATE, round > 0);
            if (random.happens(0.3)) {
                return;
            }
            reinstate();
            if (random.happens(0.3) || !bringSurvivorsBack()) {
                return;
            }
        }
    }

    /** Chooses the sides, and returns whether the cluster is fit for a split. */
    private boolean prepare() {
        for (int voters = run.checker().root().committed.voters().size(); voters < 3; voters++) {
            var _ = run.operator().addNode();
        }
        LifecycleDoctor doctor = new LifecycleDoctor(run);
        if (!run.repairs().awaitOrdinaryRest(doctor)) {
            return false;
        }
        run.checker().nodes().forEach(node -> old.add(run.host(node)));
        survivors.add(run.standby().map(run::host).orElseGet(() -> random.oneOf(old)));
        old.removeAll(survivors);
        if (old.size() > 3 && random.happens(0.4)) {
            survivors.add(random.oneOf(old));
            old.removeAll(survivors);
        }
        List<NodeId> on =
                List.of(survivors.get(0).id(), old.get(0).id(), old.get(1).id());
        if (!run.settings().isPlain()) {
            var _ = run.operator()
                    .client()
                    .create(GROUP, on.subList(run.standby().isPresent() ? 1 : 0, 3));
        }
        if (!doctor.awaitRest()
                || !canSplit(run.checker().root())
                || run.hosts().stream().anyMatch(LifecycleHost::isDamaged)) {
            return false;
        }
        List<GroupHistory> all =
                run.operator().liveGroups().stream().filter(this::canSplit).toList();
        groups = withoutCatalog(all);
        if (groups.isEmpty()) {
            return false;
        }
        run.hosts().stream()
                .filter(host -> !old.contains(host) && !survivors.contains(host))
                .forEach(LifecycleHost::retire);
        run.note(() -> "the split phase begins, with the survivors " + ids(survivors) + " of " + all);
        checker = new SplitChecker(run, all);
        return true;
    }

    private boolean canSplit(GroupHistory group) {
        return !members(group, survivors).isEmpty() && !group.lacksMajority(node -> old.contains(run.host(node)));
    }

    private static List<GroupHistory> withoutCatalog(List<GroupHistory> all) {
        return all.stream().filter(group -> !group.name.equals(Catalog.NAME)).toList();
    }

    /** A playbook recovers two nodes, each as the only member, and starts them together. */
    private void recoverEachAlone() {
        List<LifecycleHost> both = List.of(survivors.get(0), old.get(0));
        nodes.stop(survivors);
        nodes.stop(old);
        for (LifecycleHost host : both) {
            checker.assign(host, Side.RECOVERED);
            nodes.command(host, lines -> OfflineRecovery.run(host.id().value(), lines));
        }
        // The faults that were aimed at the commands end, so that the two reach each other.
        run.threads().sleep(10 * SECOND);
        run.hosts().forEach(LifecycleHost::endFaults);
        both.forEach(LifecycleHost::release);
        run.threads().sleep(40 * SECOND);
        checker.requireOneRecovery();
        run.count(LifecycleSituation.TWO_NODES_RECOVERED_ALONE, true);
    }

    /** The drill of the manual. Without groups, a copy at another address must not stop production without the mark either. */
    private void drillOnCopy() {
        LifecycleHost source = random.happens(0.7) ? survivors.get(0) : random.oneOf(old);
        boolean isMarked = !run.settings().isPlain() || random.happens(0.7);
        LifecycleHost spare = run.addHost(SPARE, new Lots(random.next(), "spare"));
        nodes.stop(List.of(source, spare));
        MachineImage image = source.image(random.next());
        source.release();
        spare.takeDisk(image);
        checker.assign(spare, Side.COPY);
        String id = source.id().value();
        nodes.command(spare, lines -> isMarked ? OfflineRecovery.drill(id, lines) : OfflineRecovery.run(id, lines));
        if (isMarked) {
            run.sockets().forbid(SPARE, "a drill contacts another node");
        }
        nodes.start(List.of(spare));
        List<GroupHistory> all = withoutCatalog(run.operator().liveGroups());
        SplitWorkload client = new SplitWorkload(run, checker, random, spare);
        // Without the mark, the copy names its recorded address, so its clients must not learn addresses.
        if (isMarked) {
            client.start(all);
        }
        for (GroupHistory group : all) {
            if (group.committed.contains(source.id())) {
                faults.repeat("a drill takes no write: " + group, () -> client.write(spare, group));
            }
        }
        nodes.restartSides(old, List.of(spare));
        requireProduction("a drill on a copy stops production");
        client.stop();
        spare.hold();
        run.count(LifecycleSituation.MARKED_DRILL, isMarked);
    }

    /** The drill of release 1.7: {@code recover} without the mark, at the recorded address, beside production. */
    private void drillInPlace() {
        takeImages();
        recoverOffline();
        nodes.pause();
        nodes.restartSides(old, survivors);
        faults.repeat("a drill does not start", () -> checker.hasPassed() || isHeldAfterRestart());
        if (!run.excuse(LifecycleExcuse.PRODUCTION_OUT_OF_REACH, checker.hasPassed())) {
            requireProduction("a drill that has reached production stops it");
            run.count(LifecycleSituation.UNMARKED_DRILL_HELD, true);
        }
    }

    private boolean isHeldAfterRestart() {
        List<LifecycleHost> undecided =
                survivors.stream().filter(host -> !checker.isHeld(host)).toList();
        nodes.stop(undecided);
        nodes.start(undecided);
        // A start waits for the connect timeout of each node that has no power.
        run.threads()
                .await(
                        () -> undecided.stream()
                                .allMatch(host ->
                                        host.program() != null && host.program().hasStarted()),
                        15 * SECOND);
        run.threads().sleep(2 * SECOND);
        return undecided.isEmpty();
    }

    /** Recovers behind a cut link. No node can tell that from an unmarked drill behind a firewall. */
    private void recover() {
        run.nemesis().separate(survivors, old);
        boolean keepsRunning = random.happens(0.5);
        run.count(LifecycleSituation.LOST_MAJORITY_KEPT_RUNNING, keepsRunning);
        nodes.stop(keepsRunning ? List.of() : old);
        boolean isRepeated = checker.sideOf(survivors.get(0)) == Side.RECOVERED;
        if (!isRepeated) {
            takeImages();
        }
        // Offline, several survivors may reach different plans, and a drill that has had a leader would be recovered
        // twice.
        if ((survivors.size() == 1 || run.settings().isPlain())
                && !(isRepeated && checker.hasPassed())
                && random.happens(0.5)) {
            recoverOffline();
        } else {
            recoverOnline();
        }
        SplitWorkload client = new SplitWorkload(run, checker, random, survivors.get(0));
        for (GroupHistory group : groups) {
            faults.repeat(
                    "the recovered side takes no write: " + group,
                    () -> client.write(random.oneOf(members(group, survivors)), group));
        }
        nodes.start(old);
        nodes.pause();
    }

    private void takeImages() {
        nodes.stop(survivors);
        images = survivors.stream().map(host -> host.image(random.next())).toList();
    }

    private void recoverOffline() {
        nodes.stop(survivors);
        for (LifecycleHost host : survivors) {
            checker.assign(host, Side.RECOVERED);
            nodes.command(host, lines -> OfflineRecovery.run(String.join(",", ids(survivors)), lines));
        }
        nodes.start(survivors);
    }

    private void recoverOnline() {
        survivors.forEach(host -> checker.assign(host, Side.RECOVERED));
        nodes.start(survivors);
        Set<String> lost = new TreeSet<>(ids(old));
        faults.repeat("recover fails behind a cut link", () -> {
            SimHttp.Reply reply =
                    run.operator().client().recover(random.oneOf(survivors).id(), lost);
            LifecycleRecovery.correctLost(
                    lost, survivors.stream().map(LifecycleHost::id).toList(), reply);
            return (reply.isOk() && !reply.text().contains("\"blocked\"")) || lost.isEmpty();
        });
        nodes.stop(survivors);
        nodes.start(survivors);
    }

    /** Lets the link return, for all old members or at first for one, who must then pass the proof on. */
    private void endSplit() {
        if (random.happens(0.5)) {
            // This member has the group of this phase, but may lack others.
            List<LifecycleHost> first = old.subList(0, 1);
            List<LifecycleHost> rest = old.subList(1, old.size());
            run.nemesis().separate(first, rest);
            connect(first, survivors);
            awaitBound(first);
            run.nemesis().separate(first, survivors);
            nodes.stop(random.happens(0.5) ? old : List.of());
            nodes.start(old);
            nodes.pause();
            connect(first, rest);
            run.threads().sleep(LifecycleChecker.LEARNING_NANOS + 2 * SECOND);
            useOldSide();
        }
        connect(old, survivors);
        awaitBound(old);
        nodes.stop(survivors);
        if (random.happens(0.5)) {
            nodes.restartSides(old, List.of());
            useOldSide();
        }
    }

    private void connect(List<LifecycleHost> some, List<LifecycleHost> others) {
        run.nemesis().connect(some, others);
        faults.aimAt(random.oneOf(some));
    }

    private void awaitBound(List<LifecycleHost> hosts) {
        faults.repeat("a recovered group has no leader", () -> {
            repeatIfHeld();
            return hosts.stream().allMatch(checker::isBound);
        });
        useOldSide();
    }

    /** Follows the advice for {@code recovery-held}. The catalog may have had no leader before the link returned. */
    private void repeatIfHeld() {
        Path hold = GroupsDirectory.of(MemoryVolume.DATA, Catalog.NAME).resolve("held");
        if (survivors.stream().anyMatch(host -> host.volume().exists(hold))) {
            nodes.stop(old);
            recoverOnline();
            awaitSurvivorsLeader();
            nodes.start(old);
        }
    }

    private void awaitSurvivorsLeader() {
        faults.repeat(
                "a survivor has no leader",
                () -> survivors.stream()
                        .allMatch(host -> host.program() != null
                                && host.program().hasLeader(run.checker().root())));
    }

    private void useOldSide() {
        for (LifecycleHost host : old) {
            GroupHistory group = random.oneOf(groups);
            var _ = random.happens(0.7) ? production.write(host, group) : production.read(host, group, true);
        }
    }

    /** Reinstates one member of each group. Sometimes a service manager then starts the recovered nodes again. */
    private void reinstate() {
        checker.reinstated();
        List<LifecycleHost> done = new ArrayList<>();
        for (GroupHistory group : groups) {
            if (members(group, done).isEmpty()) {
                LifecycleHost host = random.oneOf(members(group, old));
                nodes.stop(List.of(host));
                nodes.command(host, OfflineRecovery::reinstate);
                nodes.start(List.of(host));
                done.add(host);
            }
        }
        requireProduction("production does not serve after reinstate");
        if (random.happens(0.5)) {
            nodes.start(survivors);
            nodes.restartSides(old, survivors);
            requireProduction("a recovery stops production again after reinstate");
        }
        run.count(LifecycleSituation.REINSTATED, true);
    }

    /** Puts the disks from before the recovery back, unless that would undo the writes of a group that has continued on them. */
    private boolean bringSurvivorsBack() {
        if (run.operator().liveGroups().stream()
                .anyMatch(group -> !members(group, survivors).isEmpty() && !canSplit(group))) {
            return false;
        }
        nodes.stop(survivors);
        for (MachineImage image : images) {
            image.host().takeDisk(image);
            checker.assign(image.host(), Side.OLD);
        }
        if (random.happens(0.3)) {
            // The images are a cold standby, so the next recovery begins with the same entries as the last.
            return true;
        }
        nodes.start(survivors);
        requireWrites("a former survivor does not follow the reinstated side", survivors);
        awaitSurvivorsLeader();
        nodes.pause();
        return true;
    }

    private void requireProduction(String violation) {
        requireWrites(violation, old);
    }

    private void requireWrites(String violation, List<LifecycleHost> hosts) {
        for (GroupHistory group : groups) {
            for (LifecycleHost host : members(group, hosts)) {
                faults.repeat(violation + ": " + group + " at " + host.id(), () -> production.write(host, group));
            }
        }
    }

    private static List<LifecycleHost> members(GroupHistory group, List<LifecycleHost> hosts) {
        return hosts.stream()
                .filter(host -> group.committed.contains(host.id()))
                .toList();
    }

    private static List<String> ids(List<LifecycleHost> hosts) {
        return hosts.stream().map(host -> host.id().value()).toList();
    }
}
