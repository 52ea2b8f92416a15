package io.raftlite.sim;

import io.raftlite.ConfigurationChange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * D replaces B, which is down. A is rolled back, and commits a second history with B, until its log is as long as C's. When C calls
 * again, only the entry before the append shows the fork. Random runs seldom make two histories of one length.
 */
public final class ForkedLogScenario {
    private ForkedLogScenario() {}

    /** Throws a {@link SimulationException} if A continues its history with that of C. */
    public static void run() {
        Simulation world =
                Simulation.of(3).admission(SimAdmission.Mode.PER_REQUEST).start();
        world.observers().add(new OutdatedChecker(world));
        SimServer copy = world.server("A");
        SimServer removed = world.server("B");
        SimServer good = world.server("C");
        good.campaign();
        world.awaitUntil("C leads", good::isLeader);
        world.run(Duration.ofSeconds(1));
        copy.takeImage();
        removed.crash();
        SimServer added = world.add("D");
        change(world, good, new ConfigurationChange.Add(added.id(), "D", true));
        change(world, good, new ConfigurationChange.Remove(removed.id()));
        // The second history must not use the last term of the first.
        for (int round = 0; round < 2; round++) {
            transfer(world, good, added);
            transfer(world, added, good);
        }

        world.observers().add(new RollbackLimits(world, copy));
        world.network().partition(List.of(copy.id(), removed.id()), List.of(good.id(), added.id()));
        copy.crash();
        copy.restoreImage();
        copy.start();
        removed.start();
        world.awaitUntil("the old majority elects", () -> copy.isLeader() || removed.isLeader());
        SimServer rival = copy.isLeader() ? copy : removed;
        long length = good.status().lastIndex();
        while (rival.status().lastIndex() < length) {
            var _ = world.await(rival.submit(ByteBuffer.allocate(1)));
        }
        world.awaitUntil("A has committed as much as C", () -> copy.status().commitIndex() == length);

        world.network().heal(good.id(), copy.id());
        world.network().heal(copy.id(), good.id());
        var _ = good.submit(ByteBuffer.allocate(1));
        world.awaitUntil("A halts", () -> !copy.isRunning());
    }

    private static void change(Simulation world, SimServer leader, ConfigurationChange.Step step) {
        var _ = world.await(leader.change(ConfigurationChange.of(step)));
        world.run(Duration.ofSeconds(1));
    }

    private static void transfer(Simulation world, SimServer from, SimServer to) {
        var _ = world.await(from.transfer(to.id()));
        world.run(Duration.ofSeconds(1));
    }
}
