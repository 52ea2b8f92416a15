package io.raftlite.client.recipes;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.Watch;
import io.raftlite.client.callbacks.ProgramFuture;
import io.raftlite.client.calls.RecipeAccess;
import io.raftlite.protocol.ErrorCodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An instance of a {@link WorkDivision}, for as long as one lease lasts. One thread takes all its steps:
 *
 * <pre>
 *   join ─ take and release parts after each change ─ stop all tasks ─ wait for them ─ end the lease
 * </pre>
 *
 * <p>The view may lag, and differ from that of other members. It only decides which locks to ask for; a task runs only under its lock.
 */
final class DivisionMember {
    private static final Logger logger = LoggerFactory.getLogger(DivisionMember.class);

    /** Leaves most of the client's 1,000 waiting places to the program. */
    private static final int MAX_ASKED = 200;

    /**
     * What all members of one instance share.
     *
     * @param terms the term of each part, until its task has ended. So no part runs twice in a process, also after the loss of a lease
     */
    record Work(
            RaftClient client,
            String name,
            String instance,
            int parts,
            Duration ttl,
            IntFunction<LeaderElection.Task> tasks,
            Map<Integer, Term> terms) {}

    /** A request for the lock of a part, with the result of {@link Place#first}. */
    private record Asked(Place place, CompletableFuture<Long> token) {}

    final Thread thread = RecipeSupport.thread(this::run);

    private final Work work;
    private final Runnable onLeft;
    private final Lease lease;
    private final DivisionView view;
    private final BlockingQueue<Boolean> wakeUps = new LinkedBlockingQueue<>(1);
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final CompletableFuture<Void> tasksEnded = new CompletableFuture<>();
    private volatile boolean isLeaving;

    // Only for the thread of this member.
    private final Map<Integer, Asked> asked = new HashMap<>();
    private long id = Assignment.NOBODY;

    /** @param onLeft runs when this member takes no more parts, for whatever reason */
    DivisionMember(Work work, Runnable onLeft) {
        this.work = work;
        this.onLeft = onLeft;
        this.view = new DivisionView(work.name);
        this.lease = work.client.lease(work.ttl);
    }

    /** Completes when the others can see this member, or fails with the reason why it has not joined. */
    CompletableFuture<Void> joined() {
        return joined;
    }

    Optional<String> owner(int part) {
        return isLeaving ? Optional.empty() : view.owner(part);
    }

    /** Makes the thread of this member take its last steps. */
    synchronized void leave() {
        if (!isLeaving) {
            isLeaving = true;
            thread.interrupt();
        }
    }

