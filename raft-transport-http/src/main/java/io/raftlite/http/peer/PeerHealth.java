package io.raftlite.http.peer;

import io.raftlite.NodeId;
import io.raftlite.http.codec.Quote;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.Failure;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What is known about a peer: its name, whether it is reachable, why it refuses us. Logs changes. */
public final class PeerHealth {
    private static final Logger logger = LoggerFactory.getLogger(PeerHealth.class);
    private static final long REPEAT_NANOS = 30_000_000_000L;
    private static final int MAX_CAUSES = 16;
    private static final int MAX_CODE_LENGTH = 64;

    /** Reachability that has not changed for this long counts as steady, not as flapping. */
    private static final long STEADY_NANOS = 5_000_000_000L;

    /** What is known at one moment. */
    public record Report(URI url, String name, boolean reachable, String lastRefusal, String refusalCode) {}

    private enum Reachability {
        UNKNOWN,
        REACHABLE,
        UNREACHABLE
    }

    private final String self;
    private final NodeId id;
    private final BooleanSupplier mayLog;
    private final Map<String, Long> warnedNanos = new HashMap<>();
    private Predicate<Refusal> isReported = refusal -> false;
    private URI url;
    private Reachability reach = Reachability.UNKNOWN;
    private Reachability logged = Reachability.UNKNOWN;
    private long reachNanos;
    private long failedNanos;
    private boolean isConnected;
    private long seenNanos;
    private String name = "";
    private @Nullable Refusal lastRefusal;
    private @Nullable Refusal requestRefused;
    private @Nullable Long requestRefusedNanos;
    private long run = WireHeaders.NO_RUN;
    private boolean isHeard;

    /** @param mayLog counts a line, and returns whether it may be logged */
    PeerHealth(String self, NodeId id, URI url, BooleanSupplier mayLog) {
        this.mayLog = mayLog;
        this.self = self;
        this.id = id;
        this.url = url;
    }

    /** Sets which refusals the member logs itself. */
    synchronized void skipReported(Predicate<Refusal> condition) {
        isReported = condition;
    }

    public synchronized Report report() {
        Refusal refusal = lastRefusal == null ? requestRefused : lastRefusal;
        return new Report(
                url,
                name,
                reach == Reachability.REACHABLE,
                refusal == null ? "" : refusal.message(),
                refusal == null ? "" : Quote.plain(refusal.code(), MAX_CODE_LENGTH));
    }

    /** Sets the peer's new address; what was known about the old one is forgotten. */
    synchronized void moved(URI to) {
        logInfo("seeks peer at its new address peer={} url={} before={}", label(), to, url);
        url = to;
        reach = Reachability.UNKNOWN;
        logged = Reachability.UNKNOWN;
        isConnected = false;
        lastRefusal = null;
        warnedNanos.clear();
    }

    /** Forgets the refusals of a disk that is admitted now. */
    synchronized void forgetRefusals() {
        lastRefusal = null;
        requestRefused = null;
        warnedNanos.clear();
    }

    /** Records that the peer was reached at another address than expected. */
    synchronized void found(URI at) {
        logInfo("{} found peer={} at another address url={} before={}", self, label(), at, url);
        url = at;
    }

    synchronized String name() {
        return name;
    }

    public synchronized boolean isHeard() {
        return isHeard;
    }

    /** Records a message of the peer, and returns whether it is the first one of a new run of its process. */
    synchronized boolean onMessage(WireHeaders headers, long now) {
        isConnected = true;
        seenNanos = now;
        // A peer may reach this node but be unreachable itself, so its requests count only if nothing has failed
        // lately.
        if (reach != Reachability.UNREACHABLE || now - failedNanos >= STEADY_NANOS) {
            transition(Reachability.REACHABLE, now, "");
        }
        if (!headers.name().isEmpty()) {
            name = headers.name();
        }
        requestRefused = null;
        isHeard = true;
        boolean isRestart = run != WireHeaders.NO_RUN && headers.run() != WireHeaders.NO_RUN && headers.run() != run;
        if (headers.run() != WireHeaders.NO_RUN) {
            run = headers.run();
        }
        return isRestart;
    }

