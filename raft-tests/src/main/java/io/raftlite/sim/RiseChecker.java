package io.raftlite.sim;

import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Asks for the rises of a {@link RandomRun}, and checks that the version rises when it must, and only when it may. */
final class RiseChecker implements Observer {
    private final Simulation world;
    private final Releases releases;
    private final Lots random;

    /** The highest version that any process of each server has known. */
    private final Map<NodeId, Integer> highestKnown = new TreeMap<>();

    /** The terms whose leader has restored a snapshot. */
    private final Set<Long> termsAfterRestore = new TreeSet<>();

    private int lowestKnown = Integer.MAX_VALUE;
    private int requested;
    private long checkedIndex;
    private boolean hasCommands;

    RiseChecker(Simulation world, Releases releases, Lots random) {
        this.world = world;
        this.releases = releases;
        this.random = random;
    }

    /** Asks for a version as an operator, or by a command that needs it. A driver must refuse that command. */
    void request(SimServer server, int version) {
        boolean isCommand =
                server.isRunning() && server.machine().declaredVersions().isPresent() && random.happens(0.5);
        if (!isCommand || releases.asksMembers()) {
            requested = Math.max(requested, version);
        }
        if (isCommand) {
            var _ = server.submit(VersionedRegisters.commandOf(version));
        } else {
            Rollout.request(server, version);
        }
    }

    @Override
    public void onIteration(SimServer server, Status before, Status now) {
        int known = VersionModel.knownTo(server.machine()).latest();
        highestKnown.merge(server.id(), known, Math::max);
        lowestKnown = Math.min(lowestKnown, known);
        if (now.isLeader() && world.checker().hasRestored(server.id())) {
            termsAfterRestore.add(now.term());
        }
        CommittedLog log = world.committedLog();
        for (long index : log.between(checkedIndex, Long.MAX_VALUE)) {
            checkedIndex = index;
            int version = log.versions().at(index);
            if (hasCommands && log.versions().risesAt(index)) {
                requireCause(index, version);
            } else if (!hasCommands && log.command(index).isPresent()) {
                hasCommands = true;
                boolean isTooLow = version < lowestKnown
                        && highestKnown.values().stream().allMatch(highest -> highest == lowestKnown);
                boolean isExcused =
                        isTooLow && termsAfterRestore.contains(log.entry(index).term());
                world.coverage().count(Situation.SNAPSHOT_BEFORE_FIRST_RISE, isExcused ? 1 : 0);
                SafetyChecker.require(
                        !isTooLow || isExcused,
                        "a new group does not run its oldest rules: its first command has version " + version
                                + ", and every process has known " + lowestKnown);
            }
        }
    }

    private void requireCause(long index, int version) {
        SafetyChecker.require(
                version <= requested,
                "only an operator or a client causes a rise: nobody has asked for version " + version);
        for (Member member : world.committedLog().configurationAt(index).members()) {
            SafetyChecker.require(
                    !releases.asksMembers() || highestKnown.getOrDefault(member.id(), 0) >= version,
                    "a rise needs every member: " + member.id() + " has never known version " + version);
        }
    }
}
