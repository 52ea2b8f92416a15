package io.raftlite.sim.lifecycle;

import io.raftlite.sim.lifecycle.NumberList.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The states of one log of a group, by index, as its members have applied them and as restores have reported them. */
final class LogHistory {
    private static final long SKIPPED_BY_RECOVERY = 1_000_000_000;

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

    /** The state with which the log begins. */
    private final Summary initial;

    /** The last step before a recovery; null if there was none. */
    Step lost;

    LogHistory(Summary initial) {
        this.initial = initial;
    }

    /** Returns the index of the last acknowledged write that a copy has on its disk, also if it does not know of the commit. */
    long lastAcknowledgedIn(GroupCopy copy) {
        return terms.headMap(copy.status.durableIndex(), true).descendingMap().entrySet().stream()
                .filter(write -> write.getValue() == copy.lastTerm)
                .mapToLong(write -> write.getKey())
                .findFirst()
                .orElse(0);
    }

    /** Drops the steps after an index, and returns their states. */
    List<Summary> rewind(long keptIndex) {
        List<Summary> dropped = statesFrom(keptIndex + 1);
        // Only a restore skips more indexes than a recovery, and no survivor knows how far a lost one has jumped.
        Map.Entry<Long, Step> last = steps.lowerEntry(keptIndex + SKIPPED_BY_RECOVERY);
        lost = last == null ? null : last.getValue();
        steps.tailMap(keptIndex, false).clear();
        terms.tailMap(keptIndex, false).clear();
        acknowledgedIndex = Objects.requireNonNullElse(steps.floorKey(acknowledgedIndex), 0L);
        return dropped;
    }

    /** Returns the states from an index on; from 0 on, also the initial one. */
    List<Summary> statesFrom(long index) {
        List<Summary> states = new ArrayList<>(index == 0 ? List.of(initial) : List.of());
        steps.tailMap(index).values().forEach(step -> states.add(step.after));
        return states;
    }

    /** Returns a write that begins neither with the state of the step before it, nor with one of these. */
    Optional<Step> findBreak(List<Summary> restored) {
        Summary state = initial;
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
