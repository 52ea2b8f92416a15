package io.raftlite.client.recipes;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.calls.RecipeAccess;
import io.raftlite.client.text.ClientCodes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task in one process at a time, among all that take part in the same election.
 *
 * <pre>{@code
 * try (LeaderElection election = new LeaderElection(client, "jobs/reports", "host-7", token -> {
 *     while (true) {
 *         storage.write(token, nextReport());
 *         Thread.sleep(60_000); // interrupted when this process no longer leads
 *     }
 * })) {
 *     server.run();
 * }
 * }</pre>
 *
 * <p>The process leads for as long as the task runs. When the task returns or throws an exception, the next candidate
 * leads, and this one moves to the end of the queue. When leadership is lost, the thread of the task is interrupted,
 * and the process is a candidate again as soon as the task has ended. If your work runs elsewhere, use {@link #withCallbacks}.
 *
 * <p><b>Use the token.</b> A paused process (garbage collection, {@code SIGSTOP}, a suspended machine) is not
 * interrupted before it resumes, and may do a little more after another one has begun to lead. Each leader has a
 * greater token than all before: send it with whatever the task does outside, and let the other side refuse a token
 * that is smaller than the greatest one it has seen.
 */
public final class LeaderElection implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LeaderElection.class);

    /** What the leader does. */
    @FunctionalInterface
    public interface Task {
        /**
         * Works until it is done, or until its thread is interrupted because this process no longer leads.
         *
         * @param token the fencing token, which is greater than that of every earlier leader
         */
        void run(long token) throws Exception;
    }

    private final RaftClient client;
    private final String name;
    private final String candidate;
    private final Supplier<Task> tasks;
    private final Duration ttl;

    // Guarded by this object.
    private @Nullable Lease lease;
    private @Nullable Term leading;
    private boolean isClosed;

    /**
     * Takes part in an election, with a time to live of 15 seconds. Returns at once.
     *
     * @param name a key; the candidates are keys below it
     * @param candidate what {@link #leader} returns to others while this process leads, such as its address
     * @param task runs on a thread of its own
     */
    public LeaderElection(RaftClient client, String name, String candidate, Task task) {
        this(client, name, candidate, task, RecipeSupport.TTL);
    }

    /**
     * Takes part in an election with another time to live.
     *
     * @param ttl after which time without contact another process leads: 1 second to 365 days
     */
    public LeaderElection(RaftClient client, String name, String candidate, Task task, Duration ttl) {
        this(client, name, candidate, ttl, always(Objects.requireNonNull(task, "task")));
    }

    private LeaderElection(RaftClient client, String name, String candidate, Duration ttl, Supplier<Task> tasks) {
        this.client = Objects.requireNonNull(client, "client");
        this.name = Objects.requireNonNull(name, "name");
        this.candidate = Objects.requireNonNull(candidate, "candidate");
        this.tasks = tasks;
        this.ttl = ttl;
        campaign();
    }

    private static Supplier<Task> always(Task task) {
        return () -> task;
    }

    /**
     * Takes part in an election for work that runs on other threads, as frameworks have it. Returns at once. The process leads until it loses its
     * lease, this election is closed, or {@code granted} throws an exception. The callbacks alternate, on a thread of the election.
     *
     * @param granted gets the fencing token, and starts the work. If it still runs when leadership ends, it is interrupted
     * @param revoked stops the work. After {@link #close}, another process leads only when it has returned
     */
    public static LeaderElection withCallbacks(
            RaftClient client, String name, String candidate, LongConsumer granted, Runnable revoked) {
        return withCallbacks(client, name, candidate, granted, revoked, RecipeSupport.TTL);
    }

    /** Like the other method, with another time to live than 15 seconds. */
    public static LeaderElection withCallbacks(
            RaftClient client, String name, String candidate, LongConsumer granted, Runnable revoked, Duration ttl) {
        Objects.requireNonNull(granted, "granted");
        Objects.requireNonNull(revoked, "revoked");
        return new LeaderElection(client, name, candidate, ttl, () -> new CallbackTask(granted, revoked));
    }

    /** Returns who leads, as the text that it has given as candidate; empty if nobody does. */
    public static Optional<String> leader(RaftClient client, String name) {
        return RecipeSupport.await(client.holder(name));
    }

    /** Returns whether this process certainly leads now. Use the token where it matters. */
    public synchronized boolean isLeading() {
        return leading != null && leading.isHeld();
    }

    /** Joins the end of the queue of candidates, with a new lease. */
    private void campaign() {
        Lease next;
        Place place;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            next = client.lease(ttl);
            lease = next;
        }
        long begunNanos = System.nanoTime();
        try {
            place = RecipeAccess.get().takePlace(client, name, candidate, next, RecipeSupport.MAX_WAIT);
        } catch (RaftClientException refusal) {
            RecipeAccess.get().reportFailure(client, begunNanos, refusal);
            var _ = next.closeAsync();
            throw refusal;
        }
        var _ = place.first().whenComplete((token, failure) -> {
            if (failure == null) {
                lead(next, token);
            } else {
                onNotElected(begunNanos, (RaftClientException) failure);
                campaignAgain(next);
            }
        });
    }

    /** Closing the election or its client ends the wait too, and is no failure. */
    private void onNotElected(long begunNanos, RaftClientException reason) {
        if (isClosed() || reason.code().equals(ClientCodes.CLOSED)) {
            logger.debug("no candidate any more name={}", name, reason);
        } else {
            logger.warn("not elected, tries again name={} reason={}", name, reason.getMessage());
            RecipeAccess.get().reportFailure(client, begunNanos, reason);
        }
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private void campaignAgain(Lease last) {
        last.close();
        if (!isClosed()) {
            RecipeSupport.retryLater(this::tryToCampaign);
        }
    }

    /** Retries the campaign until the client is closed. The client also refuses while it has too many waiters. */
    private void tryToCampaign() {
        try {
            campaign();
        } catch (RaftClientException refusal) {
            if (refusal.code().equals(ClientCodes.CLOSED)) {
                logger.debug("no candidate any more name={}", name, refusal);
            } else {
                logger.warn("no candidate, tries again name={} reason={}", name, refusal.getMessage());
                RecipeSupport.retryLater(this::tryToCampaign);
            }
        }
    }

    private void lead(Lease heldLease, long token) {
        heldLease.requireKey(name + "/" + RecipeSupport.number(token));
        Term term = new Term(name, heldLease, token, tasks.get(), () -> release(heldLease));
        // The listener comes first, so that the exit never finds a running task without it.
        heldLease.onLost(() -> onLost(term));
        synchronized (this) {
            if (isClosed) {
                return;
            }
            leading = term;
            term.thread.start();
        }
    }

    /** Lasts as long as the task, because a client that closes at exit lets another process lead once this listener has returned. */
    private static void onLost(Term term) {
        term.stop();
        term.awaitTask();
    }

    private void release(Lease heldLease) {
        // Release the lease before clearing the field leading, because close() joins that thread. A second close of the
        // lease does not wait, so the process could exit with the lease alive.
        RecipeAccess.get().leave(heldLease);
        synchronized (this) {
            leading = null;
        }
        campaignAgain(heldLease);
    }

    /**
     * Leaves the election. If this process leads, the task is interrupted, and another one can lead when the task has ended. Until then the
     * lease is renewed, as long as the client is open. This call waits ten seconds at most for the task, and an interrupt does not shorten that
     * wait. A task that calls this itself is not interrupted.
     *
     * <p>It waits two seconds at most for the cluster to confirm. Without a quorum, the client keeps trying while it is open, and
     * the time to live ends the candidacy otherwise.
     */
    @Override
    public void close() {
        close(RecipeSupport.STOP_TIMEOUT);
    }

    void close(Duration stopTimeout) {
        Lease last;
        Term term;
        synchronized (this) {
            isClosed = true;
            last = lease;
            term = leading;
        }
        if (term != null) {
            endTerm(term, stopTimeout);
        } else if (last != null) {
            RecipeAccess.get().leave(last);
        }
    }

    /** Only the thread of a term releases its lease, so the next leader never starts beside the task. */
    private void endTerm(Term term, Duration stopTimeout) {
        term.stop();
        if (term.isCaller()) {
            RecipeSupport.delayExit(term.thread);
            return;
        }
        RecipeSupport.awaitEnd(term.thread, stopTimeout);
        if (!term.hasEnded()) {
            logger.warn("the task of a closed election still runs, so no other process leads yet name={}", name);
        }
    }
}
