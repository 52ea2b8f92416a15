package io.raftlite.sim;

import io.raftlite.sim.events.EventQueue;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Remembers the first violation of a run, and creates its report: the seed, the last events, and the state of each server. */
final class FailureReporter {
    private final long seed;
    private final EventQueue eventQueue;
    private final EventTrace trace;
    private final Supplier<String> servers;
    private @Nullable SimulationException deferred;
    private boolean hasReported;

    FailureReporter(long seed, EventQueue eventQueue, EventTrace trace, Supplier<String> servers) {
        this.seed = seed;
        this.eventQueue = eventQueue;
        this.trace = trace;
        this.servers = servers;
    }

    /** Adds the report to a failure, unless it already has one. */
    SimulationException withReport(Throwable failure) {
        return withReport(Objects.requireNonNullElseGet(failure.getMessage(), failure::toString), failure);
    }

    /** Like {@link #withReport(Throwable)}, with another text above the report. */
    SimulationException withReport(String headline, Throwable failure) {
        hasReported = true;
        if (failure instanceof SimulationException known && known.hasReport()) {
            return known;
        }
        String report = String.format(
                Locale.ROOT,
                "%s%nseed %d, after %d events; the last of them:%n%s%s",
                headline,
                seed,
                eventQueue.executed(),
                trace.text(),
                servers.get());
        return SimulationException.hasReport(report, failure);
    }

    /** Runs a check in the callback of a future, where an exception would be lost. {@link #throwIfFailed} throws it later. */
    void checkInCallback(Runnable check) {
        try {
            check.run();
        } catch (SimulationException failure) {
            remember(failure);
        } catch (Exception | AssertionError failure) {
            remember(new SimulationException(failure.toString(), failure));
        }
    }

    /** Fails the run after the current event, even if a replica or a future swallows the exception. */
    void remember(SimulationException violation) {
        deferred = deferred == null ? violation : deferred;
        // Groups share the event queue, so another group's simulation may be running it: throw from an event too.
        eventQueue.in(0, () -> {
            throw withReport(violation);
        });
    }

    /** Throws a violation that came after the last event, unless the test has seen this run fail. */
    void throwIfUnreported() {
        if (deferred != null && !hasReported) {
            throw withReport(deferred);
        }
    }

    void throwIfFailed() {
        if (deferred != null) {
            throw deferred;
        }
    }

    /** Runs a task, and adds the report to its failure. */
    <T> T runWithReport(Supplier<T> work) {
        try {
            T result = work.get();
            throwIfFailed();
            return result;
        } catch (Exception failure) {
            throw withReport(failure);
        }
    }
}
