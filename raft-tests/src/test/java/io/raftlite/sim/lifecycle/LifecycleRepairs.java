package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.RaftClientException;
import io.raftlite.node.NodeInternals;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Wipes, damages and rolls back the disks of a cluster at rest, while clients write and nodes crash. Its operator knows only the shipped
 * {@code members repair}, and does what its errors and those of a node say. That must restore every group that has an intact quorum.
 */
final class LifecycleRepairs {

    enum Harm {
        WIPED_DISK,
        FLIPPED_BIT,
        FLIPPED_BIT_UNDER_A_RUNNING_NODE,
        CUT_FILE,
        OLD_DISK
    }

    private static final long TIMEOUT_NANOS = 180 * SECOND;
    private static final Duration WAIT = Duration.ofSeconds(40);
    private static final Pattern REFUSED_DIRECTORY =
            Pattern.compile("data directory (/data[^: ]*)|(/data/groups/[^/ ]+|/data(?=/state/))");
    private static final Pattern DIRECTORY_IN_HINT = Pattern.compile("groups/\\S+");

    private static final Pattern COMMAND =
            Pattern.compile("(?:members repair|groups prune (?<group>\\w+)) (?<node>[A-F])\\b");
    private static final Pattern GIVING_UP = Pattern.compile(
            "(?:recover --lost|members replace|members remove|stop it, move .* members repair) ([A-F](?:,[A-F])*)\\b");

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final LifecycleWorkload workload;
    private final Lots random;
    private final boolean isUsed;

    /** The members of each group before the disaster. */
    private final Map<GroupHistory, Configuration> before = new LinkedHashMap<>();

    private final List<LifecycleHost> victims = new ArrayList<>();
    private boolean isActive;

    /** Whether a second disk is about to be hit. */
    private boolean isStriking;

    LifecycleRepairs(LifecycleRun run, LifecycleWorkload workload, Lots random) {
        this.run = run;
        this.checker = run.checker();
        this.workload = workload;
        this.random = random;
        this.isUsed = random.happens(0.5);
    }

    /** Starts an operator who repairs nodes during the other operations and faults, whether they need it or not. */
    void start() {
        if (isUsed && random.happens(0.3)) {
            repairLater();
        }
    }

    private void repairLater() {
        run.eventQueue().in(random.between(0, 20 * SECOND), () -> {
            if (run.hasFaults() && checker.root() != null && !run.recovery().isRecovering()) {
                repair(
                        run.operator().victim(),
                        () -> !run.hasFaults() || run.recovery().isRecovering() || random.happens(0.2));
            }
            if (run.hasFaults()) {
                repairLater();
            }
        });
    }

    /** Runs the command once, and returns its failure; null if it has none. Blocks. */
    RaftClientException repair(NodeId node, BooleanSupplier isInterrupted) {
        RaftClientException[] failure = {null};
        checker.voters().repairs(node);
        boolean isDone = run.operatorMachine().execute("repair " + node, isInterrupted, admin -> {
            try {
                admin.repair(node.value(), WAIT, step -> run.note(() -> step));
            } catch (RaftClientException refusal) {
                failure[0] = refusal;
                throw refusal;
            }
        });
        run.count(isDone ? "operation REPAIR" : "repair " + failure[0].code());
        return failure[0];
    }

    /** Runs the disasters of this seed on a cluster at rest. Blocks. */
    void execute(LifecycleDoctor doctor) {
        boolean changes = random.happens(0.5);
        if (!(isUsed || changes) || !awaitOrdinaryRest(doctor)) {
            return;
        }
        Optional<MachineImage> image = Optional.empty();
        if (changes) {
            image = run.rollbacks().imageBeforeChange();
            if (!awaitOrdinaryRest(doctor)) {
                return;
            }
        }
        isActive = true;
        keepWriting();
        for (long left = (isUsed ? random.between(1, 2) : 0) + (image.isPresent() ? 1 : 0);
                left > 0 && before.keySet().stream().allMatch(this::hasIntactQuorum);
                left--) {
            victims.clear();
            image.ifPresentOrElse(this::rollBack, this::strike);
            image = Optional.empty();
            restore(doctor);
        }
        isActive = false;
    }

