package io.raftlite.client.recipes;

import static java.util.Objects.requireNonNull;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.Watch;
import io.raftlite.client.callbacks.ProgramFuture;
import io.raftlite.client.calls.RecipeAccess;
import io.raftlite.protocol.ErrorCodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
     * @param owned each part until its task has ended. So no part runs twice in a process, also after the loss of a lease
     */
    record Work(
            RaftClient client,
            String name,
            String instance,
            int parts,
            Duration ttl,
            IntFunction<LeaderElection.Task> tasks,
            Map<Integer, OwnedPart> owned) {}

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
    private CompletableFuture<?> announcement = CompletableFuture.completedFuture(null);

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
        } catch (Throwable failure) {
            joined.completeExceptionally(failure);
            if (!isLeaving) {
                logger.warn(
                        "has no parts name={} reason={}",
                        work.name,
                        failure instanceof RaftClientException ? failure.getMessage() : failure);
            }
        } finally {
            finish();
        }
    }

    private void wake() {
        var _ = wakeUps.offer(true);
    }

    /** Blocks until the tasks have ended, because a client that closes at exit ends the lease once this listener has returned. */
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
                        .append(
                                DivisionView.memberPrefix(work.name),
                                self(/* isActive= */ true).text(),
                                lease)
                        .submit())
                .results()
                .getFirst()
                .version();
        watch.await(id, work.client.timeout());
        view.requireParts(work.parts, id);
        joined.complete(null);
    }

    /** A part is blocked while its task from an earlier lease has not ended. */
    private DivisionView.Member self(boolean isActive) {
        Set<Integer> blocked = new TreeSet<>();
        work.owned.forEach((part, owned) -> {
            if (owned.lease != lease) {
                blocked.add(part);
            }
        });
        return new DivisionView.Member(work.parts, isActive, blocked, work.instance);
    }

    /** @param seenIndex the view has at least all changes up to it */
    private void rebalance(long seenIndex) {
        NavigableMap<Long, DivisionView.Member> members = view.activeMembers(work.parts);
        if (!members.containsKey(id)) {
            throw new Refused(
                    "the lease has ended, or the key of this member was deleted", ErrorCodes.LEASE_EXPIRED, "");
        }
        DivisionView.Member self = self(/* isActive= */ true);
        if (announcement.isDone() && !self.equals(members.get(id))) {
            announcement = announce(self);
        }
        new HashMap<>(asked).forEach(this::beginIfHeld);
        long[] holders = Assignment.withOwnSteps(view.holders(work.parts), id, asked.keySet());
        ownParts().forEach((part, owned) -> {
            if (owned.token > seenIndex || view.hasPlace(part, owned.token)) {
                holders[part] = id;
            } else {
                // Somebody has deleted the lock's key.
                owned.stop();
            }
        });
        long[] owners = Assignment.of(
                List.copyOf(members.keySet()),
                holders,
                (member, part) -> requireNonNull(members.get(member)).blocked().contains(part));
        for (int part = 0; part < work.parts; part++) {
            if (owners[part] != id) {
                release(part);
            } else if (holders[part] == Assignment.NOBODY) {
                // Ask only for a free part: a waiter would poll, and the watch reports the release anyway.
                ask(part);
            }
        }
    }

    private Map<Integer, OwnedPart> ownParts() {
        Map<Integer, OwnedPart> own = new HashMap<>(work.owned);
        own.values().removeIf(owned -> owned.lease != lease);
        return own;
    }

    private void ask(int part) {
        if (asked.size() >= MAX_ASKED || asked.containsKey(part) || work.owned.containsKey(part)) {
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
        OwnedPart owned = new OwnedPart(
                DivisionView.lockName(work.name, part),
                lease,
                request.place,
                RecipeSupport.await(request.token),
                () -> work.tasks.apply(part),
                () -> {
                    work.owned.remove(part);
                    wake();
                });
        asked.remove(part);
        work.owned.put(part, owned);
        owned.start();
    }

    private void release(int part) {
        Asked request = asked.remove(part);
        if (request != null) {
            var _ = request.place.closeAsync();
        }
        OwnedPart owned = work.owned.get(part);
        if (owned != null) {
            owned.stop();
        }
    }

    private void finish() {
        leave();
        var _ = Thread.interrupted();
        for (int part = 0; part < work.parts; part++) {
            release(part);
        }
        announceLeaving();
        onLeft.run();
        ownParts().values().forEach(owned -> owned.term().awaitTask());
        tasksEnded.complete(null);
        RecipeAccess.get().leave(lease);
    }

    /** Lets the others take each part whose task has ended, while another task still keeps the lease. */
    private void announceLeaving() {
        if (ownParts().values().stream().allMatch(owned -> owned.term().hasEnded())) {
            return;
        }
        var _ = announce(self(/* isActive= */ false)).whenComplete((done, failure) -> {
            if (failure != null && RecipeSupport.mayPass(failure)) {
                RecipeSupport.retryLater(this::announceLeaving);
            }
        });
    }

    private CompletableFuture<?> announce(DivisionView.Member self) {
        String key = DivisionView.memberPrefix(work.name) + RecipeSupport.number(id);
        return ProgramFuture.internal(
                work.client.transaction().set(key, self.text(), lease).submit());
    }
}