    /** Records that the peer accepted a message of ours. */
    synchronized void accepted(long now) {
        markReachable(now);
        lastRefusal = null;
        warnedNanos.clear();
    }

    private void markReachable(long now) {
        isConnected = true;
        seenNanos = now;
        transition(Reachability.REACHABLE, now, "");
    }

    /** Logs the new state at once, or if the state is flapping, once it is steady. */
    private void transition(Reachability next, long now, String reason) {
        boolean wasSteady = reach == Reachability.UNKNOWN || now - reachNanos >= STEADY_NANOS;
        if (reach != next) {
            reach = next;
            reachNanos = now;
        }
        if (logged == next || !wasSteady) {
            return;
        }
        if (next == Reachability.UNREACHABLE) {
            logInfo("{} cannot reach peer={} url={} reason=\"{}\"", self, label(), url, reason);
        } else if (logged == Reachability.UNREACHABLE) {
            logInfo("{} reaches peer again peer={} url={}", self, label(), url);
        }
        logged = next;
    }

    /** Records that the peer refused a message; warns once per cause, and again after a while. */
    synchronized void refused(Refusal refusal, long now) {
        if (refusal.status() == HttpURLConnection.HTTP_UNAVAILABLE) {
            // The peer is stopping or overloaded, which needs no action from an operator.
            markReachable(now);
            return;
        }
        warn("is refused by", refusal, now);
    }

    /** Records that this node refused a response of the peer; warns once per cause, and again after a while. */
    synchronized void responseRefused(Refusal refusal, long now) {
        warn("rejects the responses of", refusal, now);
    }

    /** Records that a request of the peer was refused here; warns once in a while. */
    synchronized void requestRefused(Refusal refusal, long now) {
        requestRefused = refusal;
        if (lastRefusal == null
                && !isReported.test(refusal)
                && (requestRefusedNanos == null || now - requestRefusedNanos >= REPEAT_NANOS)) {
            requestRefusedNanos = now;
            logWarning("{} refuses peer={} url={} reason=\"{}\"", self, label(), url, refusal.message());
        }
    }

    private void warn(String event, Refusal refusal, long now) {
        markReachable(now);
        lastRefusal = refusal;
        Long warned = warnedNanos.get(refusal.code());
        if (isReported.test(refusal) || (warned != null && now - warned < REPEAT_NANOS)) {
            return;
        }
        if (warnedNanos.size() >= MAX_CAUSES) {
            warnedNanos.clear();
        }
        warnedNanos.put(refusal.code(), now);
        logWarning(
                "{} {} peer={} url={} status={} reason=\"{}\"",
                self,
                event,
                label(),
                url,
                refusal.status(),
                refusal.message());
    }

    /** Records a failure, and returns whether it shows that the connection to the peer has just ended. */
    synchronized boolean failed(Failure failure, long startedNanos, long now) {
        if (failure.kind() == Failure.Kind.UNREACHABLE && isConnected && startedNanos - seenNanos < 0) {
            // Nothing listened when we probed, but the peer is there now.
            return false;
        }
        failedNanos = now;
        transition(Reachability.UNREACHABLE, now, failure.reason());
        boolean isDisconnect = isConnected && failure.kind() != Failure.Kind.TIMEOUT;
        if (isDisconnect) {
            isConnected = false;
        }
        return isDisconnect;
    }

    private void logInfo(String format, Object... values) {
        if (logger.isInfoEnabled() && mayLog.getAsBoolean()) {
            logger.info(format, values);
        }
    }

    private void logWarning(String format, Object... values) {
        if (logger.isWarnEnabled() && mayLog.getAsBoolean()) {
            logger.warn(format, values);
        }
    }

    private String label() {
        return name.isEmpty() ? id.toString() : name;
    }
}
