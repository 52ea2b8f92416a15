package io.raftlite.client;

import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.callbacks.Callbacks;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.http.RequestOptions;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.Json;
import io.raftlite.common.Durations;
import io.raftlite.common.Timer;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.StoreTransaction;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A waiter in a fair lock queue of the cluster. The first place holds the lock of that name; the others wait in order of
 * arrival. A place is removed when its {@link Lease} ends.
 *
 * <p>The locks in {@code io.raftlite.client.recipes} are made of places, and are easier to use. Thread-safe.
 */
public final class Place implements AutoCloseable {
    /** The duration of one long poll; it is short, so that a node that hangs is noticed. */
    private static final Duration LONG_POLL = Duration.ofSeconds(3);

    private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();

    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

    private final ClientContext cluster;
    private final String queue;
    private final String path;
    private final String text;
    private final Lease lease;
    private final Deadline deadline;
    private final String idempotencyKey = UUID.randomUUID().toString();

    /** The cluster incarnation of the token. In another one, the same token belongs to another client. */
    private final KnownIncarnation incarnation = new KnownIncarnation();

    private final Runnable loss = this::lost;
    private final CompletableFuture<Long> taken = new CompletableFuture<>();
    private final CompletableFuture<Long> first = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    /** The fencing token; 0 until the cluster has assigned it. */
    private volatile long token;

    /** The number of requests that may have taken the place: all but those that certainly failed. */
    private final AtomicInteger possibleEnqueues = new AtomicInteger();

    // Guarded by this object.
    private boolean isRequested;
    private boolean isLeaving;
    private @Nullable CompletableFuture<Long> takenCopy;
    private @Nullable CompletableFuture<Long> firstCopy;

    Place(ClientContext cluster, String queue, String text, Lease lease, Duration atMost) {
        this.cluster = cluster;
        this.queue = queue;
        this.path = StoreRequests.encode(queue).replace("%2F", "/");
        this.text = text;
        this.lease = lease;
        this.deadline = Deadline.in(atMost);
    }

    /** @param onEnd runs when this place no longer waits; must not block */
    void begin(Runnable onEnd) {
        var unusedEnd = first.whenComplete((held, failure) -> onEnd.run());
        lease.onLost(loss);
        var unused = lease.whenOpen().whenComplete((open, failure) -> {
            if (failure == null) {
                poll();
            } else {
                // The lease is lost too, but this says why.
                leave(ClientFutures.toClientException(failure));
            }
        });
    }

    /**
     * Returns a future that completes when this place is in the queue, with the number at the end of its key. If the queue
     * was empty, {@link #first} is complete by then. It fails like that future.
     */
    public synchronized CompletableFuture<Long> taken() {
        takenCopy = copyOf(taken, takenCopy);
        return takenCopy;
    }

    /**
     * Returns a future that completes when this place is the first. Its result is the fencing token, which is greater
     * than that of every earlier holder: send it with whatever you do under the lock, and let the other side refuse
     * a token that is smaller than the greatest one it has seen. The place stays the first until it is closed, its
     * lease is lost, or its key is deleted. {@link Lease#requireKey} notices a delete; the key is the name of the queue, a slash,
     * and the token in 20 digits.
     *
     * <p>The future fails with {@link Unavailable} and the code {@code lock-held} if the time to wait is over, and with
     * {@link Refused} and the code {@code lease-expired} if the lease is lost. If the lease could not be opened, it fails
     * for the same reason. The place is then released.
     */
    public synchronized CompletableFuture<Long> first() {
        firstCopy = copyOf(first, firstCopy);
        return firstCopy;
    }

    /** A program may poll, so an open future has only one copy. That copy completes a moment later, so it is not reused afterwards. */
    private CompletableFuture<Long> copyOf(CompletableFuture<Long> own, @Nullable CompletableFuture<Long> last) {
        return last == null || own.isDone() ? cluster.callbacks().relay(own) : last;
    }

    /**
     * Begins a transaction that changes nothing unless this place is still the first when it arrives. Otherwise its result
     * {@linkplain TransactionResult#isDone is not done}, or in another cluster, its future fails with {@link Refused}.
     *
     * @throws IllegalStateException if it has not become the first
     */
    public Transaction transaction() {
        if (!first.isDone() || first.isCompletedExceptionally()) {
            throw new IllegalStateException("this place has not become the first one in its queue");
        }
        long held = first.join();
        return new Transaction(cluster, incarnation)
                .ofPlace()
                .ifVersion(StoreTransaction.appendedKey(queue + "/", held), held);
    }

    private void poll() {
        long known = token;
        synchronized (this) {
            if (isLeaving) {
                return;
            }
            isRequested = true;
            if (known == 0) {
                possibleEnqueues.incrementAndGet();
            }
        }
        Duration wait = known == 0 ? Duration.ZERO : Durations.min(deadline.left(), LONG_POLL);
        var unused = (known == 0 ? enqueue() : send(pollRequest(known, wait), wait)).whenComplete(this::onResponse);
    }

    private CompletableFuture<NodeResponse> send(ClientRequest request, Duration wait) {
        return cluster.leader().sendAndWait(request.of(incarnation), wait);
    }

