package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.replica.Replica;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Which release of a program with versions is installed at each simulated server. A {@link Rollout} changes that. */
final class Releases {
    private final StateMachine later;
    private final Optional<StateMachine> earlier;
    private final Set<NodeId> onEarlier = new TreeSet<>();

    /** The latest version of the release that has founded the log on a disk, by its incarnation. A member keeps that beside its data. */
    private final Map<Long, Integer> foundedWith = new HashMap<>();

    private boolean asksMembers = true;

    /** The machines are only asked for what does not depend on their state. */
    Releases(StateMachine later, Optional<StateMachine> earlier, List<NodeId> founders, Lots random) {
        this.later = later;
        this.earlier = earlier;
        if (earlier.isPresent()) {
            double share = random.oneOf(List.of(1.0, 1.0, 1.0, 0.5, 0.0));
            founders.stream().filter(id -> random.happens(share)).forEach(onEarlier::add);
        }
    }

    int latest() {
        return VersionModel.knownTo(later).latest();
    }

    Optional<Versions> ofEarlier() {
        return earlier.flatMap(StateMachine::declaredVersions);
    }

    boolean isEarlier(NodeId server) {
        return onEarlier.contains(server);
    }

    /** Installs the later release for the next start, and returns whether that is a change. */
    boolean upgrade(NodeId server) {
        return onEarlier.remove(server);
    }

    /** Installs the earlier release for the next start, and returns whether that is a change. */
    boolean rollBack(NodeId server) {
        return earlier.isPresent() && onEarlier.add(server);
    }

    /** Returns whether a leader of the earlier release would append a command without knowing the version that it needs. */
    boolean passesEarlier(ByteBuffer command) {
        return earlier.filter(machine -> new MachineHarness(machine, false).accepts(MachineHarness.bytes(command)))
                .isPresent();
    }

    /** Makes the servers raise the version as drivers do, which cannot ask. Call it before their start. */
    void askNobody() {
        asksMembers = false;
    }

    boolean asksMembers() {
        return asksMembers;
    }

    /** Gives a replica what a node would. */
    void prepare(Simulation world, RaftConfig config, Replica replica) {
        int own = replica.versionStatus()
                .map(status -> status.declared().latest())
                .orElse(0);
        if (!config.joined() && replica.status().lastIndex() == 0) {
            foundedWith.put(config.incarnation(), own);
        }
        replica.markNewGroup(foundedWith.getOrDefault(config.incarnation(), 0) == own);
        if (asksMembers) {
            replica.pollVersionsWith(new SimVersionPoll(world, config.self(), new Lots(config.seed(), "polls")));
        }
    }
}
