package io.raftlite.client.calls;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.Json;
import io.raftlite.common.Durations;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.SessionWindow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends writes in a session, so that the cluster recognises repeated ones. A write waits until the {@link SessionWindow} has a
 * number for it.
 *
 * <p>The first number is random. The id of a session is its index in the log, and a cluster that has lost the end of its
 * log may give the same id to two clients. If both counted from 1, each would get the responses to the other's commands.
 * With random numbers, one of them gets the error that its numbers were already seen, and opens another session. A new
 * cluster counts from 1 again, but refuses the sessions of the one before: see {@link KnownIncarnation}.
 *
 * <p>When a session has expired, another one is opened. A write of the old session is repeated in the new one only if
 * it was certainly not applied; otherwise, its outcome is unknown.
 */
final class SessionWriter extends BoundedSendQueue {
    static final int MAX_WAITING = 4_096;

    /** The code for a write whose versions are of another incarnation than the session. A batch can name only one of both. */
    static final String OTHER_INCARNATION = "other-incarnation";

    /**
     * The codes that mean that a session is over. A command that still waits for its response cannot be seen already,
     * unless another client uses the session.
     */
    private static final Set<String> EXPIRY_CODES =
            Set.of(ErrorCodes.SESSION_EXPIRED, ErrorCodes.ALREADY_SEEN, ErrorCodes.CLUSTER_REPLACED);

    /** The distance between two possible first numbers. */
    static final long FIRST_STEP = 1L << 20;

    /**
     * The number of possible first numbers; all numbers stay below 2^53, which every JSON reader can represent exactly.
     */
    private static final long FIRST_CHOICES = 1L << 32;

    private static final Logger logger = LoggerFactory.getLogger(SessionWriter.class);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** A write with its number. */
    private record Numbered(Waiting write, OpenSession session, long sequence, ClientRequest request) {}

    private static final class OpenSession {
        private final long id;
        private final KnownIncarnation incarnation;
        private final SessionWindow window;
        private boolean hasServed;
        private int inFlight;

        private OpenSession(long id, KnownIncarnation incarnation) {
            this.id = id;
            this.incarnation = incarnation;
            this.window = new SessionWindow(id, ThreadLocalRandom.current().nextLong(FIRST_CHOICES) * FIRST_STEP);
        }

        private Numbered number(Waiting write) {
            SessionWindow.Position position = window.next();
            return new Numbered(
                    write,
                    this,
                    position.sequence(),
                    write.request().inSession(position).of(incarnation));
        }
    }

    private final Sender sender;
    private final Scheduler timer;
    private final Duration timeout;
    private final LongConsumer listener;

    // All fields below are guarded by this object. Futures are completed without the lock.
    private @Nullable OpenSession session;
    private @Nullable RaftClientException notOpened;
    private boolean isOpening;
    private long expiries;

    /** Includes the writes of expired sessions. */
    private int inFlight;

    /**
     * @param sender opens the sessions; a write may have the sender of its own client
     * @param maxBlock how long a call may block while the queue is full
     * @param listener receives the id of each expired session; must not block
     */
    SessionWriter(Sender sender, Scheduler timer, Duration timeout, Duration maxBlock, LongConsumer listener) {
        super(sender, timer, timeout, maxBlock);
        this.sender = sender;
        this.timer = timer;
        this.timeout = timeout;
        this.listener = listener;
    }

    synchronized long expiries() {
        return expiries;
    }

    /** Returns whether a new write would wait for earlier ones. */
    synchronized boolean isBacklogged() {
        return session != null && (inFlight > session.inFlight || !session.window.hasCapacity());
    }

    /** Programs rely on the longer queue for transactions. */
    @Override
    int capacity(ClientRequest request) {
        return request.isStoreFrame() ? RequestQueue.MAX_WAITING : MAX_WAITING;
    }

    /** Opens a session if there is none, or sends a write if its window has a free slot. */
    @Override
    @Nullable
    Runnable nextStep() {
        if (session == null && !isOpening) {
            isOpening = true;
            return this::open;
        }
        // A write of an expired session may yet be refused and repeated, and no later one may overtake it.
        if (session == null || inFlight > session.inFlight || !session.window.hasCapacity()) {
            return null;
        }
        Waiting write = dequeue();
        Optional<KnownIncarnation> ofVersions = write.request().incarnation();
        if (ofVersions.isPresent() && !ofVersions.get().isSameCluster(session.incarnation.disks())) {
            return () -> fail(
                    List.of(write),
                    unused ->
                            new Refused("the session is of another cluster; nothing was done", OTHER_INCARNATION, ""));
        }
        Numbered next = session.number(write);
        inFlight++;
        session.inFlight++;
        return then(
                write.sender().send(next.request, write.deadline()),
                (response, failure) -> completed(next, response, failure));
    }

