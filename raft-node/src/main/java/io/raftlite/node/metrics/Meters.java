package io.raftlite.node.metrics;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.Transport;
import io.raftlite.http.Inbox;
import io.raftlite.node.api.FsyncTimes;
import io.raftlite.node.calls.ResultReceiver;
import io.raftlite.replica.Applied;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Records a group's latencies and counters as they happen. All other metrics are read at each scrape.
 *
 * <p>It observes the protocol from outside: its messages, and its status after every step. Needs no Prometheus library.
 */
public final class Meters {
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** An fsync that takes this long is reported as hanging. */
    private static final long HANGING_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How many steps of the event loop can have timed entries in flight. */
    private static final int TIMED_STEPS = 256;

    private static final int TIMED_STEPS_PER_GROUP = 16;

    private record Fsync(long nanos, long endNanos) {
        boolean isRecent() {
            return System.nanoTime() - endNanos < RECENT_NANOS;
        }
    }

    private final Histogram commits = new Histogram();
    private final Histogram applies = new Histogram();
    private final Histogram fsyncs = new Histogram();
    private final Histogram delays = new Histogram();
    private final EntryLatencies toCommit;
    private final EntryLatencies toApply;
    private final AppendRoundTrips roundTrips;
    private final LabeledCounter commands =
            new LabeledCounter("applied", "replayed", "not-leader", "overloaded", "rejected", "unknown");
    private final LabeledCounter problems = new LabeledCounter();
    private final LeaderTaskFailures taskFailures = new LeaderTaskFailures();
    private final ElectionTracker elections;
    private final SlowCommandMonitor slowness;
    private volatile Fsync fastestFsync = new Fsync(0, System.nanoTime() - RECENT_NANOS);
    private volatile OptionalLong fsyncStartNanos = OptionalLong.empty();
    private long term;
    private long appliedIndex;
    private long lateNanos;

    /** @param isOneOfMany whether the node has several groups, each of which has fewer entries in flight */
    public Meters(NodeId self, SlowCommandMonitor slowness, boolean isOneOfMany) {
        int steps = isOneOfMany ? TIMED_STEPS_PER_GROUP : TIMED_STEPS;
        this.toCommit = new EntryLatencies(commits, steps);
        this.toApply = new EntryLatencies(applies, steps);
        this.roundTrips = new AppendRoundTrips(2 * steps);
        this.elections = new ElectionTracker(self);
        this.slowness = slowness;
    }

    /** Returns a transport that also measures when appends are sent. */
    public Transport metered(Transport transport) {
        return message -> {
            if (message instanceof Message.AppendRequest append) {
                roundTrips.sent(append, System.nanoTime());
            }
            transport.send(message);
        };
    }

    /** Returns an inbox that also records append responses, votes and the causes of elections. */
    public Inbox metered(Inbox inbox) {
        return new Inbox() {
            @Override
            public void receive(Message message) {
                if (message instanceof Message.AppendResponse response) {
                    roundTrips.received(response, System.nanoTime());
                } else if (message instanceof Message.TimeoutNow) {
                    elections.event(ElectionTracker.TRANSFER, System.nanoTime());
                } else if (message instanceof Message.VoteResponse vote) {
                    elections.vote(vote);
                }
                inbox.receive(message);
            }

            @Override
            public void disconnected(NodeId peer) {
                elections.disconnected(peer, System.nanoTime());
                inbox.disconnected(peer);
            }

            @Override
            public void silent(NodeId peer) {
                inbox.silent(peer);
            }

            @Override
            public void timedOut(NodeId peer) {
                inbox.timedOut(peer);
            }

            @Override
            public void unreachable(NodeId peer) {
                elections.disconnected(peer, System.nanoTime());
                inbox.unreachable(peer);
            }
        };
    }

