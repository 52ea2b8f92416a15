package io.raftlite.node.http;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Orders the connections that wait at a {@link ConnectionGate}. One thread uses it.
 *
 * <p>Six queues take turns, so that a flood in one of them starves no other: one for each {@link CallerKind}, and two for addresses
 * with few waiting connections, like the sparse flows of RFC 8290 "The Flow Queue CoDel Packet Scheduler". One of those has their
 * renewals, because anybody can claim to renew. The other has the probes and operators that TLS hides. Members and renewals get more turns. When a node stops, its clients must all get a new connection before their leases
 * end, and their streams and probes would otherwise take half of the handshakes.
 *
 * <p>A queue is FIFO while it drains within about a second, and else LIFO. In a long FIFO queue, each caller would time out just as
 * its turn comes. Renewals are always FIFO: each waits until its lease would end, so the oldest has the least time left.
 */
final class AdmissionQueue<T> {
    static final int MAX_SPARSE = 3;
    static final int ALWAYS_FIFO = 16;

    /** Members and renewals each get so many turns before each turn of another queue. */
    static final int PRIORITY_TURNS = 8;

    private record Entry<T>(T connection, InetAddress from) {}

    private final class Queue {
        private final Deque<Entry<T>> entries = new ArrayDeque<>();

        /** Decays, so that it is about the number of the last second. */
        private double admitted;
    }

    private final Queue members = new Queue();
    private final Queue sparseRenewals = new Queue();
    private final Queue renewals = new Queue();
    private final Queue urgent = new Queue();
    private final Queue sparse = new Queue();
    private final Queue ordinary = new Queue();
    private final List<Queue> queues = List.of(members, sparseRenewals, renewals, urgent, sparse, ordinary);
    private final List<Queue> turns = new ArrayList<>();
    private final Map<InetAddress, Integer> countByAddress = new HashMap<>();
    private int nextTurn;

    /** Urgent slots have their own position, or they could always skip the turns of the ordinary callers. */
    private int nextUrgentTurn;

    private int size;

    AdmissionQueue() {
        for (Queue other : List.of(urgent, sparse, ordinary)) {
            for (int i = 0; i < PRIORITY_TURNS; i++) {
                turns.addAll(List.of(members, sparseRenewals, renewals));
            }
            turns.add(other);
        }
    }

    void add(T connection, CallerKind kind, InetAddress from) {
        int ofAddress = countByAddress.merge(from, 1, Integer::sum);
        Queue queue =
                switch (kind) {
                    case MEMBER -> members;
                    case RENEWAL -> ofAddress <= MAX_SPARSE ? sparseRenewals : renewals;
                    case URGENT -> urgent;
                    case ORDINARY -> ofAddress <= MAX_SPARSE ? sparse : ordinary;
                };
        queue.entries.addLast(new Entry<>(connection, from));
        size++;
    }

    int size() {
        return size;
    }

    /** Returns whether any other caller than an ordinary one waits. */
    boolean hasUrgent() {
        return size > sparse.entries.size() + ordinary.entries.size();
    }

    /**
     * Removes the next connection, if there is one.
     *
     * @param admit returns false if the caller has left
     */
    void admitNext(boolean onlyUrgent, Predicate<T> admit) {
        for (int i = 0; i < turns.size(); i++) {
            Queue queue = takeTurn(onlyUrgent);
            if (!queue.entries.isEmpty() && !(onlyUrgent && (queue == sparse || queue == ordinary))) {
                boolean isLong = queue != renewals
                        && queue != sparseRenewals
                        && queue.entries.size() > ALWAYS_FIFO + queue.admitted;
                if (admit.test(uncount(isLong ? queue.entries.removeLast() : queue.entries.removeFirst()))) {
                    queue.admitted++;
                }
                return;
            }
        }
    }

    private Queue takeTurn(boolean isUrgent) {
        int turn = isUrgent ? nextUrgentTurn++ : nextTurn++;
        nextUrgentTurn %= turns.size();
        nextTurn %= turns.size();
        return turns.get(turn);
    }

    /** Notes that a fraction of a second has passed. */
    void decay(double seconds) {
        queues.forEach(queue -> queue.admitted *= 1 - seconds);
    }

    /** Removes the oldest connection of any queue, if it meets a condition. */
    Optional<T> removeOldest(Predicate<T> condition) {
        for (Queue queue : queues) {
            Optional<T> oldest = removeOldest(queue, condition);
            if (oldest.isPresent()) {
                return oldest;
            }
        }
        return Optional.empty();
    }

    /** Removes the oldest connection of the longest queue, if it meets a condition. */
    Optional<T> removeSurplus(Predicate<T> condition) {
        return removeOldest(Collections.max(queues, Comparator.comparingInt(queue -> queue.entries.size())), condition);
    }

    private Optional<T> removeOldest(Queue queue, Predicate<T> condition) {
        return !queue.entries.isEmpty() && condition.test(queue.entries.getFirst().connection)
                ? Optional.of(uncount(queue.entries.removeFirst()))
                : Optional.empty();
    }

    private T uncount(Entry<T> entry) {
        size--;
        countByAddress.computeIfPresent(entry.from, (from, count) -> count == 1 ? null : count - 1);
        return entry.connection;
    }
}