    /** Records the members of the cluster at rest, and returns whether repairs can keep them. */
    boolean awaitOrdinaryRest(LifecycleDoctor doctor) {
        if (!awaitOperators(doctor)) {
            return false;
        }
        before.clear();
        run.operator().liveGroups().forEach(group -> before.put(group, group.committed));
        // A second log, or a fixed group that a member does not start, needs more than a repair.
        return checker.root().committed.voters().size() >= 3
                && before.keySet().stream()
                        .noneMatch(group ->
                                doctor.isBeyondRepair(group) || group.logs.size() > 1 || group.hasUnrecordedLoss);
    }

    /** An operator may still retry a change of members, which would look like the work of a repair. Returns whether the cluster is at rest. */
    private boolean awaitOperators(LifecycleDoctor doctor) {
        for (long seen = 0; seen < checker.voters().requests(); ) {
            seen = checker.voters().requests();
            run.threads().sleep(10 * SECOND);
        }
        return doctor.awaitRest();
    }

    private void keepWriting() {
        List<GroupCopy> copies = workload.runningCopies();
        if (isActive && !copies.isEmpty()) {
            var _ = workload.write(random.oneOf(copies), false);
            copies.stream().filter(checker.oldCopies()::hasProof).forEach(workload::readStale);
        }
        if (isActive) {
            run.lateSenders().misbehave();
            run.eventQueue().in(random.between(0, 3 * SECOND), this::keepWriting);
        }
    }

    private void strike() {
        List<NodeId> intact = new ArrayList<>(checker.nodes());
        victims.forEach(victim -> intact.remove(victim.id()));
        LifecycleHost host = run.host(random.oneOf(intact));
        Harm harm = random.oneOf(List.of(Harm.values()));
        if (harm == Harm.OLD_DISK) {
            rollBack(run.rollbacks().imageOf(host));
            return;
        }
        writeBefore(harm, host);
        switch (harm) {
            case WIPED_DISK -> {
                host.wipe(random.between(0, 2 * SECOND));
                joinIfUsualFlagsFail(host);
            }
            case CUT_FILE -> host.damage();
            default -> host.flipBit(harm == Harm.FLIPPED_BIT);
        }
    }

    private void rollBack(MachineImage image) {
        writeBefore(Harm.OLD_DISK, image.host());
        run.rollbacks().rollBack(image);
    }

    /** Gives a victim writes that it can lose. */
    private void writeBefore(Harm harm, LifecycleHost victim) {
        workload.writeAt(victim);
        run.threads().sleep(random.between(0, 10 * SECOND));
        victims.add(victim);
        run.count("harm " + harm);
    }

    /** The only founder would bootstrap a second cluster, and one with {@code --restore} halts. Their messages say to use {@code --join}. */
    private void joinIfUsualFlagsFail(LifecycleHost host) {
        if (host.contact() == null
                && (run.settings().founders() == 1 || run.initialBackup().isPresent())) {
            host.install(run.operator().anyNodeBut(host.id()), 0);
        }
    }

    private void restore(LifecycleDoctor doctor) {
        long deadlineNanos = run.eventQueue().now() + TIMEOUT_NANOS;
        long faultsLeft = random.between(0, 3);
        if (random.happens(0.3)) {
            followDoctor();
        }
        // Damage that no check has found yet shows at the next start. A second victim may be hit after the first has
        // restarted.
        for (int restarted = 0; ; ) {
            run.threads().sleep(random.between(SECOND, 4 * SECOND));
            if (!hasIntactQuorum(checker.root()) && checker.root().name.equals(Catalog.NAME)) {
                break;
            }
            String difference = difference(doctor);
            if (difference.isEmpty() && isStriking) {
                continue;
            }
            if (difference.isEmpty() && restarted == victims.size()) {
                break;
            }
            if (difference.isEmpty() && victims.stream().allMatch(victim -> victim.program() != null)) {
                restarted = victims.size();
                victims.forEach(victim -> victim.crash(0));
                deadlineNanos = run.eventQueue().now() + TIMEOUT_NANOS;
                continue;
            }
            if (run.eventQueue().now() > deadlineNanos) {
                boolean isExcused = before.keySet().stream().anyMatch(group -> group.hasUnnoticedOldCopy);
                KitInternals.require(
                        run.excuse(LifecycleExcuse.OLD_COPY_UNNOTICED, isExcused),
                        "a repair does not restore a member: " + difference);
                return;
            }
            boolean hasFault = faultsLeft-- > 0;
            if (hasFault) {
                injectSoon();
                deadlineNanos = run.eventQueue().now() + TIMEOUT_NANOS;
            }
            for (LifecycleHost victim : List.copyOf(victims)) {
                followAdvice(victim, hasFault && random.happens(0.5));
            }
            removeFormerNodes();
            if (random.happens(0.5)) {
                followDoctor();
            }
        }
        boolean isComplete = before.keySet().stream().allMatch(this::hasIntactQuorum);
        run.excuse(LifecycleExcuse.NO_INTACT_QUORUM, !isComplete);
        run.count(LifecycleSituation.DISKS_REPAIRED, isComplete);
        run.count(LifecycleSituation.TWO_DISKS_REPAIRED, isComplete && victims.size() > 1);
    }