    /** Takes the status after a step of the event loop; called by one thread at a time. */
    public void afterStep(Status status, long nowNanos) {
        elections.afterStep(status, nowNanos);
        slowness.paused(lateNanos, Math.max(toCommit.waitNanos(nowNanos), toApply.waitNanos(nowNanos)), nowNanos);
        lateNanos = 0;
        if (!status.isLeader() || status.term() != term) {
            // Entries of earlier terms are committed too, but this leader has no start time for them.
            term = status.term();
            toCommit.restart(status.isLeader() ? status.commitIndex() : status.lastIndex());
        }
        if (status.isLeader()) {
            toCommit.begin(status.lastIndex(), nowNanos);
            toCommit.end(status.commitIndex(), nowNanos);
            slowness.committing(status, toCommit.oldestIndex(), toCommit.waitNanos(nowNanos), nowNanos);
        }
        if (status.firstIndex() > appliedIndex + 1) {
            // A snapshot has replaced entries that were never applied here.
            toApply.restart(status.appliedIndex());
        }
        appliedIndex = status.appliedIndex();
        toApply.begin(status.commitIndex(), nowNanos);
        toApply.end(appliedIndex, nowNanos);
        slowness.applying(status, toApply.waitNanos(nowNanos), nowNanos);
        slowness.sample(nowNanos);
    }

    /** Records how late the current step of the event loop began. */
    public void delay(long nanos) {
        lateNanos = nanos;
        delays.add(nanos);
    }

    /** Records that an fsync of the log begins; called by one thread at a time. */
    public void fsyncStarted(long nowNanos) {
        fsyncStartNanos = OptionalLong.of(nowNanos);
    }

    /** Returns how long the current fsync of the log has taken so far; 0 if there is none. */
    long pendingFsyncNanos() {
        OptionalLong since = fsyncStartNanos;
        return since.isPresent() ? System.nanoTime() - since.getAsLong() : 0;
    }

    /** Records how long an fsync of the log took; called by one thread at a time. */
    public void fsyncFinished(long nanos) {
        fsyncStartNanos = OptionalLong.empty();
        fsyncs.add(nanos);
        if (nanos <= fastestFsync.nanos || !fastestFsync.isRecent()) {
            fastestFsync = new Fsync(nanos, System.nanoTime());
        }
    }

    /** Summarizes the fsync latencies of the log. */
    public FsyncTimes fsyncTimes() {
        Histogram.Reading all = fsyncs.read();
        Fsync fastest = fastestFsync;
        long current = pendingFsyncNanos();
        return new FsyncTimes(
                all.count(),
                all.meanSeconds(),
                all.boundSeconds(0.5),
                all.boundSeconds(0.99),
                current >= HANGING_NANOS ? current : fastest.isRecent() ? fastest.nanos : 0);
    }

    /** Counts an error response to a client; {@code code} is one of a fixed set. */
    public void problem(String code) {
        problems.add(code);
    }

    /** Returns a receiver that counts the outcome of a command, and passes it to {@code next}. */
    public ResultReceiver counted(ResultReceiver next) {
        return new ResultReceiver() {
            @Override
            public void onResult(Applied applied) {
                commands.add(applied.replayed() ? "replayed" : "applied");
                next.onResult(applied);
            }

            @Override
            public void onFailure(Throwable failure) {
                commands.add(outcome(failure));
                next.onFailure(failure);
            }
        };
    }

    private static String outcome(Throwable failure) {
        if (failure instanceof RaftException.NotLeader) {
            return "not-leader";
        }
        if (failure instanceof RaftException.Overloaded) {
            return "overloaded";
        }
        return failure instanceof RaftException.Rejected ? "rejected" : "unknown";
    }

    LabeledCounter commands() {
        return commands;
    }

    public LeaderTaskFailures taskFailures() {
        return taskFailures;
    }

    public SlowCommandMonitor slowness() {
        return slowness;
    }

    public Histogram commits() {
        return commits;
    }

    Histogram applies() {
        return applies;
    }

    public Histogram fsyncs() {
        return fsyncs;
    }

    Histogram delays() {
        return delays;
    }

    AppendRoundTrips roundTrips() {
        return roundTrips;
    }

    public ElectionTracker elections() {
        return elections;
    }

    LabeledCounter problems() {
        return problems;
    }
}
