package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.RepairStep;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The last phase of some runs: an operator changes the members, and then rolls one machine back to an image of any age. Removed members
 * boot again, servers restart, and links are cut. In the end the good side must take a write, and a repair must bring the machine back.
 *
 * <p>The old copy may begin a second history within the {@linkplain RollbackLimits limits of the manual}. So this phase follows the
 * check of the clients' results, and {@link ClusterSimulation} does not have it.
 */
final class RollbackPhase {
    private static final long MAX_EVENTS = 40_000;
    private static final int MAX_ATTEMPTS = 60;

    private final Simulation world;
    private final Lots random;
    private final FaultContext fault;
    private final MembershipFaults operator;

    RollbackPhase(Simulation world, Lots random) {
        this.world = world;
        this.random = random;
        this.fault = new FaultContext(world, random, 100, /* leases= */ true, () -> false, world::leader);
        this.operator = new MembershipFaults(fault);
    }

    /** Takes images of some disks during the fault phase; call it before the run. */
    void planImages() {
        for (SimServer server : world.servers()) {
            if (random.happens(0.4)) {
                fault.in(random.between(0, 2_000 * FaultContext.MILLI), server::takeImage);
            }
        }
    }

    void run() {
        world.eventQueue().limit(world.events() + MAX_EVENTS);
        SimServer copy = anyMember();
        if (copy.image().isEmpty()) {
            copy.takeImage();
        }
        if (copy.image().isEmpty() || !world.areAllMembersUp()) {
            return;
        }
        for (long changes = random.between(1, 3); changes > 0; changes--) {
            change(copy);
        }
        for (int tries = 0; tries < 6 && !hasMajorityWithout(copy); tries++) {
            operator.add();
            operator.promote();
            pause(300, 600);
        }
        if (random.happens(0.6)) {
            startAll();
            pause(0, 2_500);
        }
        if (hasMajorityWithout(copy) && copy.image().isPresent()) {
            rollBack(copy);
        }
    }

    private SimServer anyMember() {
        return world.server(random.oneOf(world.configuration().members()).id());
    }

    private void change(SimServer copy) {
        switch ((int) random.between(0, 7)) {
            case 0 -> operator.add();
            case 1 -> operator.demote();
            case 2 -> operator.removeAndAddAgain();
            case 3 -> ProcessFaults.transfer(fault);
            default -> replaceWhileDown(anyMember(), copy);
        }
        world.leader().ifPresent(this::use);
        pause(100, 500);
    }

    /** Replaces a member that is down, so that its disk keeps the old configuration. */
    private void replaceWhileDown(SimServer member, SimServer copy) {
        if (!member.equals(copy) && hasMajorityWithout(member)) {
            MembershipFaults.stop(member);
            operator.add();
            pause(100, 500);
            operator.remove(member.id());
        }
    }

    /** Returns whether the other voters that run are a majority, and no change is in flight. A repair needs that. */
    private boolean hasMajorityWithout(SimServer lost) {
        Configuration members = world.configuration();
        long others = members.voters().stream()
                .map(world::server)
                .filter(voter -> !voter.equals(lost) && voter.isRunning() && !voter.hasOtherDiskThan(members))
                .count();
        return others * 2 > members.voters().size()
                && !members.isJoint()
                && world.servers().stream()
                        .allMatch(one -> one.status().configurationIndex() <= world.configurationIndex());
    }

    private void rollBack(SimServer copy) {
        RollbackLimits limits = new RollbackLimits(world, copy);
        world.observers().add(limits);
        if (random.happens(0.5)) {
            cutOffWithRemovedMembers(copy);
        }
        operator.rollBack(copy);
        boolean isOnlyVoter = copy.status().configuration().voters().equals(List.of(copy.id()));
        if (random.happens(0.6)) {
            copy.campaign();
        }
        for (long rounds = random.between(2, 6); rounds > 0; rounds--) {
            disturb(copy);
            pause(0, 700);
            world.servers().forEach(this::use);
        }
        world.network().heal();
        startAll();
        pause(500, 1_500);
        repair(copy, limits, isOnlyVoter);
    }

    private void cutOffWithRemovedMembers(SimServer copy) {
        Map<Boolean, List<NodeId>> isOld = world.servers().stream()
                .map(SimServer::id)
                .collect(Collectors.partitioningBy(
                        id -> id.equals(copy.id()) || !world.configuration().contains(id)));
        world.network().partition(isOld.getOrDefault(true, List.of()), isOld.getOrDefault(false, List.of()));
        startAll();
    }

    private void disturb(SimServer copy) {
        SimServer server = random.happens(0.3) ? copy : fault.any();
        switch ((int) random.between(0, 5)) {
            case 0 -> world.network().partition(List.of(server.id()), world.othersThan(server.id()));
            case 1 -> world.network().heal();
            case 2 -> server.campaign();
            case 3 -> startAll();
            default -> {
                MembershipFaults.stop(server);
                server.start();
            }
        }
    }

    private void use(SimServer server) {
        var _ = server.submit(Registers.add("n", 1));
        var _ = server.read(Registers.get("n"), Consistency.STALE);
    }

    /** Checks that the good side serves, and that the copy follows it again. Its disk is replaced only if it may have a second history. */
    private void repair(SimServer copy, RollbackLimits limits, boolean wasOnlyVoter) {
        long oldDisk = copy.incarnation();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (!limits.hasGoodMajority()) {
                return;
            }
            Optional<SimServer> leader = world.servers().stream()
                    .filter(server -> server.isLeader() && !limits.leadsSecondHistory(server))
                    .findFirst();
            Optional<CompletableFuture<Applied>> write = leader.map(one -> one.submit(Registers.add("n", 1)));
            pause(200, 400);
            if (write.isEmpty() || !write.get().isDone() || write.get().isCompletedExceptionally()) {
                continue;
            }
            Applied written = write.get().join();
            Optional<Member> member = leader.get().status().configuration().member(copy.id());
            boolean needsDisk = copy.incarnation() == oldDisk && (wasOnlyVoter || !limits.isGood(copy));
            if (member.isEmpty() || (!needsDisk && copy.status().appliedIndex() >= written.index())) {
                return;
            }
            if (needsDisk || member.get().isForgetful()) {
                takeRepairStep(leader.get(), copy, member.get().isBarred(), needsDisk);
            }
        }
        throw new SimulationException("the good side takes no write after a rollback, or " + copy + " does not get it");
    }

    private void takeRepairStep(SimServer leader, SimServer copy, boolean isBarred, boolean needsDisk) {
        if (leader.equals(copy)) {
            var _ = leader.transfer(NodeId.NONE);
            return;
        }
        if (isBarred && needsDisk) {
            MembershipFaults.stop(copy);
            world.wipeToJoin(copy);
            copy.start();
        }
        copy.allowBar();
        RepairStep.Kind kind = isBarred ? RepairStep.Kind.READMIT : RepairStep.Kind.BAR;
        var _ = leader.repair(new RepairStep(kind, copy.id(), 0, /* force= */ true));
    }

    private void startAll() {
        world.servers().stream().filter(server -> !server.isRunning()).forEach(SimServer::start);
    }

    private void pause(long minMillis, long maxMillis) {
        world.run(Duration.ofMillis(random.between(minMillis, maxMillis)));
    }
}
