package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.RepairStep;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Injects membership faults: random configuration changes, and disks that are lost, damaged, or replaced by an old
 * copy.
 *
 * <p>A disk is lost or damaged only while every log has the same configuration, and it binds that disk to its server.
 * Before that, an empty disk would look like a first start. The only initial member gets an empty disk only in a repair,
 * and is then started to join, because it would found a new cluster. Until the server was repaired, or removed and added again, no
 * other server is removed or barred, and no other disk is lost or damaged.
 */
final class MembershipFaults {
    private static final int MAX_SERVERS = 7;
    private static final long MILLI = FaultContext.MILLI;

    private final FaultContext fault;
    private final Simulation world;
    private final Lots random;

    MembershipFaults(FaultContext fault) {
        this.fault = fault;
        this.world = fault.world();
        this.random = fault.random();
    }

    private Configuration configuration() {
        return world.configuration();
    }

    private <T> Optional<T> any(List<T> some) {
        return some.isEmpty() ? Optional.empty() : Optional.of(some.get((int) random.between(0, some.size() - 1L)));
    }

    private Optional<Member> anyMember(Member.Kind kind) {
        return any(configuration().members().stream()
                .filter(member -> member.kind() == kind)
                .toList());
    }

    /**
     * Returns whether any server is paused; a paused one may still execute a requested membership change much later.
     */
    private boolean isAnyonePaused() {
        return world.servers().stream().anyMatch(SimServer::isPaused);
    }

    private boolean isAnyoneForeign() {
        return world.servers().stream().anyMatch(server -> server.hasOtherDiskThan(configuration()));
    }

    /** Requests a membership change from a server that considers itself the leader. Most callers ignore the result. */
    private Optional<CompletableFuture<Applied>> change(ConfigurationChange.Step... steps) {
        long expected = random.happens(0.3) ? world.configurationIndex() : 0;
        return any(world.servers().stream().filter(SimServer::isLeader).toList())
                .map(leader -> leader.change(new ConfigurationChange(List.of(steps), expected, false)));
    }

    private ConfigurationChange.Step addition(NodeId id) {
        return new ConfigurationChange.Add(id, id.value(), random.happens(0.7));
    }

    /** Returns a server that is not a member: a removed one, or a new one if there are not too many. */
    private Optional<NodeId> outsider() {
        Optional<NodeId> known = any(world.servers().stream()
                .map(SimServer::id)
                .filter(id -> !configuration().contains(id))
                .toList());
        if (known.isPresent() || world.servers().size() >= MAX_SERVERS) {
            return known;
        }
        String id = String.valueOf((char) ('A' + world.servers().size()));
        return Optional.of(world.add(id).id());
    }

    void add() {
        outsider().ifPresent(id -> {
            var _ = change(addition(id));
        });
    }

    void remove() {
        if (!isAnyoneForeign() && configuration().members().size() > 2) {
            any(configuration().members()).ifPresent(member -> {
                var _ = change(new ConfigurationChange.Remove(member.id()));
            });
        }
    }

    void removeLeader() {
        if (!isAnyoneForeign() && configuration().voters().size() > 1) {
            world.leader().ifPresent(leader -> {
                var _ = change(new ConfigurationChange.Remove(leader.id()));
            });
        }
    }

    void promote() {
        anyMember(Member.Kind.LEARNER).ifPresent(learner -> {
            var _ = change(new ConfigurationChange.Promote(learner.id()));
        });
    }

    void demote() {
        if (!isAnyoneForeign()) {
            anyMember(Member.Kind.VOTER).ifPresent(voter -> {
                var _ = change(new ConfigurationChange.Demote(voter.id()));
            });
        }
    }

    void replace() {
        if (!isAnyoneForeign()) {
            any(configuration().members())
                    .ifPresent(member -> outsider().ifPresent(id -> {
                        var _ = change(new ConfigurationChange.Remove(member.id()), addition(id));
                    }));
        }
    }

    /** Asks for the removal of a member. */
    void remove(NodeId id) {
        var _ = change(new ConfigurationChange.Remove(id));
    }

