package io.raftlite.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One seed of {@link DriverCluster#forSeeds}. The test makes its cluster itself, so that cluster finds the run through its thread. */
final class SeedRun {
    private static final ThreadLocal<@Nullable SeedRun> CURRENT = new ThreadLocal<>();

    private final long seed;
    private final List<FailureReporter> ofEarlierClusters = new ArrayList<>();
    private @Nullable FailureReporter reporter;

    SeedRun(long seed) {
        this.seed = seed;
    }

    /** Runs the test, and adds the seed and the report of its cluster to a failure. */
    void run(LongConsumer test) {
        SeedRun outer = CURRENT.get();
        CURRENT.set(this);
        try {
            test.accept(seed);
            ofEarlierClusters.forEach(FailureReporter::throwIfUnreported);
            if (reporter != null) {
                // A listener may have failed after the test last let time pass, as in a stop().
                reporter.throwIfFailed();
            }
        } catch (Exception | AssertionError failure) {
            throw reporter != null
                    ? reporter.withReport(failure.toString(), failure)
                    : new SimulationException(failure + System.lineSeparator() + replayOfCurrent(seed), failure);
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Sets what explains a failure of the run on this thread, if there is one. */
    static void reportWith(FailureReporter reporter) {
        SeedRun current = CURRENT.get();
        if (current != null) {
            if (current.reporter != null) {
                current.ofEarlierClusters.add(current.reporter);
            }
            current.reporter = reporter;
        }
    }

    /** Returns how to repeat the run on this thread. A test may give its cluster another seed, which counts only outside of a run. */
    static String replayOfCurrent(long seedOfCluster) {
        SeedRun current = CURRENT.get();
        long seed = current == null ? seedOfCluster : current.seed;
        return "this seed alone: DriverCluster.forSeeds(" + seed + ", " + seed + ", …)";
    }
}