    private void open() {
        Deadline deadline = lastDeadline().orElseGet(() -> Deadline.in(timeout));
        KnownIncarnation incarnation = new KnownIncarnation();
        var unused = sender.send(ClientRequest.register().of(incarnation), deadline)
                .whenComplete((response, failure) -> opened(incarnation, response, failure));
    }

    private void opened(KnownIncarnation incarnation, @Nullable NodeResponse response, @Nullable Throwable failure) {
        long id = response == null ? 0 : Json.number(response.json(), "session");
        List<Waiting> refused = List.of();
        RaftClientException reason = id > 0 ? null : notOpened(failure);
        synchronized (this) {
            isOpening = false;
            notOpened = reason != null && isTransient(reason) ? reason : null;
            if (reason == null) {
                session = new OpenSession(id, incarnation);
            } else if (!isTransient(reason)) {
                refused = takeAll();
            }
        }
        if (reason != null) {
            RaftClientException shown = reason.code().equals(LeaderRequest.SESSION_QUOTA)
                    ? new Refused(String.valueOf(reason.getMessage()), ErrorCodes.OVERLOADED, reason.hint())
                    : reason;
            // A frame of the store keeps the code, because it has a fallback that needs no session.
            fail(refused, write -> write.request().isStoreFrame() ? reason : shown);
        }
        advance();
    }

    private static RaftClientException notOpened(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : ClientFutures.unwrap(failure);
        if (cause instanceof RaftClientException reason) {
            return reason;
        }
        return new Refused(
                "the cluster did not open a session" + (cause == null ? "" : ": " + cause),
                ClientCodes.NO_SESSION,
                "if its nodes are older than this client, use RaftClient.Builder.sessions(false)");
    }

    /** Returns whether a later attempt to open a session may succeed. */
    private static boolean isTransient(RaftClientException reason) {
        return (reason instanceof Unavailable && !reason.code().equals(ClientCodes.CLOSED))
                || reason.code().equals(ErrorCodes.OVERLOADED)
                || reason.code().equals(ErrorCodes.DISK_FULL);
    }

    private void completed(Numbered numbered, @Nullable NodeResponse response, @Nullable Throwable failure) {
        Throwable cause = failure == null ? null : ClientFutures.unwrap(failure);
        boolean isExpired = cause instanceof RaftClientException reason
                && EXPIRY_CODES.contains(reason.code())
                && (reason instanceof Refused || reason instanceof OutcomeUnknown);
        boolean again = isExpired && cause instanceof Refused;
        boolean isFirst;
        List<Runnable> steps;
        synchronized (this) {
            numbered.session.window.completed(numbered.sequence);
            inFlight--;
            numbered.session.inFlight--;
            numbered.session.hasServed |= failure == null;
            isFirst = isExpired && session == numbered.session;
            if (isFirst) {
                session = null;
                expiries++;
                // If a session expired before it served any command, pause before opening the next one.
                isOpening = !numbered.session.hasServed;
            }
            again &= !isClosed();
            if (again) {
                requeue(numbered.write);
            }
            steps = nextSteps();
        }
        if (isFirst) {
            expired(numbered.session, numbered.sequence);
        }
        steps.forEach(Runnable::run);
        if (response != null) {
            numbered.write.request().incarnation().ifPresent(own -> own.update(numbered.session.incarnation.disks()));
            numbered.write.response().complete(response);
        } else if (!again && cause != null) {
            numbered.write.response().completeExceptionally(cause);
        }
    }

    private void expired(OpenSession old, long sequence) {
        logger.warn("session expired, opens another session={} sequence={}", old.id, sequence);
        if (!old.hasServed) {
            timer.later(PAUSE.toNanos(), this::open);
        }
        listener.accept(old.id);
    }

    @Override
    synchronized RaftClientException notSent(Deadline deadline) {
        if (notOpened != null) {
            return notOpened;
        }
        return new Unavailable(
                "the command could not be sent within " + Durations.format(deadline.timeout())
                        + ", nothing was done: no session was opened, or the writes before it had no response",
                ClientCodes.NOT_SENT,
                Advice.SEE_STATUS);
    }
}
