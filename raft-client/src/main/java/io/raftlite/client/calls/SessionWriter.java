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
import io.raftlite.common.Futures;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.SessionWindow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends writes in sessions, so that the cluster recognises repeated ones. A write waits until the {@link SessionPool} has a
 * number for it.
 *
 * <p>A session carries one {@link SessionWindow} of writes in each round trip. Further sessions are opened when the {@link InFlightLimit}
 * calls for them. No write depends on those, so a program notices neither their refusal nor their expiry.
 *
 * <p>When the last session has expired, another one is opened. A write of an expired session is repeated in another one only if
 * it was certainly not applied; otherwise, its outcome is unknown.
 */
final class SessionWriter extends BoundedSendQueue {
    static final int MAX_WAITING = 4_096;

    /**
     * The code for a write that no session can take, so that it needs an idempotency key. Either the token has no session left, or the
     * versions in the write are of another incarnation than the session, and a batch can name only one of both.
     */
    static final String NOT_NUMBERED = "not-numbered";

    /**
     * The codes that mean that a session is over. A command that still waits for its response cannot be seen already,
     * unless another client uses the session.
     */
    private static final Set<String> EXPIRY_CODES =
            Set.of(ErrorCodes.SESSION_EXPIRED, ErrorCodes.ALREADY_SEEN, ErrorCodes.CLUSTER_REPLACED);

    private static final Logger logger = LoggerFactory.getLogger(SessionWriter.class);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** How long no session is requested after one was refused. */
    private static final Duration BACKOFF = Duration.ofSeconds(10);

    /** A write with its number. */
    private record Numbered(Waiting write, OpenSession session, long sequence, long sentNanos) {}

    private final Sender sender;
    private final Scheduler timer;
    private final LongSupplier clock;
    private final Duration timeout;
    private final LongConsumer listener;

    // All fields below are guarded by this object. Futures are completed without the lock.
    private final SessionPool sessions = new SessionPool();
    private final InFlightLimit limit;
    private @Nullable RaftClientException notOpened;
    private boolean isOpening;
    private long expiries;
    private boolean isOpeningFurther;
    private long furtherDueNanos;
    private long quotaDueNanos;

    /**
     * @param sender opens the sessions; a write may have the sender of its own client
     * @param clock returns the time in nanoseconds by which writes are measured
     * @param maxBlock how long a call may block while the queue is full
     * @param listener receives the id of an expired session if no other is left; must not block
     */
    SessionWriter(
            Sender sender,
            Scheduler timer,
            LongSupplier clock,
            Duration timeout,
            Duration maxBlock,
            LongConsumer listener) {
        super(sender, timer, timeout, maxBlock);
        this.sender = sender;
        this.timer = timer;
        this.timeout = timeout;
        this.listener = listener;
        this.clock = clock;
        this.limit = new InFlightLimit(clock.getAsLong());
        this.furtherDueNanos = clock.getAsLong();
        this.quotaDueNanos = furtherDueNanos;
    }

    synchronized long expiries() {
        return expiries;
    }

    /** Returns whether a new write would wait for earlier ones. */
    synchronized boolean isBacklogged() {
        return !sessions.isEmpty() && sessions.choose(limit.windows(), clock.getAsLong()) == null;
    }

    /** Programs rely on the longer queue for transactions. */
    @Override
    int capacity(ClientRequest request) {
        return request.isStoreFrame() ? RequestQueue.MAX_WAITING : MAX_WAITING;
    }

    /** Opens a session if there is none, or sends a write if a window has a free slot. */
    @Override
    @Nullable
    Runnable nextStep() {
        long now = clock.getAsLong();
        if (sessions.isEmpty() && !isOpening) {
            if (now - quotaDueNanos < 0) {
                return refuse(dequeue());
            }
            isOpening = true;
            return this::open;
        }
        OpenSession session = sessions.choose(limit.windows(), now);
        if (session == null) {
            return null;
        }
        Waiting write = dequeue();
        Optional<KnownIncarnation> ofVersions = write.request().incarnation();
        if (ofVersions.isPresent()
                && !ofVersions.get().isSameCluster(session.incarnation().disks())) {
            return refuse(write);
        }
        SessionWindow.Position position = sessions.number(session);
        Numbered next = new Numbered(write, session, position.sequence(), now);
        ClientRequest request = write.request().inSession(position).of(session.incarnation());
        limit.onBytes(request.length());
        return then(
                write.sender().send(request, write.deadline()),
                (response, failure) -> completed(next, response, failure));
    }

    private static Runnable refuse(Waiting write) {
        return () -> write.response()
                .completeExceptionally(new Refused("no session takes this write; nothing was done", NOT_NUMBERED, ""));
    }

    private void open() {
        Deadline deadline = lastDeadline().orElseGet(() -> Deadline.in(timeout));
        KnownIncarnation incarnation = new KnownIncarnation();
        var _ = sender.send(ClientRequest.register().of(incarnation), deadline)
                .whenComplete((response, failure) -> opened(incarnation, response, failure));
    }

