package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimSockets;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes images of the machines during a whole {@link LifecycleRun}, and rolls a machine back to an image of any age. */
final class LifecycleRollbacks {
    /** What an operator does right after an image, because the random operations seldom leave these cases. */
    enum Change {
        /** Another node fails, and is replaced. It keeps its disk. */
        REPLACE,
        MOVE,
        GROW,
        DELETE,
        CREATE_AGAIN
    }

    private static final String GROUP = "imaged";
    private static final Duration WAIT = Duration.ofSeconds(20);

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final LifecycleWorkload workload;
    private final Lots random;
    private final List<MachineImage> images = new ArrayList<>();

    LifecycleRollbacks(LifecycleRun run, LifecycleWorkload workload, Lots random) {
        this.run = run;
        this.checker = run.checker();
        this.workload = workload;
        this.random = random;
    }

    /** Called once a second. */
    void tick() {
        run.hosts().stream().filter(host -> random.happens(0.02)).forEach(this::take);
    }

    /** Often takes an image of the machine that commits a configuration, because the next one may follow within milliseconds. */
    void committed(GroupCopy copy) {
        if (random.happens(copy.group.committed.voters().size() == 1 ? 0.7 : 0.1)) {
            take(copy.host);
        }
    }

    /** Drops all images, because a recovery or a new cluster has ended their logs. {@link LifecycleRecovery} brings such disks back. */
    void forgetImages() {
        images.clear();
    }

    private Optional<MachineImage> take(LifecycleHost host) {
        if (host.copies().isEmpty()
                || host.isDamaged()
                || run.recovery().isRecovering()
                || !host.copies().stream().allMatch(copy -> copy.isKept() && copy.group.isOfFirstLog(copy))) {
            return Optional.empty();
        }
        MachineImage image = host.image(random.next());
        images.add(image);
        return Optional.of(image);
    }

    /** Returns an image of a machine: the oldest, one from this moment, or any other. */
    MachineImage imageOf(LifecycleHost host) {
        List<MachineImage> own =
                images.stream().filter(image -> image.host() == host).toList();
        if (own.isEmpty() || random.happens(0.2)) {
            return host.image(random.next());
        }
        return random.happens(0.3) ? own.get(0) : random.oneOf(own);
    }

    /** Returns an image from before a change, which it makes itself in most runs. Blocks. */
    Optional<MachineImage> imageBeforeChange() {
        LifecycleHost founder = run.host(NodeId.of(run.settings().founderIds().get(0)));
        if (run.settings().founders() == 1 && founder.isInstalled() && random.happens(0.4)) {
            return Optional.of(imageOf(founder));
        }
        List<NodeId> others = new ArrayList<>(checker.root().committed.voters());
        LifecycleHost host = run.host(removeAny(others));
        Change change = run.settings().isPlain() || random.happens(0.15)
                ? Change.REPLACE
                : random.oneOf(List.of(Change.values()));
        Optional<MachineImage> image =
                change == Change.REPLACE ? replace(host, others) : changeGroup(change, host, others);
        image.ifPresent(taken -> run.count("image before " + change));
        return image;
    }

    private NodeId removeAny(List<NodeId> nodes) {
        return nodes.remove((int) random.between(0, nodes.size() - 1L));
    }

    private Optional<MachineImage> replace(LifecycleHost host, List<NodeId> others) {
        // One old copy and one removed node are a majority only of three.
        while (others.size() > 2 && random.happens(0.8)) {
            run.operator().client().members(checker.root(), "demote", removeAny(others), "");
        }
        LifecycleHost failed = run.host(removeAny(others));
        if (run.operator().liveGroups().stream()
                .noneMatch(group -> group.lacksMajority(node -> !node.equals(failed.id())))) {
            failed.hold();
        }
        writeAt(host);
        Optional<MachineImage> image = take(host);
        run.operator().addNode().ifPresent(successor -> replace(failed.id().value(), successor));
        boolean isReplaced = checker.isRemoved(failed.id());
        // Else it boots only after the rollback.
        if (!isReplaced || random.happens(0.7)) {
            failed.release();
        }
        return image.filter(taken -> isReplaced);
    }

    private void replace(String old, NodeId successor) {
        URI url = SimSockets.address(successor);
        run.operatorMachine().execute("replace " + old, () -> false, admin -> {
            if (run.settings().isPlain()) {
                admin.replace(old, successor.value(), url, WAIT);
            } else {
                admin.replaceNode(old, successor.value(), url, WAIT, step -> run.note(() -> step));
            }
        });
    }

    private Optional<MachineImage> changeGroup(Change change, LifecycleHost host, List<NodeId> others) {
        LifecycleClient client = run.operator().client();
        List<NodeId> three = List.of(host.id(), removeAny(others), removeAny(others));
        boolean isAlone = change == Change.GROW || (change == Change.MOVE && others.isEmpty()) || random.happens(0.5);
        if (!client.create(GROUP, isAlone ? List.of(host.id()) : three)) {
            return Optional.empty();
        }
        writeAt(host);
        Optional<MachineImage> image = take(host);
        GroupHistory group =
                run.operator().history(checker.catalogs().latest().group(GROUP).orElseThrow());
        boolean isDone = switch (change) {
            case MOVE -> client.move(GROUP, host.id().value(), (isAlone ? three.get(1) : others.get(0)).value());
            case GROW -> three.stream().skip(1).allMatch(node -> client.members(group, "add", node, ""));
            case CREATE_AGAIN -> client.delete(GROUP) && client.create(GROUP, three);
            default -> client.delete(GROUP);
        };
        return image.filter(taken -> isDone);
    }

    private void writeAt(LifecycleHost host) {
        workload.writeAt(host);
        run.threads().sleep(random.between(0, 3 * SECOND));
    }

    /** Rolls a machine back. Removed nodes boot before or after that, and the operator may come late. Blocks. */
    void rollBack(MachineImage image) {
        List<LifecycleHost> outdated = new ArrayList<>(run.hosts());
        outdated.removeIf(host -> host == image.host() || !host.isInstalled() || !checker.isRemoved(host.id()));
        long proofNanos = checker.oldCopies().proofNanos() + 4 * SECOND;
        if (!outdated.isEmpty() && random.happens(0.7)) {
            run.threads().sleep(proofNanos);
        }
        image.host().rollBack(image);

        outdated.forEach(host -> run.eventQueue().in(random.between(0, proofNanos), host::release));
        outdated.add(image.host());
        if (random.happens(0.15)) {
            restart(outdated);
        }
        if (random.happens(0.6)) {
            run.threads().sleep(proofNanos + random.between(0, 5 * SECOND));
            if (random.happens(0.7)) {
                restart(outdated);
            }
        }
    }

    /** Restarts machines, mostly out of reach of the others, so that they know only what their disks say. */
    private void restart(List<LifecycleHost> hosts) {
        long nanos = random.between(3, 5) * run.settings().electionTimeout().toNanos();
        if (random.happens(0.7)) {
            run.nemesis().partition(hosts, nanos);
        }
        for (LifecycleHost host : hosts) {
            run.count(
                    LifecycleSituation.RESTART_AFTER_PROOF,
                    host.copies().stream().anyMatch(checker.oldCopies()::hasProof));
            host.crash(0);
        }
        run.threads().sleep(nanos);
    }
}
