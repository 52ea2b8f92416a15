package io.raftlite.sim.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.sim.SimulationException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the plans of a {@link SimRun} behind an {@link EngineClassLoader}, one at a time. Only classes of the JDK cross its border. */
public final class SeedRunner {
    /** The events in the report of a failed plan. */
    public static final int REPORTED_EVENTS = 150;

    /**
     * The result of a plan.
     *
     * @param violation empty if there is none
     * @param report the choices of the seed, the last events, the violation, and the command that repeats the run
     */
    public record Result(String violation, Map<String, Long> counts, String report) {}

    private final BiFunction<String, Integer, Object[]> entryPoint;
    private final String test;

    /**
     * Loads a simulation.
     *
     * @param run has a public method {@code static SimRun of(String plan)}
     * @param test the class that replays a plan
     * @param mutated classes to load instead of the compiled ones, by name
     */
    @SuppressWarnings("unchecked")
    public SeedRunner(Class<? extends SimRun> run, String test, Redirects redirects, Map<String, byte[]> mutated) {
        this.test = test;
        try {
            ClassLoader loader = new EngineClassLoader(mutated, redirects);
            this.entryPoint = (BiFunction<String, Integer, Object[]>) loader.loadClass(EntryPoint.class.getName())
                    .getConstructor(Method.class)
                    .newInstance(loader.loadClass(run.getName()).getMethod("of", String.class));
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Runs a plan; the report has the last {@code events} events. */
    @SuppressWarnings("unchecked")
    public Result run(String plan, int events) {
        String replay = "replay it: mvn -pl raft-tests -am verify -Dtest=" + test + " -Draft.seed=" + plan;
        try {
            Object[] parts = entryPoint.apply(plan, events);
            String report = String.format("%sseed %s: %s%n%s%n", parts[2], plan, parts[0], replay);
            return new Result((String) parts[0], (Map<String, Long>) parts[1], report);
        } catch (RuntimeException | VirtualMachineError stuck) {
            throw new IllegalStateException("seed " + plan + " has no result; " + replay, stuck);
        }
    }

    /** Fails unless a plan passes, and reaches what its test is about. */
    public void requirePasses(String plan, String... reached) {
        Result result = run(plan, REPORTED_EVENTS);

        assertThat(result.violation()).as(result::report).isEmpty();
        assertThat(result.counts().keySet())
                .as("what seed " + plan + " reaches")
                .containsAll(List.of(reached));
    }

    /** Runs the plan of {@code -Draft.seed}, prints all its events, and fails at a violation. Returns false without that property. */
    public boolean replay() {
        String plan = System.getProperty("raft.seed");
        if (plan != null) {
            Result result = run(plan, Integer.MAX_VALUE);
            System.out.println(result.report());
            assertThat(result.violation()).isEmpty();
        }
        return plan != null;
    }

    /**
     * Fails unless all plans pass, and returns the sums of their counts. Each thread has its own runner, because a class loader has one
     * run at a time.
     */
    public static Map<String, Long> search(Supplier<SeedRunner> runners, List<String> plans, int threads) {
        System.out.println("seeds " + plans.get(0) + " to " + plans.get(plans.size() - 1));
        Queue<String> left = new ConcurrentLinkedQueue<>(plans);
        Map<String, Long> totals = new ConcurrentSkipListMap<>();
        Map<String, String> reports = Collections.synchronizedMap(new LinkedHashMap<>());
        Runnable work = () -> {
            SeedRunner runner = runners.get();
            for (String plan = left.poll(); plan != null; plan = left.poll()) {
                Result result = runner.run(plan, REPORTED_EVENTS);
                result.counts()
                        .forEach((what, count) ->
                                totals.merge(what, count, what.startsWith("most") ? Math::max : Long::sum));
                if (!result.violation().isEmpty()) {
                    System.out.println("seed " + plan + ": " + result.violation());
                    reports.put(plan, reports.isEmpty() ? result.report() : "");
                }
            }
        };
        Stream.generate(() -> CompletableFuture.runAsync(work, task -> new Thread(task).start()))
                .limit(threads)
                .toList()
                .forEach(CompletableFuture::join);

        totals.forEach((what, count) -> System.out.printf("%,12d  %s%n", count, what));
        assertThat(reports.keySet()).as(() -> String.join("", reports.values())).isEmpty();
        return totals;
    }

    /** Returns the threads of a long search: {@code -Draft.threads}, or one for each processor. */
    public static int threads() {
        return Integer.getInteger("raft.threads", Runtime.getRuntime().availableProcessors());
    }

    /** Returns the keys under which a run counts some kinds. */
    public static List<String> names(String prefix, Object[] kinds) {
        return Arrays.stream(kinds).map(kind -> prefix + kind).toList();
    }

    /** Runs a plan inside the {@link EngineClassLoader}. */
    public record EntryPoint(Method factory) implements BiFunction<String, Integer, Object[]> {
        @Override
        public Object[] apply(String plan, Integer events) {
            SimRun run;
            try {
                run = (SimRun) factory.invoke(null, plan);
            } catch (ReflectiveOperationException failure) {
                throw new IllegalArgumentException("'" + plan + "' is no plan; see simulation.md", failure);
            }
            Optional<Throwable> failure = run.run(events);
            String violation = failure.map(
                            cause -> cause instanceof SimulationException ? cause.getMessage() : cause.toString())
                    .orElse("");
            StringWriter text = new StringWriter();
            PrintWriter report = new PrintWriter(text);
            report.println(run.choices());
            run.trace().forEach(report::println);
            failure.filter(cause -> !(cause instanceof SimulationException) || cause.getCause() != null)
                    .ifPresent(bug -> bug.printStackTrace(report));
            return new Object[] {violation, run.counts(), text.toString()};
        }
    }
}
