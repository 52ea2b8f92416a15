package io.raftlite.explore.bootstrap;

import io.raftlite.bootstrap.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Visits each state of a scope once, breadth first, so the trace of a violation is a shortest one. */
public final class BootstrapExploration {

    /**
     * What an exploration without a violation has seen.
     *
     * @param isComplete whether it has visited all states that the budgets allow
     * @param excuses how often a step needed each excuse
     */
    record Report(
            int states, long steps, int depth, boolean isComplete, Set<Reason> reasons, Map<Excuse, Long> excuses) {}

    private record Trace(@Nullable Trace before, Step step) {}

    private record Reached(World world, @Nullable Trace trace) {}

    private final BootstrapScope scope;
    private final List<Step> steps;
    private final Completion completion;
    private final Checker checker = new Checker();
    private final Set<Long> visited = new HashSet<>();
    private long executed;

    private BootstrapExploration(BootstrapScope scope) {
        this.scope = scope;
        this.steps = Step.all(scope).stream()
                .filter(step -> !step.kind().hasBudget() || scope.budgets().containsKey(step.kind()))
                .toList();
        this.completion = new Completion(steps);
    }

    /**
     * Explores a scope.
     *
     * @throws IllegalStateException with the violated guarantee, and the steps that lead to it
     */
    public static void check(BootstrapScope scope) {
        var _ = of(scope);
    }

    /** Like {@link #check}, and returns what was explored. */
    static Report of(BootstrapScope scope) {
        return new BootstrapExploration(scope).run();
    }

    private Report run() {
        World first = new World(completion.begin(scope), checker);
        visited.add(Fingerprint.of(first));
        Deque<Reached> queue = new ArrayDeque<>(List.of(new Reached(first, null)));
        int depth = 0;
        for (; depth < scope.depth(); depth++) {
            for (int left = queue.size(); left > 0; left--) {
                expand(queue.remove(), queue);
            }
            if (queue.isEmpty()) {
                break;
            }
        }
        return new Report(visited.size(), executed, depth, queue.isEmpty(), checker.reasons, checker.excuses);
    }

    private void expand(Reached from, Deque<Reached> queue) {
        for (Step step : steps) {
            if (!step.isPossible(from.world)) {
                continue;
            }
            World next = new World(from.world, checker);
            executed++;
            try {
                step.apply(next);
                if (visited.add(Fingerprint.of(next))) {
                    completion.check(next);
                    queue.add(new Reached(next, new Trace(from.trace, step)));
                }
            } catch (Checker.Violation violation) {
                throw new IllegalStateException(explain(violation, from, step), violation);
            }
        }
    }

    private String explain(Checker.Violation violation, Reached from, Step last) {
        List<String> lines = new ArrayList<>();
        for (Trace trace = new Trace(from.trace, last); trace != null; trace = trace.before) {
            lines.add(0, "    " + trace.step.text() + "\n");
        }
        return violation.getMessage() + "\nin the scope \"" + scope + "\", after " + visited.size() + " states. From\n"
                + completion.begin(scope) + "these steps lead there:\n" + String.join("", lines)
                + "Before the last step, the nodes were:\n" + from.world;
    }
}
