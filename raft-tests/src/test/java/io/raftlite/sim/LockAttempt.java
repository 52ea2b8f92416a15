package io.raftlite.sim;

import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a process to acquire the lock, as the Java client and the lock routes do it. It appends a waiter key
 * to the queue, holds the lock when that key is the first, and deletes the key to release it.
 */
final class LockAttempt {
    static final String QUEUE = "lock/";

    private static final long TIMEOUT_NANOS = Duration.ofMillis(700).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final ClientProcess process;
    private final SimClientLease lease;
    private final String name;
    private final Consumer<LockAttempt> first;
    private final Runnable left;
    private long waiter;
    private boolean isHeld;
    private boolean isLeaving;
    private boolean isOver;

    /**
     * @param name differs from those of all other attempts
     * @param first runs when the lock is acquired
     * @param left runs when the waiter key is deleted
     */
    LockAttempt(ClientProcess process, SimClientLease lease, String name, Consumer<LockAttempt> first, Runnable left) {
        this.process = process;
        this.lease = lease;
        this.name = name;
        this.first = first;
        this.left = left;
    }

    /** Appends the waiter key. A retry has the same idempotency key, and so returns the same waiter. */
    void enqueue() {
        StoreTransaction append =
                new StoreTransaction(List.of(), List.of(new Step(Action.APPEND, QUEUE, name, lease.id(), 0)));
        process.request(
                server -> server.submit(append.encoded(), new Origin.Keyed(name)),
                TIMEOUT_NANOS,
                (applied, failure) -> taken(applied));
    }

    private void taken(@Nullable Applied applied) {
        if (isOver || !lease.isAlive()) {
            return;
        }
        if (applied == null) {
            process.later(PAUSE_NANOS, this::enqueue);
            return;
        }
        StoreTransactionResult result = StoreTransactionResult.decode(applied.result());
        if (result.outcome() != StoreTransactionResult.Outcome.DONE) {
            lease.lose();
            return;
        }
        waiter = applied.index();
        if (isLeaving) {
            leave();
        } else if (result.items().get(0).value().isEmpty() && !applied.replayed()) {
            hold();
        } else {
            poll(Consistency.STALE, waiter);
        }
    }

    private void poll(Consistency consistency, long minIndex) {
        if (isOver || isLeaving || !lease.isAlive()) {
            return;
        }
        process.request(
                server -> server.read(
                        Query.place(QUEUE, StoreTransaction.appendedKey(QUEUE, waiter)), consistency, minIndex),
                TIMEOUT_NANOS,
                (applied, failure) -> seen(applied));
    }

    private void seen(@Nullable Applied applied) {
        if (isOver || isLeaving || !lease.isAlive()) {
            return;
        }
        Reply reply = applied == null ? null : Reply.decode(applied.result());
        if (reply != null && reply.outcome() == Reply.Outcome.NOT_FOUND) {
            lease.lose();
        } else if (reply != null && reply.version() == 0) {
            hold();
        } else {
            process.later(PAUSE_NANOS, () -> poll(Consistency.LINEARIZABLE, 0));
        }
    }

    private void hold() {
        isHeld = true;
        first.accept(this);
    }

    /** Deletes the waiter key, and retries until that succeeds or the lease has expired. */
    void leave() {
        isLeaving = true;
        if (isOver || waiter == 0 || !lease.isAlive()) {
            return;
        }
        process.request(
                server -> server.submit(WordListMachine.bytes("DEL " + StoreTransaction.appendedKey(QUEUE, waiter))),
                TIMEOUT_NANOS,
                (applied, failure) -> {
                    if (applied == null) {
                        process.later(PAUSE_NANOS, this::leave);
                    } else if (!isOver) {
                        isOver = true;
                        left.run();
                    }
                });
    }

    /** Ends this attempt, because its lease is lost. */
    void lose() {
        isOver = true;
    }

    /** Returns the log index of this attempt's waiter key; 0 if it is not known yet. */
    long waiter() {
        return waiter;
    }

    /** Returns whether the process may believe that its waiter key exists, whether or not that is the first. */
    boolean isWaitingOrHeld() {
        return !isOver && !isLeaving && lease.isAlive();
    }

    /** Returns whether the process may believe that it holds the lock. */
    boolean isHeld() {
        return isHeld && isWaitingOrHeld();
    }

    @Override
    public String toString() {
        return name;
    }
}
