package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.Status;
import java.time.Duration;
import java.util.List;

/** The end of some {@link EngineRun}s: all nodes but the first are wiped. While they reach that one, they must bootstrap no group again. */
final class EngineMajorityLoss {
    private EngineMajorityLoss() {}

    static void run(EngineCluster world) {
        SimHost survivor = world.hosts().get(0);
        if (world.hosts().size() < 3 || !world.groups().stream().allMatch(group -> knowsAllDisks(group, survivor))) {
            return;
        }
        world.count(EngineSituation.MAJORITY_WIPED, true);
        List<SimHost> others = world.hosts().subList(1, world.hosts().size());
        others.forEach(SimHost::wipe);
        others.forEach(SimHost::start);
        for (Simulation group : world.groups()) {
            Configuration kept = group.configuration();
            group.observers().add(new Observer() {
                @Override
                public void onIteration(SimServer server, Status before, Status now) {
                    // The survivor may still lead for a moment, and add a node that was no member.
                    boolean isAdded =
                            !kept.contains(server.id()) && now.configuration().logId() == kept.logId();
                    SafetyChecker.require(
                            server.id().equals(survivor.id()) || now.lastIndex() == 0 || isAdded,
                            () -> "empty nodes found a group beside its data: " + server + " has a log");
                }
            });
        }
        world.first().run(Duration.ofSeconds(2));
    }

    private static boolean knowsAllDisks(Simulation group, SimHost survivor) {
        List<Member> members = group.configuration().members();
        return group.areAllMembersUp()
                && group.configuration().contains(survivor.id())
                && group.configurationIndex() > 0
                && members.stream().allMatch(member -> member.incarnation() != 0);
    }
}