    /** A removed or lost node that nobody has stopped joins a fixed group when its program first starts that. No repair undoes it. */
    private void removeFormerNodes() {
        before.forEach((group, members) -> {
            for (Member member : group.committed.members()) {
                NodeId node = member.id();
                if (!group.isRunTime
                        && !members.contains(node)
                        && !checker.nodes().contains(node)) {
                    run.count("former node in a fixed group");
                    run.operator().client().members(group, "remove", node, "");
                }
            }
        });
    }

    /** Hits the repair at any of its steps. */
    private void injectSoon() {
        if (victims.size() == 1
                && !isStriking
                && random.happens(checker.root().committed.voters().size() > 3 ? 0.6 : 0.1)) {
            isStriking = true;
            run.eventQueue().in(0, () -> {
                strike();
                isStriking = false;
            });
            return;
        }
        GroupHistory group = random.oneOf(List.copyOf(before.keySet()));
        run.eventQueue()
                .in(
                        random.between(0, random.oneOf(List.of(SECOND / 20, SECOND, 4 * SECOND))),
                        () -> group.copies.stream()
                                .filter(copy -> copy.runs() && (copy.status.isLeader() || random.happens(0.2)))
                                .findFirst()
                                .ifPresent(copy -> copy.host.crash(random.between(0, 3 * SECOND))));
    }

    /** An empty member cannot start a fixed group that its contact lacks. The manual demands a contact that has it. */
    private void replaceContactWithoutFixedGroup(LifecycleHost host) {
        if (host.contact() == null
                || run.settings().fixedNodes().contains(host.contact().value())) {
            return;
        }
        before.forEach((group, members) -> {
            if (!group.isRunTime
                    && group != checker.root()
                    && members.contains(host.id())
                    && host.copy(group.name) == null) {
                members.voters().stream()
                        .filter(voter -> !victims.contains(run.host(voter)))
                        .findFirst()
                        .ifPresent(contact -> {
                            host.crash(0);
                            host.install(contact, 0);
                        });
            }
        });
    }

    private void followAdvice(LifecycleHost host, boolean mayBeInterrupted) {
        replaceContactWithoutFixedGroup(host);
        if (host.isCondemned() && host.hasWrongData()) {
            moveAside(host, MemoryVolume.DATA);
            return;
        }
        Matcher refused = REFUSED_DIRECTORY.matcher(host.damageThatRefusesStart());
        if (refused.find()) {
            // Some operators move only the shared log, although the message says to move everything.
            boolean isWhole = host.damageThatRefusesStart().contains("whole directory") && random.happens(0.5);
            moveAside(host, isWhole ? MemoryVolume.DATA : Path.of(refused.group(refused.group(1) == null ? 2 : 1)));
            return;
        }
        // A founder of a recovered cluster begins as one of the old cluster again. The doctor says to restart it.
        GroupCopy root = host.copy(checker.root().name);
        if (root != null && root.runs() && NodeInternals.isRecoveredElsewhere(root.node)) {
            host.crash(0);
            return;
        }
        run.lateSenders().skipBar(host);
        RaftClientException failure = repair(host.id(), () -> mayBeInterrupted && random.happens(0.3));
        if (failure != null && failure.code().equals("restart-needed")) {
            moveAside(host, directoryIn(failure.hint()));
        }
    }