    /** Changes the address of a member; sometimes to one that is in use, which must be refused. */
    void move() {
        any(configuration().members())
                .ifPresent(member -> any(configuration().members()).ifPresent(other -> {
                    String address =
                            random.happens(0.2) ? other.address() : member.id().value() + ":" + random.between(1, 9);
                    var _ = change(new ConfigurationChange.Move(member.id(), address))
                            .map(result -> result.thenAccept(
                                    applied -> world.coverage().count(Situation.MEMBER_MOVED)));
                }));
    }

    /** Removes a server and adds it again at once, possibly before it learns of either; or repairs it. */
    void removeAndAddAgain() {
        if (random.happens(0.3)) {
            repairSoundMember();
        } else if (!isAnyoneForeign() && configuration().members().size() > 2) {
            any(configuration().members()).ifPresent(member -> removeAndAddAgain(member.id()));
        }
    }

    private void removeAndAddAgain(NodeId id) {
        change(new ConfigurationChange.Remove(id)).ifPresent(result -> {
            var _ = result.thenAccept(applied -> addAgain(id, 10));
        });
    }

    private void addAgain(NodeId id, int tries) {
        if (tries == 0 || configuration().contains(id)) {
            return;
        }
        world.eventQueue().in(random.between(0, 200 * MILLI), () -> {
            var _ = change(addition(id));
            addAgain(id, tries - 1);
        });
    }

    /** Replaces a server's disk with an empty one; the server is brought back after a while. */
    void wipe() {
        serverToWipe().ifPresent(server -> {
            stop(server);
            replaceDisk(server);
        });
    }

    /**
     * Damages a server's disk. The server refuses to start until an operator has wiped the disk.
     */
    void flip() {
        serverToWipe().ifPresent(server -> {
            stop(server);
            boolean flipped = server.flip();
            server.start();
            if (flipped) {
                world.eventQueue().in(random.between(0, 1_000 * MILLI), () -> replaceDisk(server));
            }
        });
    }

    /**
     * Starts a server on an earlier copy of its disk, as if the image of its machine was restored. The image is that of an earlier fault
     * of this kind, if there was one. If a leader finds out that entries are missing, the server is brought back, with or without this
     * disk.
     */
    void restoreImage() {
        world.servers().stream().filter(server -> server.image().isEmpty()).forEach(SimServer::takeImage);
        SimServer server = fault.any();
        fault.in(random.between(0, random.oneOf(List.of(300, 2_000)) * MILLI), () -> restoreImage(server, 20));
    }

    /** Starts a server on the image that it has, if all guarantees hold then, and returns whether it did. */
    boolean tryRestoreImage(SimServer server) {
        boolean isSafe = hasHarmlessImage(server) && mayForget(server);
        if (isSafe) {
            restoreImage(server, 0);
        }
        return isSafe;
    }

    private void restoreImage(SimServer server, int tries) {
        if (!hasHarmlessImage(server)) {
            server.takeImage();
        } else if (mayForget(server)) {
            rollBack(server);
            readmit(server, 10);
            return;
        }
        if (tries > 0) {
            fault.in(random.between(0, 300 * MILLI), () -> restoreImage(server, tries - 1));
        }
    }

    /** Restarts a server on its image, whatever that has forgotten. */
    void rollBack(SimServer server) {
        stop(server);
        world.othersThan(server.id()).forEach(peer -> world.network().reset(server.id(), peer));
        server.restoreImage();
        server.storage().faults(world.faults());
        if (world.committedLog().versions().risesAfter(server.storage().last().index())) {
            world.coverage().count(Situation.IMAGE_BEFORE_RISE);
        }
        if (server.storage().durableConfigurationIndex() < world.configurationIndex()) {
            world.coverage().count(Situation.OLD_CONFIGURATION_RESTORED);
        }
        server.start();
    }

    /** Returns whether a server has an image on which it cannot elect itself alone. */
    private boolean hasHarmlessImage(SimServer server) {
        return server.image()
                .map(SimStorage::last)
                .filter(world.committedLog()::contains)
                .map(last -> world.committedLog().configurationAt(last.index()))
                .filter(old -> !old.voters().equals(List.of(server.id())))
                .isPresent();
    }

