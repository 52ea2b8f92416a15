package io.raftlite.sim;

import io.raftlite.replica.ScheduledCommand;
import io.raftlite.typed.TypedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A machine with timers, which records how late each fires, and fails if one fires twice. */
public class Alarms extends TypedMachine<Alarms.Command, Long, Alarms.State> {
    /** A command; its result is its log time. As a query, each returns the present log time. */
    public sealed interface Command {}

    /** Adds a timer. */
    public record Schedule(long delayMillis) implements Command {}

    record Ring(long deadlineMillis) implements Command {}

    /**
     * The state.
     *
     * @param lateMillis for each {@link Ring}, its time after the deadline
     */
    public record State(List<Long> deadlines, List<Long> lateMillis) {}

    private State state = new State(new ArrayList<>(), new ArrayList<>());

    @Override
    protected Long apply(Command command) {
        if (command instanceof Schedule schedule) {
            state.deadlines.add(timeMillis() + schedule.delayMillis);
        } else if (command instanceof Ring ring) {
            if (!state.deadlines.remove(ring.deadlineMillis)) {
                throw new IllegalStateException("the timer has fired twice: " + ring);
            }
            state.lateMillis.add(timeMillis() - ring.deadlineMillis);
        }
        return timeMillis();
    }

    @Override
    protected Long query(long nowMillis, Command any) {
        return nowMillis;
    }

    @Override
    protected Optional<ScheduledCommand<Command>> nextTimer() {
        return state.deadlines.stream().min(Long::compare).map(next -> new ScheduledCommand<>(next, new Ring(next)));
    }

    @Override
    public State state() {
        return new State(List.copyOf(state.deadlines), List.copyOf(state.lateMillis));
    }

    @Override
    protected void restore(State restored) {
        state = restored;
    }
}
