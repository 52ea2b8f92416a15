package io.raftlite;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Logs what a server does and why: {@code A t3 LEADER [STATE] …}.
 *
 * <p>Every line has the server's name, term and role, so that the lines of several servers in one process can be
 * distinguished. The counts for its summaries are not part of the protocol's state.
 */
final class ServerLogger {
    /** The topic of a line; also the marker of the log event. */
    enum Tag {
        STATE,
        ELECTION,
        VOTE,
        REPLICATE,
        HEARTBEAT,
        SNAPSHOT,
        MEMBER,
        DISK;

        Marker marker() {
            return MarkerFactory.getMarker(name());
        }
    }

    private static final Logger logger = LoggerFactory.getLogger(Raft.class);
    private static final long SUMMARY_NANOS = 5_000_000_000L;

    private final Server server;
    private final String name;
    private final Map<String, RecurringLogThrottle> throttles = new HashMap<>();
    private final Predicate<String> mayLog;
    private UnaryOperator<String> names = UnaryOperator.identity();
    private long summarizedTerm;
    private long heartbeats;
    private long summaryNanos;

    ServerLogger(Server server, String name, Predicate<String> mayLog) {
        this.mayLog = mayLog;
        this.server = server;
        this.name = name;
    }

    /** See {@link Raft#nameMembersWith}. */
    void nameMembersWith(UnaryOperator<String> names) {
        this.names = names;
    }

    /** Logs an event that happens once per role, vote or election. */
    void info(Tag tag, String event, Object... arguments) {
        if (logger.isInfoEnabled(tag.marker()) && mayLog.test(tag.name())) {
            logger.info(tag.marker(), prefix(tag) + event, withNames(arguments));
        }
    }

    /** Logs a problem that an operator should check. */
    void warn(Tag tag, String event, Object... arguments) {
        if (mayLog.test("WARN")) {
            logger.warn(tag.marker(), prefix(tag) + event, withNames(arguments));
        }
    }

    /** Logs a decision that may recur with every message. */
    void debug(Tag tag, String event, Object... arguments) {
        if (logger.isDebugEnabled(tag.marker())) {
            logger.debug(tag.marker(), prefix(tag) + event, withNames(arguments));
        }
    }

    /** Counts a heartbeat to or from {@code peer}; logs the first of a term, then summaries. */
    void heartbeat(String direction, Object peer, long now) {
        if (summarizedTerm != server.term()) {
            summarizedTerm = server.term();
            heartbeats = 0;
            summaryNanos = now;
            info(Tag.HEARTBEAT, "first of term {} {} {}", server.term(), direction, peer);
        } else if (now - summaryNanos >= SUMMARY_NANOS) {
            info(Tag.HEARTBEAT, "{} more in {} ms {} {}", heartbeats + 1, millis(now - summaryNanos), direction, peer);
            heartbeats = 0;
            summaryNanos = now;
        } else {
            heartbeats++;
        }
    }

    /**
     * Logs an event that recurs until its cause ends, possibly for days: the first one, then the latest one at growing
     * intervals, with the number of events.
     *
     * @param peer the peer concerned, because each peer is counted separately; {@link NodeId#NONE} for none
     */
    void recurring(Tag tag, NodeId peer, String event, Object... arguments) {
        String text = recurring(peer, event);
        if (!text.isEmpty()) {
            info(tag, text, arguments);
        }
    }

    /** Like {@link #recurring}, for a problem that an operator should check. */
    void recurringWarning(Tag tag, NodeId peer, String event, Object... arguments) {
        String text = recurring(peer, event);
        if (!text.isEmpty()) {
            warn(tag, text, arguments);
        }
    }

    private String recurring(NodeId peer, String event) {
        long count = throttles
                .computeIfAbsent(peer + event, first -> new RecurringLogThrottle())
                .count(server.term(), server.now());
        return count == 0 ? "" : count == 1 ? event : event + " (" + count + " times since the last such line)";
    }

    private Object[] withNames(Object... arguments) {
        return Stream.of(arguments)
                .map(argument -> argument instanceof Throwable ? argument : names.apply(String.valueOf(argument)))
                .toArray();
    }

    static long millis(long nanos) {
        return nanos / 1_000_000;
    }

    private String prefix(Tag tag) {
        return name + " t" + server.term() + " " + server.roleName().name() + " [" + tag + "] ";
    }
}
