package io.raftlite.sim;

import io.raftlite.sim.jvm.EngineClassLoader;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs seeds of the engine behind an {@link EngineClassLoader}, one at a time. Only classes of the JDK can be shared
 * with that loader, so results are maps and strings.
 */
public final class EngineSeedRunner {
    private static final int SHRINKING_RUNS = 30;
    private static final String REPLAY = "replay it: mvn -pl raft-tests -am verify -Dtest=EngineFaultsTest ";

    private final Class<?> entryPoint;

    /** @param mutated classes to load instead of the compiled ones, by name */
    public EngineSeedRunner(Map<String, byte[]> mutated) {
        try {
            this.entryPoint = new EngineClassLoader(mutated).loadClass(EntryPoint.class.getName());
        } catch (ClassNotFoundException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Returns the violation of a seed; an empty string if there is none. */
    public String violation(long seed) {
        return call("violation", seed);
    }

    /** Returns the counts of a run, with 1 for each situation that it reached; empty if it has failed. */
    Map<String, Long> counts(long seed) {
        return call("counts", seed);
    }

    /** Shrinks a failed run, and returns its last events and the command that repeats it. */
    String failureReport(long seed) {
        return call("failureReport", seed);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private <T> T call(String method, long seed) {
        try {
            return (T) entryPoint.getMethod(method, long.class).invoke(null, seed);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("seed " + seed + " has broken the simulator", failure);
        }
    }

    /** The methods that are called by reflection inside the {@link EngineClassLoader}. */
    public static final class EntryPoint {
        private EntryPoint() {}

        /** Returns the plan of a seed, or the shorter one that the system properties ask for. */
        private static RunPlan plan(long seed) {
            return RunPlan.requested(System::getProperty)
                    .filter(plan -> plan.seed() == seed)
                    .orElseGet(() -> RunPlan.of(seed));
        }

        public static String violation(long seed) {
            return EngineRun.failure(plan(seed))
                    .map(SimulationException::getMessage)
                    .orElse("");
        }

        public static Map<String, Long> counts(long seed) {
            Map<String, Long> counts = new TreeMap<>();
            try {
                EngineRun.Report report = EngineRun.of(plan(seed));
                counts.put("runs", 1L);
                counts.put("groups", (long) report.groups());
                counts.put("events", report.events());
                counts.put("writes", report.acknowledged());
                counts.put("failovers", report.failovers());
                counts.put("hash", report.traceHash());
                report.reached().forEach(situation -> counts.put(situation.name(), 1L));
                return Collections.unmodifiableMap(counts);
            } catch (SimulationException failure) {
                System.out.println("seed " + seed + ": "
                        + failure.getMessage().lines().findFirst().orElse(""));
                return Map.of();
            }
        }

        public static String failureReport(long seed) {
            RunPlan shrunk = Shrinker.shrink(plan(seed), EngineRun::failure, SHRINKING_RUNS)
                    .plan();
            SimulationException failure = EngineRun.failure(shrunk).orElseThrow();
            failure.printStackTrace(System.out);
            return String.format(
                    "%s%n%s%n%s%s%s", failure.getMessage(), EngineSettings.of(seed), shrunk, REPLAY, shrunk.settings());
        }
    }
}