    private static Path directoryIn(String advice) {
        Matcher group = DIRECTORY_IN_HINT.matcher(advice);
        return group.find() ? MemoryVolume.DATA.resolve(group.group()) : MemoryVolume.DATA;
    }

    /** Types the repairs and prunes that the shipped {@code doctor} advises. It must not advise giving up a sound member. */
    private void followDoctor() {
        long startNanos = run.eventQueue().now();
        List<Finding> findings = new ArrayList<>();
        run.operatorMachine()
                .execute(
                        "doctor",
                        () -> false,
                        admin -> findings.addAll(admin.examine().findings()));
        List<NodeId> sound = checker.nodes().stream()
                .filter(node -> isSoundSince(run.host(node), startNanos))
                .toList();
        findings.removeIf(finding -> !finding.isProblem());
        for (Finding finding : findings) {
            String advice = finding.adviceForShell();
            String text = finding.what() + ": " + advice;
            run.note(() -> "doctor says: " + text);
            // The advice about zones removes sound voters on purpose.
            boolean givesUp = !finding.what().contains("zone")
                    && GIVING_UP
                            .matcher(advice)
                            .results()
                            .anyMatch(lost -> sound.stream()
                                    .anyMatch(node -> lost.group(1).contains(node.value())));
            checker.require(!givesUp, checker.root(), "doctor advises giving up a sound member", text);
        }
        findings.removeIf(finding -> !COMMAND.matcher(finding.adviceForShell()).find());
        if (!findings.isEmpty()) {
            // One command may outdate the other advice.
            type(random.oneOf(findings).adviceForShell());
        }
    }

    private void type(String advice) {
        for (Matcher command = COMMAND.matcher(advice); command.find(); ) {
            String group = command.group("group");
            String node = command.group("node");
            if (group != null) {
                run.operatorMachine().execute(command.group(), () -> false, admin -> admin.pruneGroup(group, node));
                continue;
            }
            LifecycleHost host = run.host(NodeId.of(node));
            if (advice.contains("stop it, move ") && host.volume().exists(directoryIn(advice))) {
                moveAside(host, directoryIn(advice));
            }
            followAdvice(host, false);
        }
    }

    private boolean isSoundSince(LifecycleHost host, long nanos) {
        return !victims.contains(host)
                && host.isListening()
                && host.copies().stream()
                        .allMatch(
                                copy -> copy.runs() && copy.runsSinceNanos < nanos && !copy.group.hasUnnoticedOldCopy);
    }

    private void moveAside(LifecycleHost host, Path directory) {
        run.count(LifecycleSituation.DIRECTORY_MOVED_ASIDE, true);
        host.moveAside(directory);
        if (directory.equals(MemoryVolume.DATA) || directory.endsWith(Catalog.NAME)) {
            joinIfUsualFlagsFail(host);
        }
    }

    /** Returns whether the voters of a group whose disks were not hit are a majority. */
    private boolean hasIntactQuorum(GroupHistory group) {
        List<NodeId> voters = before.get(group).voters();
        long intact = voters.stream()
                .filter(voter -> !victims.contains(run.host(voter)))
                .count();
        return 2 * intact > voters.size();
    }

    /** Returns what differs from the cluster before the disaster; empty if nothing. */
    private String difference(LifecycleDoctor doctor) {
        for (Map.Entry<GroupHistory, Configuration> entry : before.entrySet()) {
            GroupHistory group = entry.getKey();
            for (Member member : entry.getValue().members()) {
                Member now = group.committed.member(member.id()).orElse(null);
                checker.require(now != null, group, "a member leaves its group during a repair", member.id());
                if (hasIntactQuorum(group) && (now == null || now.kind() != member.kind())) {
                    return member.id() + " has not got its place back in " + group + ": " + group.committed;
                }
            }
            String difference = hasIntactQuorum(group) ? doctor.difference(group) : "";
            if (!difference.isEmpty()) {
                return difference;
            }
        }
        return victims.stream()
                .map(LifecycleHost::id)
                .filter(node ->
                        checker.nodes().contains(node) && !doctor.unlisted(node).isEmpty())
                .map(node -> node + " keeps data that is not its own: " + doctor.unlisted(node))
                .findFirst()
                .orElse("");
    }
}
