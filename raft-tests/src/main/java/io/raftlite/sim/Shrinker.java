package io.raftlite.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reduces a failing run to what the failure needs: leaves out kinds of faults, single faults, clients, and the end of
 * the run, as long as the same guarantee is violated.
 *
 * <p>Every attempt is a complete run, and their number is limited. Faults are left out in halves, then in smaller
 * parts; Zeller, Hildebrandt: <i>Simplifying and Isolating Failure-Inducing Input</i>, IEEE TSE 2002.
 *
 * @hidden
 */
public final class Shrinker {
    /**
     * The reduced run.
     *
     * @param plan the smallest plan that was found; the given one if it did not fail
     * @param promise the violated guarantee, as in {@link SimulationException#promise}; empty if there is none
     * @param runs the number of runs
     * @hidden
     */
    public record Result(RunPlan plan, String promise, int runs) {}

    private final Function<RunPlan, Optional<SimulationException>> run;
    private final int budget;
    private String guarantee = "";
    private RunPlan smallest;
    private int runs;

    private Shrinker(RunPlan failing, Function<RunPlan, Optional<SimulationException>> run, int budget) {
        this.smallest = failing;
        this.run = run;
        this.budget = budget;
    }

    /** Reduces a run of {@link RandomRun}, with at most {@code budget} runs. */
    public static Result shrink(RunPlan failing, int budget) {
        return shrink(failing, RandomRun::failure, budget);
    }

    /**
     * Reduces a run of any kind.
     *
     * @param run executes a plan, and returns its failure, if any; must be deterministic
     */
    public static Result shrink(RunPlan failing, Function<RunPlan, Optional<SimulationException>> run, int budget) {
        return new Shrinker(failing, run, budget).shrink();
    }

    private Result shrink() {
        runs++;
        Optional<SimulationException> failure = run.apply(smallest);
        if (failure.isPresent()) {
            guarantee = failure.get().promise();
            boolean smaller = true;
            while (smaller && runs < budget) {
                RunPlan before = smallest;
                leaveOutKinds();
                leaveOutFaults();
                leaveOutClients();
                endEarlier();
                smaller = smallest != before;
            }
        }
        return new Result(smallest, guarantee, runs);
    }

    /** Keeps a smaller plan if it violates the same guarantee. */
    private boolean keeps(RunPlan smaller) {
        if (runs >= budget) {
            return false;
        }
        runs++;
        boolean same = run.apply(smaller)
                .filter(failure -> failure.promise().equals(guarantee))
                .isPresent();
        if (same) {
            smallest = smaller;
        }
        return same;
    }

    private void leaveOutKinds() {
        for (List<Integer> ofOneKind : smallest.strikesByKind().values()) {
            keeps(without(ofOneKind));
        }
    }

    private RunPlan without(List<Integer> numbers) {
        List<Integer> left = new ArrayList<>(smallest.strikes());
        left.removeAll(numbers);
        return smallest.only(left);
    }

    private void leaveOutFaults() {
        int part = (smallest.strikes().size() + 1) / 2;
        while (part > 0) {
            boolean any = false;
            List<Integer> strikes = smallest.strikes();
            for (int from = 0; from < strikes.size(); from += part) {
                any |= keeps(without(strikes.subList(from, Math.min(strikes.size(), from + part))));
            }
            part = any ? Math.min(part, (smallest.strikes().size() + 1) / 2) : part / 2;
        }
    }

    private void leaveOutClients() {
        for (int clients = 1; clients < smallest.clients(); clients++) {
            if (keeps(smallest.withClients(clients))) {
                return;
            }
        }
    }

    private void endEarlier() {
        long fails = smallest.storm().toMillis();
        long passes = 0;
        while (fails - passes > 1 && runs < budget) {
            long middle = (fails + passes) / 2;
            if (keeps(smallest.withStorm(Duration.ofMillis(middle)))) {
                fails = middle;
            } else {
                passes = middle;
            }
        }
    }
}
