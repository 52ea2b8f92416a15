package io.raftlite.sim;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Runs seeds of the lifecycle behind an {@link EngineClassLoader}, one at a time. Only classes of the JDK cross its border. */
public final class LifecycleSeedRunner {
    private static final String REPLAY =
            "replay it: mvn -pl raft-tests -am verify -Dtest=LifecycleFaultsTest -Draft.seed=";

    /**
     * The result of a seed.
     *
     * @param violation empty if there is none
     * @param report the violation, the settings, the last events, and the command that repeats the run
     */
    public record Result(String violation, Map<String, Long> counts, String report) {}

    private final BiFunction<Long, Integer, Object[]> entryPoint;

    /** @param mutated classes to load instead of the compiled ones, by name */
    @SuppressWarnings("unchecked")
    public LifecycleSeedRunner(Map<String, byte[]> mutated) {
        try {
            this.entryPoint = (BiFunction<Long, Integer, Object[]>) new EngineClassLoader(mutated)
                    .loadClass(EntryPoint.class.getName())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Runs a seed; the report has the last {@code events} events. */
    @SuppressWarnings("unchecked")
    public Result run(long seed, int events) {
        Object[] parts = entryPoint.apply(seed, events);
        return new Result((String) parts[0], (Map<String, Long>) parts[1], (String) parts[2]);
    }

    /** Runs a seed inside the {@link EngineClassLoader}. */
    public static final class EntryPoint implements BiFunction<Long, Integer, Object[]> {
        @Override
        public Object[] apply(Long seed, Integer events) {
            LifecycleRun run = LifecycleRun.of(seed);
            Optional<Throwable> failure = run.run();
            String violation = failure.map(
                            cause -> cause instanceof SimulationException ? cause.getMessage() : cause.toString())
                    .orElse("");
            StringWriter text = new StringWriter();
            PrintWriter report = new PrintWriter(text);
            report.println(run.settings());
            run.trace(events).forEach(report::println);
            failure.filter(cause -> !(cause instanceof SimulationException) || cause.getCause() != null)
                    .ifPresent(bug -> bug.printStackTrace(report));
            report.println("seed " + seed + ": " + violation);
            report.println(REPLAY + seed);
            return new Object[] {violation, run.counts(), text.toString()};
        }
    }
}
