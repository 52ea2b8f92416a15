package io.raftlite.sim;

import io.raftlite.node.store.SimulatedStore.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares what the clients of a lock believe with the committed log, at the moment when each change is committed.
 *
 * <p>Always: a later holder has a greater fencing token, no two holders have the same one, and a resource that refuses
 * smaller tokens than the greatest it has seen accepts nothing from an earlier holder after a later one. If clocks are
 * steady, also: no waiter key is deleted while its client believes, by its own clock, to have it. So a client that
 * believes to hold the lock is right, and is the only one.
 */
final class LockChecker {
    private final boolean areClocksSteady;
    private final LockBug bug;
    private final Map<String, LockAttempt> attempts = new HashMap<>();
    private final TreeMap<Long, String> queue = new TreeMap<>();
    /** The waiters that have held the lock, in the order of the log. */
    private final List<Long> holders = new ArrayList<>();

    private final Map<Long, LockAttempt> tokens = new HashMap<>();
    private long counted;
    private long greatestToken;
    private int lastWriter = -1;
    private long accepted;
    private long refused;
    private long mistaken;

    LockChecker(boolean areClocksSteady, LockBug bug) {
        this.areClocksSteady = areClocksSteady;
        this.bug = bug;
    }

    void begins(LockAttempt attempt) {
        attempts.put(attempt.toString(), attempt);
    }

    /** Checks a committed change of the lock's queue. */
    void committed(Change change) {
        if (!change.key().startsWith(LockAttempt.QUEUE)) {
            return;
        }
        long waiter = Long.parseLong(change.key().substring(LockAttempt.QUEUE.length()));
        if (change.value().isPresent()) {
            queue.put(waiter, change.value().get().text());
        } else {
            gone(attempts.get(queue.remove(waiter)));
        }
        if (!queue.isEmpty() && (holders.isEmpty() || holders.get(holders.size() - 1) != (long) queue.firstKey())) {
            SafetyChecker.require(
                    holders.isEmpty() || holders.get(holders.size() - 1) < queue.firstKey(),
                    "a later holder has a greater token: " + queue.firstKey() + " follows " + holders);
            holders.add(queue.firstKey());
        }
    }

    private void gone(LockAttempt attempt) {
        if (attempt.isWaitingOrHeld()) {
            mistaken++;
            SafetyChecker.require(
                    !areClocksSteady,
                    "a lease lives as long as its client believes: that of " + attempt + " has ended");
        }
    }

    /** Records that a client has learned that it holds the lock, and returns its fencing token. */
    long holds(LockAttempt attempt) {
        SafetyChecker.require(
                !areClocksSteady || isFirst(attempt),
                "only the first place holds the lock: " + attempt + " does, and the queue is " + queue);
        long token = bug == LockBug.TOKEN_FROM_MEMORY ? ++counted : attempt.waiter();
        LockAttempt other = tokens.putIfAbsent(token, attempt);
        SafetyChecker.require(other == null, "no two holders have the same token: " + token);
        return token;
    }

    private boolean isFirst(LockAttempt attempt) {
        return !queue.isEmpty() && queue.firstKey() == attempt.waiter();
    }

    /** Records that a server has restarted, and lost what it had in memory. */
    void forget() {
        counted = 0;
    }

    /**
     * Checks a client's write to the protected resource.
     *
     * @param atOnce whether the client has just checked its clock
     */
    void writes(LockAttempt attempt, long token, boolean atOnce) {
        boolean isAccepted = token >= greatestToken;
        SafetyChecker.require(
                !(areClocksSteady && atOnce) || (isFirst(attempt) && isAccepted),
                "a client that believes to hold the lock is right: " + attempt + " does, and the queue is " + queue);
        if (!isAccepted) {
            refused++;
            return;
        }
        accepted++;
        greatestToken = token;
        int writer = holders.indexOf(attempt.waiter());
        SafetyChecker.require(
                writer >= lastWriter, "nothing is accepted from an earlier holder after a later one: " + attempt);
        lastWriter = writer;
    }

    boolean isQueueEmpty() {
        return queue.isEmpty();
    }

    /** Returns how many waiters have held the lock. */
    long holders() {
        return holders.size();
    }

    long accepted() {
        return accepted;
    }

    long refused() {
        return refused;
    }

    /** Returns how often a waiter key was deleted while its client still believed to have it. */
    long mistaken() {
        return mistaken;
    }
}
