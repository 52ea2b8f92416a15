package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.jvm.EngineClassLoader;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimWorld;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleBiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower catches up over 1 Mbit/s, on the production engine and its links. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SlowLinkTest {
    /** The runs share it, so that the engine is loaded and compiled once. */
    private final ClassLoader loader = new EngineClassLoader(Map.of());

    @ParameterizedTest
    @CsvSource({"1, 25", "20, 15", "1, 300", "20, 60"})
    @Tag("long")
    @SuppressWarnings("unchecked")
    void catching_up_costs_little_more_than_the_missing_bytes(int groups, int commands) throws Exception {
        var run = (ToDoubleBiFunction<Integer, Integer>)
                loader.loadClass(Run.class.getName()).getConstructor().newInstance();

        double ratio = run.applyAsDouble(groups, commands);

        System.out.printf(
                "%d groups that missed %d commands each were sent %.2f times their bytes%n", groups, commands, ratio);
        assertThat(ratio).isBetween(1.0, 1.5);
    }

    /** Runs inside the {@link EngineClassLoader}. Returns all bytes on the link, heartbeats too, divided by the missing ones. */
    public static final class Run implements ToDoubleBiFunction<Integer, Integer> {
        private static final NodeId LEADER = NodeId.of("A");
        private static final NodeId OTHER = NodeId.of("B");
        private static final NodeId SLOW = NodeId.of("C");
        private static final long BYTES_PER_SECOND = 125_000;
        private static final int COMMAND_BYTES = 20_000;

        @Override
        public double applyAsDouble(Integer groups, Integer commands) {
            SimJvm.reset();
            EngineCluster world = new EngineCluster(1, settings(groups), Limits.NONE);
            world.hosts().forEach(SimHost::start);
            world.each(Run::elect);
            List<Simulation> lagging = world.groups().stream()
                    .filter(group -> group.configuration().contains(SLOW))
                    .toList();

            world.network().partition(List.of(LEADER, OTHER), List.of(SLOW));
            ByteBuffer command = Registers.padded(Registers.add("n", 1), COMMAND_BYTES);
            for (Simulation group : lagging) {
                for (int i = 0; i < commands; i++) {
                    group.await(group.server(LEADER).submit(command.duplicate()));
                }
            }
            world.first().run(Duration.ofSeconds(6));
            // The cut has outlasted the connections, so their bytes are lost.
            world.sockets().ended(world.host(SLOW).jvm(), true);
            world.network().heal();
            world.network().bandwidth(LEADER, SLOW, BYTES_PER_SECOND);
            for (int seconds = 0; seconds < 400 && !lagging.stream().allMatch(Simulation::isConverged); seconds++) {
                world.first().run(Duration.ofSeconds(1));
            }

            SafetyChecker.require(lagging.stream().allMatch(Simulation::isConverged), "the follower stays behind");
            double missingBytes = (double) lagging.size() * commands * COMMAND_BYTES;
            return world.network().link(LEADER, SLOW).narrowBytes() / missingBytes;
        }

        static EngineSettings settings(int groups) {
            MemoryVolume.Sizes sizes = new MemoryVolume.Sizes(1 << 20, 1 << 20, 1 << 20, Duration.ofSeconds(1));
            return new EngineSettings(
                    3,
                    groups,
                    false,
                    false,
                    Faults.NEARBY,
                    sizes,
                    20_000,
                    0,
                    new SimWorld.Connections(65_536, 0, 0),
                    0);
        }

        static void elect(Simulation group) {
            group.awaitCalm();
            SimServer leader = group.awaitLeader();
            if (!leader.id().equals(LEADER)) {
                group.await(leader.transfer(LEADER));
                group.awaitUntil("A leads", group.server(LEADER)::isLeader);
            }
            group.awaitCalm();
        }
    }
}
