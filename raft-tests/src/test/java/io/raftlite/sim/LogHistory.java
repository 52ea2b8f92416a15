package io.raftlite.sim;

import io.raftlite.sim.NumberList.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The states of one log of a group, by index, as its members have applied them and as restores have reported them. */
final class LogHistory {
    /**
     * A write, or a restore.
     *
     * @param number 0 for a restore
     * @param before null for a restore
     */
    record Step(long number, long index, Summary before, Summary after) {}

    final NavigableMap<Long, Step> steps = new TreeMap<>();

    /** The term of each acknowledged write, by its index. */
    final NavigableMap<Long, Long> terms = new TreeMap<>();

    /** The highest index at which a write or a restore was acknowledged. */
    long acknowledgedIndex;

    /** Returns the states from an index on; from 0 on, also the empty one. */
    List<Summary> statesFrom(long index) {
        List<Summary> states = new ArrayList<>(index == 0 ? List.of(Summary.EMPTY) : List.of());
        steps.tailMap(index).values().forEach(step -> states.add(step.after));
        return states;
    }

    /** Returns a write that begins neither with the state of the step before it, nor with one of these. */
    Optional<Step> findBreak(List<Summary> restored) {
        Summary state = Summary.EMPTY;
        for (Step step : steps.values()) {
            if (step.before != null && !step.before.equals(state) && !restored.contains(step.before)) {
                return Optional.of(step);
            }
            state = step.after;
        }
        return Optional.empty();
    }

    /** Returns the latest log time that a write below an index has had. */
    long timeBefore(long index) {
        return steps.headMap(index).values().stream()
                .mapToLong(step -> step.after.timeMillis())
                .max()
                .orElse(0);
    }
}