    /**
     * Returns whether all guarantees hold if a server is rolled back now. The others trust the server until a leader notices the loss.
     * So all of them must have the entries that it loses, and each election in which it has voted since must be decided. The {@link
     * RollbackPhase} has no such conditions.
     */
    private boolean mayForget(SimServer server) {
        EntryId last = server.storage().last();
        HardState promised = server.storage().issuedState();
        return isLossTolerated()
                && configuration().contains(server.id())
                && last.index() <= world.committed()
                && configuration().members().stream()
                        .map(member -> world.server(member.id()))
                        .allMatch(other -> other.storage().durableLog().holds(last))
                && (promised.term() == last.term()
                        || server.image().orElseThrow().durableState().equals(promised));
    }

    private void readmit(SimServer server, int tries) {
        fault.in(random.between(100 * MILLI, 500 * MILLI), () -> {
            if (configuration().member(server.id()).filter(Member::isForgetful).isPresent()) {
                world.coverage().count(Situation.FORGETFUL_REFUSED);
                if (random.happens(0.5)) {
                    stop(server);
                    replaceDisk(server);
                } else {
                    restore(server, 10);
                }
            } else if (tries > 0 && server.hasOtherDiskThan(configuration())) {
                readmit(server, tries - 1);
            }
        });
    }

    static void stop(SimServer server) {
        if (server.isRunning()) {
            server.crash();
        }
    }

    private void replaceDisk(SimServer server) {
        if (world.isOnlyInitialVoter(server.id())) {
            world.wipeToJoin(server);
        } else {
            server.wipe();
        }
        server.start();
        restoreLater(server);
    }

    /** After a delay, repairs a server that has lost its disk, or removes it and adds it again. */
    void restoreLater(SimServer server) {
        world.eventQueue().in(random.between(0, 1_000 * MILLI), () -> restore(server, 10));
    }

    /** Returns whether one disk may be lost without losing committed entries. */
    boolean isLossTolerated() {
        return configuration().members().stream().allMatch(member -> member.incarnation() != 0)
                && !isAnyoneForeign()
                && configuration().voters().size() >= 3
                && world.isConfigurationStable()
                && !isAnyonePaused();
    }

    private Optional<SimServer> serverToWipe() {
        return any(isLossTolerated() ? configuration().members() : List.<Member>of())
                .filter(member -> !world.isOnlyInitialVoter(member.id()))
                .map(member -> world.server(member.id()));
    }

    /** Repairs a member that has kept its disk, as an operator does whose node has reported damage. */
    private void repairSoundMember() {
        serverToWipe().ifPresent(server -> {
            repair(server, 4);
            restoreLater(server);
        });
    }

    /** Takes the next step at any server that considers itself the leader, by what that one knows, and goes on if it succeeds. */
    private void repair(SimServer server, int stepsLeft) {
        SimServer leader = any(world.servers().stream()
                        .filter(SimServer::isLeader)
                        .toList())
                .orElse(null);
        if (leader == null || stepsLeft == 0) {
            return;
        }
        Status status = leader.status();
        boolean isBarred = status.configuration()
                .member(server.id())
                .filter(Member::isBarred)
                .isPresent();
        if (!isBarred && !server.hasOtherDiskThan(configuration()) && isAnyoneForeign()) {
            // This step is late. To bar a sound member now would take a second disk away.
            return;
        }
        server.allowBar();
        RepairStep.Kind kind = isBarred ? RepairStep.Kind.READMIT : RepairStep.Kind.BAR;
        var _ = leader.repair(new RepairStep(kind, server.id(), status.configurationIndex(), /* force= */ true))
                .thenAccept(applied -> {
                    if (isBarred) {
                        world.coverage().count(Situation.MEMBER_REPAIRED);
                    } else {
                        world.eventQueue().in(random.between(0, 200 * MILLI), () -> repair(server, stepsLeft - 1));
                    }
                });
    }

    private void restore(SimServer server, int tries) {
        if (tries > 0 && server.hasOtherDiskThan(configuration())) {
            if (random.happens(0.3)) {
                removeAndAddAgain(server.id());
            } else {
                repair(server, 4);
            }
            world.eventQueue().in(random.between(100 * MILLI, 500 * MILLI), () -> restore(server, tries - 1));
        }
    }
}