    /** Takes the place at the end of the queue; when repeated, it returns the same one. The caller has counted the request. */
    private CompletableFuture<NodeResponse> enqueue() {
        ClientRequest request = ClientRequest.post(ApiRoute.LOCK, path + "?lease=" + lease.id(), text)
                .keyed(idempotencyKey);
        return send(request, Duration.ZERO).whenComplete((response, failure) -> {
            if (failure != null && !(ClientFutures.toClientException(failure) instanceof OutcomeUnknown)) {
                possibleEnqueues.decrementAndGet();
            }
        });
    }

    private ClientRequest pollRequest(long known, Duration wait) {
        return ClientRequest.get(ApiRoute.LOCK, path + "/" + known).with(RequestOptions.waiting(wait));
    }

    private void onResponse(@Nullable NodeResponse response, @Nullable Throwable failure) {
        if (response == null) {
            failed(ClientFutures.toClientException(failure));
            return;
        }
        long known = Json.number(response.json(), "token");
        token = known;
        boolean isHeld = Json.isTrue(response.json(), "held");
        if (isHeld && lease.isAlive()) {
            first.complete(known);
        } else if (isHeld) {
            lost();
        } else if (deadline.isOver()) {
            leave(new Unavailable(
                    "another one holds the lock"
                            + (deadline.timeout().isZero()
                                    ? ""
                                    : ", and did not release it within " + Durations.format(deadline.timeout())),
                    ClientCodes.LOCK_HELD,
                    "try again later"));
        } else {
            poll();
        }
        taken.complete(known);
    }

    private void failed(RaftClientException reason) {
        boolean isReplaced = reason.code().equals(ErrorCodes.CLUSTER_REPLACED);
        if (isReplaced || reason.code().equals(ErrorCodes.LEASE_EXPIRED)) {
            lease.renewNow();
        }
        if (cluster.caller().isClosed()) {
            leave(ClientFutures.closed());
            return;
        }
        if (!isFinal(reason) && !deadline.isOver()) {
            cluster.caller().later(PAUSE_NANOS, this::poll);
        } else if (reason instanceof OutcomeUnknown) {
            // The place is released, so the caller need not care whether it was taken.
            leave(new Unavailable("the lock was not acquired: " + reason.getMessage(), reason.code(), reason.advice()));
        } else {
            leave(isReplaced ? expired() : reason);
        }
    }

    private void lost() {
        leave(cluster.caller().isClosed() ? ClientFutures.closed() : expired());
    }

    private void fail(RaftClientException reason) {
        first.completeExceptionally(reason);
        taken.completeExceptionally(reason);
    }

    private static Refused expired() {
        return new Refused("the lease of this place is lost", ErrorCodes.LEASE_EXPIRED, "take another place");
    }

    /**
     * Leaves the queue, which releases the lock if this place holds it. Waits until the cluster has done so, for the client's
     * timeout at most; if it cannot be reached or refuses, the client tries again until the lease ends.
     */
    @Override
    public void close() {
        cluster.callbacks().run(Callbacks.collect(this::leave));
        ClientFutures.awaitQuietly(Timer.OF_CLIENTS.within(cluster.timeout(), left, null));
    }

    /** Like {@link #close}, but returns at once. The future completes when that method would return. */
    public CompletableFuture<?> closeAsync() {
        leave();
        return cluster.callbacks().relay(Timer.OF_CLIENTS.within(cluster.timeout(), left, null));
    }

    private void leave() {
        leave(new Unavailable(
                "the place was released before it was the first", ClientCodes.PLACE_LEFT, "take another place"));
    }

    private void leave(RaftClientException reason) {
        synchronized (this) {
            if (isLeaving) {
                return;
            }
            isLeaving = true;
            if (!isRequested) {
                left.complete(null);
            }
        }
        lease.forget(loss);
        release(PAUSE_NANOS);
        fail(reason);
    }

    /** Removes the place from the queue. If its token is not known, the request to take it is repeated first. */
    private void release(long pauseNanos) {
        if (left.isDone() || cluster.caller().isClosed() || lease.isOver()) {
            left.complete(null);
            return;
        }
        long known = token;
        if (known == 0) {
            possibleEnqueues.incrementAndGet();
        }
        CompletableFuture<NodeResponse> sent =
                known == 0 ? enqueue() : send(ClientRequest.delete(ApiRoute.LOCK, path + "/" + known), Duration.ZERO);
        var unused = sent.whenComplete((response, failure) -> {
            if (response != null && known == 0) {
                token = Json.number(response.json(), "token");
                release(pauseNanos);
            } else if (response != null || isAbsent(ClientFutures.toClientException(failure))) {
                left.complete(null);
            } else {
                // If no release ever succeeds, later locks must not keep this place alive through their lease.
                lease.stopSharing();
                cluster.caller().later(pauseNanos, () -> release(Math.min(2 * pauseNanos, MAX_PAUSE_NANOS)));
            }
        });
    }

    /** Returns whether the queue certainly lacks this place after a failed release. A refusal alone does not show that. */
    private boolean isAbsent(RaftClientException reason) {
        return reason.code().equals(ErrorCodes.CLUSTER_REPLACED)
                || reason.code().equals(ErrorCodes.LEASE_EXPIRED)
                || (isFinal(reason) && possibleEnqueues.get() == 0);
    }

    private static boolean isFinal(RaftClientException reason) {
        return !reason.isRetryable() && !(reason instanceof OutcomeUnknown);
    }
}
