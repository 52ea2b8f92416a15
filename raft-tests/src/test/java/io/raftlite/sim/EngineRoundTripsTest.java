package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.node.SimulatedEngine;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import io.raftlite.sim.jvm.EngineClassLoader;
import io.raftlite.sim.jvm.SimJvm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the round trips of operations on the production engine and its links, in virtual time. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EngineRoundTripsTest {
    private static final long SEED = 1;

    private final ClassLoader loader = new EngineClassLoader(Map.of());

    @ParameterizedTest
    @CsvSource(textBlock = """
            submit,  leader,   1
            submit,  follower, 2
            request, leader,   1
            request, follower, 2
            read,    leader,   1
            read,    follower, 1
            """)
    @SuppressWarnings("unchecked")
    void an_operation_takes_the_fewest_round_trips(String operation, String role, double fewest) throws Exception {
        var run = (BiFunction<String, String, List<Double>>)
                loader.loadClass(Run.class.getName()).getConstructor().newInstance();

        List<Double> roundTrips = run.apply(operation, role);

        assertThat(roundTrips)
                .as("p90 alone, and with random arrivals; seed " + SEED)
                .allSatisfy(p90 -> assertThat(p90).isBetween(fewest, fewest + 0.15));
    }

    /** Runs inside the {@link EngineClassLoader}. */
    public static final class Run implements BiFunction<String, String, List<Double>> {
        private static final Duration ROUND_TRIP = Duration.ofMillis(40);

        @Override
        public List<Double> apply(String operation, String role) {
            SimJvm.reset();
            EngineCluster world = new EngineCluster(SEED, SlowLinkTest.Run.settings(1), Limits.NONE);
            world.hosts().forEach(SimHost::start);
            world.each(SlowLinkTest.Run::elect);
            Simulation group = world.first();
            group.faults(Faults.NEARBY.withDelay(ROUND_TRIP.dividedBy(2), ROUND_TRIP.dividedBy(2)));
            GroupProcess node = world.process(group, NodeId.of(role.equals("leader") ? "A" : "B"))
                    .orElseThrow();

            List<Double> alone = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                alone.add(await(group, measure(node, operation, 0)));
            }
            Random random = new Random(SEED);
            List<CompletableFuture<Double>> together = new ArrayList<>();
            for (int thread = 0; thread < 120; thread++) {
                group.run(Duration.ofNanos((long) (random.nextExponential() * ROUND_TRIP.toNanos() / 10)));
                together.add(measure(node, operation, thread));
            }
            return List.of(
                    p90(alone),
                    p90(together.stream().map(result -> await(group, result)).toList()));
        }

        private static CompletableFuture<Double> measure(GroupProcess node, String operation, int thread) {
            Simulation group = node.context().group();
            long startNanos = group.now();
            return node.call(engine -> begin(engine, operation, thread))
                    .thenApply(applied -> (double) (group.now() - startNanos) / ROUND_TRIP.toNanos());
        }

        private static CompletableFuture<Applied> begin(SimulatedEngine engine, String operation, int thread) {
            return switch (operation) {
                case "submit" -> engine.submitFrom(thread, Registers.add("n", 1));
                case "request" -> engine.requests().execute("", Registers.add("n", 1), new Origin.Anonymous());
                case "read" -> engine.program().read(Registers.get("n"));
                default -> throw new IllegalArgumentException(operation);
            };
        }

        private static double await(Simulation group, CompletableFuture<Double> result) {
            group.awaitUntil("the operation has a result", result::isDone);
            return result.join();
        }

        private static double p90(List<Double> values) {
            return values.stream().sorted().toList().get(values.size() * 9 / 10);
        }
    }
}
