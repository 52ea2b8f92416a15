package io.raftlite.sim.events;

import java.util.PriorityQueue;
import java.util.function.Function;

/**
 * The clock and scheduler of a simulation: runs future events in order of time, and those of the same time in the order
 * in which they were added.
 *
 * @hidden
 */
public final class EventQueue {
    private record Event(long atNanos, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Function<String, RuntimeException> limitExceeded;
    private long nowNanos;
    private long scheduled;
    private long executed;
    private long maxEvents = Long.MAX_VALUE;
    private long maxEventsOfAnInstant = Long.MAX_VALUE;
    private long executedAtThisInstant;

    /** Creates a queue that reports an exceeded limit with the exception of its simulation. */
    public EventQueue(Function<String, RuntimeException> limitExceeded) {
        this.limitExceeded = limitExceeded;
    }

    public long now() {
        return nowNanos;
    }

    /** Returns the number of past events. */
    public long executed() {
        return executed;
    }

    /** Sets the maximum number of events; {@link #step} fails after it. */
    public void limit(long count) {
        maxEvents = count;
    }

    /** Sets the maximum number of events between which no time passes; {@link #step} fails after it. */
    public void limitEachInstant(long count) {
        maxEventsOfAnInstant = count;
    }

    public void in(long nanos, Runnable action) {
        at(nowNanos + Math.max(0, nanos), action);
    }

    public void at(long atNanos, Runnable action) {
        events.add(new Event(Math.max(nowNanos, atNanos), scheduled++, action));
    }

    /**
     * Runs the next event if it is due by {@code limitNanos}; otherwise advances the time to that limit, and returns
     * false.
     */
    public boolean step(long limitNanos) {
        Event next = events.peek();
        if (next == null || next.atNanos > limitNanos) {
            nowNanos = Math.max(nowNanos, limitNanos);
            return false;
        }
        if (executed == maxEvents) {
            throw limitExceeded.apply("the cluster has not come to rest after " + maxEvents + " events");
        }
        executedAtThisInstant = next.atNanos == nowNanos ? executedAtThisInstant + 1 : 1;
        if (executedAtThisInstant > maxEventsOfAnInstant) {
            throw limitExceeded.apply("no time has passed in " + maxEventsOfAnInstant + " events");
        }
        events.remove();
        nowNanos = next.atNanos;
        executed++;
        next.action.run();
        return true;
    }
}