    private void run() {
        try (Watch watch = work.client.watchPrefix(work.name + "/", 0, change -> {
            view.apply(change);
            wake();
        })) {
            var _ = watch.failure().thenRun(this::leave);
            join(watch);
            lease.onLost(this::onLost);
            while (!isLeaving) {
                rebalance(watch.index());
                // A part that could not be taken is tried again after this time.
                var _ = wakeUps.poll(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException leaving) {
            logger.debug("leaves name={}", work.name);
        } catch (RuntimeException | Error failure) {
            joined.completeExceptionally(failure);
            if (!isLeaving) {
                logger.warn("has no parts name={} reason={}", work.name, failure.toString());
            }
        } finally {
            finish();
        }
    }

    private void wake() {
        var _ = wakeUps.offer(true);
    }

    /** Lasts as long as the tasks, because a client that closes at exit ends the lease once this listener has returned. */
    private void onLost() {
        leave();
        if (thread != Thread.currentThread()) {
            tasksEnded.join();
        }
    }

    private void join(Watch watch) {
        // This first check keeps a wrong instance out of the list, where it would refuse the right ones that follow.
        view.requireParts(work.parts, Long.MAX_VALUE);
        id = RecipeSupport.await(work.client
                        .transaction()
                        .append(DivisionView.memberPrefix(work.name), text(/* isActive= */ true), lease)
                        .submit())
                .results()
                .getFirst()
                .version();
        watch.await(id, work.client.timeout());
        view.requireParts(work.parts, id);
        joined.complete(null);
    }

    private String text(boolean isActive) {
        return new DivisionView.Member(work.parts, isActive, work.instance).text();
    }

    /** @param seenIndex the view has at least all changes up to it */
    private void rebalance(long seenIndex) {
        List<Long> members = view.activeMembers(work.parts);
        if (!members.contains(id)) {
            throw new Refused("the key of this member was deleted", ErrorCodes.LEASE_EXPIRED, "");
        }
        new HashMap<>(asked).forEach(this::beginIfHeld);
        long[] holders = view.holders(work.parts);
        ownTerms().forEach((part, term) -> {
            if (term.token > seenIndex || view.hasPlace(part, term.token)) {
                holders[part] = id;
            } else {
                // Somebody has deleted the lock's key.
                release(part);
            }
        });
        long[] owners = Assignment.of(members, holders);
        for (int part = 0; part < work.parts; part++) {
            if (owners[part] != id) {
                release(part);
            } else if (holders[part] == Assignment.NOBODY) {
                // A waiter behind a holder would poll, and the watch reports the release anyway.
                ask(part);
            }
        }
    }

    private Map<Integer, Term> ownTerms() {
        Map<Integer, Term> own = new HashMap<>(work.terms);
        own.values().removeIf(term -> term.lease != lease);
        return own;
    }

    private void ask(int part) {
        if (asked.size() >= MAX_ASKED || asked.containsKey(part) || work.terms.containsKey(part)) {
            return;
        }
        String text = new DivisionView.Holder(id, work.instance).text();
        try {
            Place place = RecipeAccess.get()
                    .takePlace(
                            work.client, DivisionView.lockName(work.name, part), text, lease, RecipeSupport.MAX_WAIT);
            CompletableFuture<Long> token = ProgramFuture.internal(place.first());
            asked.put(part, new Asked(place, token));
            var _ = token.thenRun(this::wake);
        } catch (Refused overloaded) {
            logger.debug("tries a part again name={} part={}", work.name, part, overloaded);
        }
    }

    /** A place that has failed may have left a key behind, which only the end of the lease removes. So any failure ends this member. */
    private void beginIfHeld(int part, Asked request) {
        if (!request.token.isDone()) {
            return;
        }
        Term term = new Term(
                DivisionView.lockName(work.name, part),
                lease,
                RecipeSupport.await(request.token),
                work.tasks.apply(part),
                () -> onEnded(part, request.place));
        asked.remove(part);
        work.terms.put(part, term);
        try {
            term.thread.start();
        } catch (OutOfMemoryError noThread) {
            work.terms.remove(part);
            throw noThread;
        }
    }

    private void release(int part) {
        Asked request = asked.remove(part);
        if (request != null) {
            var _ = request.place.closeAsync();
        }
        Term term = work.terms.get(part);
        // A second interrupt would disturb the task's cleanup.
        if (term != null && !term.isStopped()) {
            term.stop();
        }
    }

    private void onEnded(int part, Place place) {
        var _ = place.closeAsync();
        Runnable forget = () -> {
            work.terms.remove(part);
            wake();
        };
        if (work.terms.get(part) instanceof Term term && term.isStopped()) {
            forget.run();
        } else {
            // A task that fails at once must not flood the cluster.
            RecipeSupport.retryLater(forget);
        }
    }

    private void finish() {
        leave();
        var _ = Thread.interrupted();
        for (int part = 0; part < work.parts; part++) {
            release(part);
        }
        if (id != Assignment.NOBODY) {
            announceLeaving();
        }
        onLeft.run();
        ownTerms().values().forEach(Term::awaitTask);
        tasksEnded.complete(null);
        RecipeAccess.get().leave(lease);
    }

    /** Lets the others take each part whose task has ended, while another task still keeps the lease. */
    private void announceLeaving() {
        if (ownTerms().values().stream().allMatch(Term::hasEnded)) {
            return;
        }
        String key = DivisionView.memberPrefix(work.name) + RecipeSupport.number(id);
        var _ = ProgramFuture.internal(work.client
                        .transaction()
                        .set(key, text(/* isActive= */ false), lease)
                        .submit())
                .whenComplete((done, failure) -> {
                    if (failure != null && RecipeSupport.mayPass(failure)) {
                        RecipeSupport.retryLater(this::announceLeaving);
                    }
                });
    }
}
