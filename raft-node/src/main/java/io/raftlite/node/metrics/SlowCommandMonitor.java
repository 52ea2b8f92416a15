package io.raftlite.node.metrics;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.version.RunningEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Explains why commands are slow: in the log, once a minute at most, and in the status for a minute.
 *
 * <p>After each step of the event loop, it checks the oldest command in progress. An entry is committed when a majority
 * has stored it, so the members that have not stored it yet are the cause.
 */
public final class SlowCommandMonitor {
    private static final Logger logger = LoggerFactory.getLogger(SlowCommandMonitor.class);

    private static final Duration MAX_SLOW = Duration.ofSeconds(1);
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A shorter request queue is normal: a few steps of the event loop drain it. */
    private static final int MANY_REQUESTS = 4_096;

    /** An explanation, and when it was given. */
    private record Explanation(String sentence, long nanos) {}

    private final String name;
    private final long slowNanos;
    private final Function<NodeId, String> names;
    private final IntSupplier waitingRequests;
    private final LongSupplier gcMillis;
    private final Supplier<String> machineLoad;
    private volatile Optional<Explanation> lastExplanation = Optional.empty();
    private BooleanSupplier mayLog = () -> true;
    private Supplier<Optional<RunningEntry>> running = Optional::empty;
    private long sampledNanos;
    private long sampledMillis;

    /**
     * @param name the node's name in the log
     * @param electionTimeout half of it counts as slow, because the leader steps down after all of it; a second always
     *     counts as slow
     * @param names returns the name of a member for people
     * @param waitingRequests returns how many requests wait for the protocol's thread
     */
    public SlowCommandMonitor(
            String name, Duration electionTimeout, Function<NodeId, String> names, IntSupplier waitingRequests) {
        this(name, electionTimeout, names, waitingRequests, SystemLoad::gcMillis, SystemLoad::remark);
    }

    /**
     * @param gcMillis returns the total time of garbage collection so far
     * @param machineLoad returns what to add if the machine has too much to do
     */
    SlowCommandMonitor(
            String name,
            Duration electionTimeout,
            Function<NodeId, String> names,
            IntSupplier waitingRequests,
            LongSupplier gcMillis,
            Supplier<String> machineLoad) {
        Duration half = electionTimeout.dividedBy(2);
        this.slowNanos = (half.compareTo(MAX_SLOW) < 0 ? half : MAX_SLOW).toNanos();
        this.name = name;
        this.names = names;
        this.waitingRequests = waitingRequests;
        this.gcMillis = gcMillis;
        this.machineLoad = machineLoad;
    }

    /** Sets the rate limit that decides whether an explanation is also logged. Call it before the event loop runs. */
    public void limitLog(BooleanSupplier limit) {
        mayLog = limit;
    }

    /** Sets what describes the entry that the state machine is applying. Call it before the event loop runs. */
    public void nameEntriesWith(Supplier<Optional<RunningEntry>> ofReplica) {
        running = ofReplica;
    }

    /** Returns the explanation, if commands were slow within the last minute. */
    public Optional<String> explanation(long nowNanos) {
        return lastExplanation
                .filter(one -> nowNanos - one.nanos < REPEAT_NANOS)
                .map(Explanation::sentence);
    }

    /** Returns the latest explanation, whenever it was given, or the empty text. */
    public String latest() {
        return lastExplanation.map(Explanation::sentence).orElse("");
    }

    /**
     * Checks for a pause of the whole process.
     *
     * @param lateNanos how late this step began
     * @param waitNanos how long an entry had been in progress when the step began
     */
    void paused(long lateNanos, long waitNanos, long nowNanos) {
        if (lateNanos >= slowNanos && waitNanos >= slowNanos) {
            // The last sample of the GC time may be older than the pause, so limit the difference to the pause.
            long collected = Math.min(gcMillis.getAsLong() - sampledMillis, TimeUnit.NANOSECONDS.toMillis(lateNanos));
            report(
                    "the process was paused for " + millis(lateNanos) + ", of which garbage collection took "
                            + collected + " ms",
                    nowNanos);
        }
    }

    /**
     * Checks for an entry that waits for its commit.
     *
     * @param index the entry that has waited the longest
     */
    void committing(Status status, long index, long waitNanos, long nowNanos) {
        if (waitNanos >= slowNanos) {
            List<String> without = new ArrayList<>();
            if (status.durableIndex() < index) {
                without.add("the disk of this node");
            }
            Configuration members = status.configuration();
            for (Status.Peer peer : status.peers()) {
                if (peer.matchIndex() < index && members.voters().contains(peer.id())) {
                    without.add(names.apply(peer.id()) + " (" + state(status, peer) + ")");
                }
            }
            if (!without.isEmpty()) {
                report("a commit waits " + millis(waitNanos) + " for " + String.join(" and ", without), nowNanos);
            }
        }
    }

    private String state(Status status, Status.Peer peer) {
        if (peer.silenceNanos() == Long.MAX_VALUE) {
            return "no response yet";
        }
        return peer.silenceNanos() >= slowNanos
                ? "silent for " + millis(peer.silenceNanos())
                : "lag " + (status.lastIndex() - peer.matchIndex()) + ", so its disk or the network is slow";
    }

    /**
     * Checks for a committed entry that waits for the state machine of a leader, which responds to the client. A
     * follower that was away has many entries to apply at once, and no client waits for them.
     */
    void applying(Status status, long waitNanos, long nowNanos) {
        if (status.isLeader() && waitNanos >= slowNanos) {
            report(
                    "a committed entry waits " + millis(waitNanos) + " for the state machine, which has "
                            + (status.commitIndex() - status.appliedIndex()) + " to apply",
                    running,
                    nowNanos);
        }
    }

    /** Checks the length of the request queue and samples the GC time, once a second. */
    void sample(long nowNanos) {
        if (nowNanos - sampledNanos >= SAMPLE_NANOS) {
            sampledNanos = nowNanos;
            sampledMillis = gcMillis.getAsLong();
            int waiting = waitingRequests.getAsInt();
            if (waiting >= MANY_REQUESTS) {
                report(
                        waiting + " requests wait for the protocol's thread: clients send more than it can take",
                        nowNanos);
            }
        }
    }

    private void report(String sentence, long nowNanos) {
        report(sentence, Optional::empty, nowNanos);
    }

    /** Only the log names the entry, because a client that may read the status need not be allowed to read commands. */
    private void report(String sentence, Supplier<Optional<RunningEntry>> cause, long nowNanos) {
        if (explanation(nowNanos).isEmpty()) {
            String whole = sentence + machineLoad.get();
            lastExplanation = Optional.of(new Explanation(whole, nowNanos));
            if (mayLog.getAsBoolean() && logger.isWarnEnabled()) {
                String suffix = cause.get()
                        .map(entry -> RunningEntry.IS_APPLYING + "index=" + entry.index() + " " + entry.text())
                        .orElse("");
                logger.warn("{} [STATE] commands are slow: {}{}", name, whole, suffix);
            }
        }
    }

    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
    }
}
