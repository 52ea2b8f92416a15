package io.raftlite.explore.bootstrap;

import io.raftlite.Bootstrap;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The first state and the limits of an exploration.
 *
 * @param founders how many of the nodes are founders; the others can only join
 * @param running the flags with which the cluster of the first state was started; empty if all disks are blank
 * @param flags the flags with which a founder may start on a blank disk
 * @param budgets how often each fault or operation may happen
 * @param depth the most steps from the first state
 */
public record BootstrapScope(
        String name,
        Bootstrap policy,
        int founders,
        int nodes,
        Optional<Flags> running,
        List<Flags> flags,
        Goal goal,
        Map<Step.Kind, Integer> budgets,
        int depth) {

    static BootstrapScope of(String name, int founders, int nodes) {
        return new BootstrapScope(
                name,
                Bootstrap.MAJORITY,
                founders,
                nodes,
                Optional.empty(),
                List.of(Flags.USUAL),
                Goal.NONE,
                Map.of(),
                Integer.MAX_VALUE);
    }

    BootstrapScope with(Bootstrap other) {
        String suffix = ", " + other.name().toLowerCase(Locale.ROOT);
        return new BootstrapScope(name + suffix, other, founders, nodes, running, flags, goal, budgets, depth);
    }

    BootstrapScope runningWith(Flags first) {
        return new BootstrapScope(name, policy, founders, nodes, Optional.of(first), flags, goal, budgets, depth);
    }

    BootstrapScope startingWith(Flags... others) {
        return new BootstrapScope(name, policy, founders, nodes, running, List.of(others), goal, budgets, depth);
    }

    BootstrapScope reaching(Goal other) {
        return new BootstrapScope(name, policy, founders, nodes, running, flags, other, budgets, depth);
    }

    /** Allows each of these kinds of steps that often, which must be less than eight times. */
    BootstrapScope upTo(int times, Step.Kind... kinds) {
        Map<Step.Kind, Integer> more = new EnumMap<>(Step.Kind.class);
        more.putAll(budgets);
        List.of(kinds).forEach(kind -> more.put(kind, times));
        return new BootstrapScope(name, policy, founders, nodes, running, flags, goal, more, depth);
    }

    BootstrapScope toDepth(int steps) {
        return new BootstrapScope(name, policy, founders, nodes, running, flags, goal, budgets, steps);
    }

    @Override
    public String toString() {
        return name;
    }
}
