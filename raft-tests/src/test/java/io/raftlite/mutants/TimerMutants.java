package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.scripted;
import static io.raftlite.mutants.Mutant.simulated;

import java.util.List;

/** Faults in timers, and in the log time of an idle cluster. */
final class TimerMutants {
    private TimerMutants() {}

    static List<Mutant> all() {
        return List.of(
                scripted(
                        "a late heartbeat makes an outage count",
                        "LogClock.java",
                        "!followsGap || server.quiescence().isQuiescent()",
                        "true",
                        "log time"),
                scripted(
                        "a gap in the heartbeats never counts",
                        "LogClock.java",
                        "now - resumedNanos >= timeout",
                        "false",
                        "log time"),
                simulated(
                        "idle time is measured from an earlier entry",
                        "LogClock.java",
                        "sinceNanos = now;",
                        "sinceNanos = sinceNanos == 0 ? now : sinceNanos;",
                        "log time"),
                scripted(
                        "each attempt of a transfer logs the idle time",
                        "Leader.java",
                        "? TRANSFER_RETRY_TIMEOUTS : 1",
                        "? 1 : 1",
                        "transfer"),
                scripted(
                        "a timer in flight is proposed again",
                        "replica/TimerProposer.java",
                        "last.index() >= appendedIndex",
                        "true",
                        "timers"),
                scripted(
                        "a timer fires after an idle minute",
                        "replica/TimerProposer.java",
                        "nowMillis >= next.deadlineMillis()",
                        "true",
                        "timers"));
    }
}