    private void opened(KnownIncarnation incarnation, @Nullable NodeResponse response, @Nullable Throwable failure) {
        long id = sessionId(response);
        List<Waiting> refused = List.of();
        RaftClientException reason = id > 0 ? null : notOpened(failure);
        synchronized (this) {
            isOpening = false;
            notOpened = reason != null && isTransient(reason) ? reason : null;
            if (reason == null) {
                sessions.add(new OpenSession(id, incarnation));
            } else if (reason.code().equals(LeaderRequest.SESSION_QUOTA)) {
                quotaDueNanos = clock.getAsLong() + BACKOFF.toNanos();
            } else if (!isTransient(reason)) {
                refused = takeAll();
            }
        }
        fail(refused, _ -> reason);
        advance();
    }

    /** Returns 0 if no session was opened. */
    private static long sessionId(@Nullable NodeResponse response) {
        return response == null ? 0 : Json.number(response.json(), "session");
    }

    private static RaftClientException notOpened(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Futures.unwrap(failure);
        if (cause instanceof RaftClientException reason) {
            return reason;
        }
        return new Refused(
                "the cluster did not open a session" + (cause == null ? "" : ": " + cause),
                ClientCodes.NO_SESSION,
                "if a proxy passes no /api/v1/sessions, use RaftClient.Builder.sessions(false)");
    }

    /** Returns whether a later attempt to open a session may succeed. */
    private static boolean isTransient(RaftClientException reason) {
        return (reason instanceof Unavailable && !reason.code().equals(ClientCodes.CLOSED))
                || reason.code().equals(ErrorCodes.OVERLOADED)
                || reason.code().equals(ErrorCodes.DISK_FULL);
    }

    private void completed(Numbered numbered, @Nullable NodeResponse response, @Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Futures.unwrap(failure);
        boolean isExpired = cause instanceof RaftClientException reason
                && EXPIRY_CODES.contains(reason.code())
                && (reason instanceof Refused || reason instanceof OutcomeUnknown);
        boolean again = isExpired && cause instanceof Refused;
        boolean wasLast;
        boolean opensFurther;
        List<Runnable> steps;
        synchronized (this) {
            sessions.completed(numbered.session, numbered.sequence);
            measure(numbered, response, cause);
            opensFurther = mayOpenFurther();
            isOpeningFurther |= opensFurther;
            wasLast = isExpired && sessions.remove(numbered.session);
            if (wasLast) {
                expiries++;
                // If a session expired before it served any command, pause before opening the next one.
                isOpening = !numbered.session.hasServed();
            }
            again &= !isClosed();
            if (again) {
                requeue(numbered.write);
            }
            steps = nextSteps();
        }
        if (wasLast) {
            expired(numbered.session, numbered.sequence);
        }
        steps.forEach(Runnable::run);
        if (opensFurther) {
            openFurther(numbered.session.incarnation());
        }
        if (response != null) {
            numbered.write
                    .request()
                    .incarnation()
                    .ifPresent(own -> own.update(numbered.session.incarnation().disks()));
            numbered.write.response().complete(response);
        } else if (!again && cause != null) {
            numbered.write.response().completeExceptionally(cause);
        }
    }

    private void measure(Numbered numbered, @Nullable NodeResponse response, @Nullable Throwable cause) {
        if (cause != null && !(cause instanceof RaftClientException.No)) {
            limit.reset();
            return;
        }
        if (response != null && response.done().isPresent()) {
            limit.onBytes(response.done().get().bytes().remaining());
        }
        numbered.session.onResult(numbered.sentNanos);
        limit.onResult(numbered.sentNanos, clock.getAsLong(), hasWaiting());
    }

    private boolean mayOpenFurther() {
        return hasWaiting()
                && limit.needsMoreThan(sessions.size())
                && !isOpeningFurther
                && clock.getAsLong() - furtherDueNanos >= 0;
    }

    /** The request names the incarnation of the other sessions, so another cluster refuses it. */
    private void openFurther(KnownIncarnation incarnation) {
        var _ = sender.send(ClientRequest.register().of(incarnation), Deadline.in(timeout))
                .whenComplete((response, failure) -> openedFurther(incarnation, sessionId(response), failure));
    }

    private void openedFurther(KnownIncarnation incarnation, long id, @Nullable Throwable failure) {
        logger.debug("asked for a further session session={}", id, failure);
        synchronized (this) {
            isOpeningFurther = false;
            if (id <= 0) {
                furtherDueNanos = clock.getAsLong() + BACKOFF.toNanos();
            } else if (sessions.isOf(incarnation)) {
                sessions.add(new OpenSession(id, incarnation));
            }
        }
        advance();
    }

    private void expired(OpenSession old, long sequence) {
        logger.warn("session expired, opens another session={} sequence={}", old.id(), sequence);
        if (!old.hasServed()) {
            timer.later(PAUSE.toNanos(), this::open);
        }
        listener.accept(old.id());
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
