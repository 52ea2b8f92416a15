package io.raftlite.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The groups that have commands for one node. Most of what a request costs does not depend on its size, so one request carries
 * the batches of all groups that wait, and their responses stream back as they complete.
 *
 * <p>Two requests are in flight at a time, and later batches grow meanwhile. A request stops counting after a while, so that a
 * slow group does not hold up the others. Thread-safe.
 */
final class NodeQueue {
    /** A group that has commands, and no batch in flight. */
    interface Group {
        /** Takes its next batch, which has one command at least; null if none is left. */
        @Nullable
        GroupBatch take(int maxCommands, int maxBytes);
    }

    private static final int MAX_IN_FLIGHT = 2;
    private static final long MIN_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A node that refuses common requests may be upgraded. */
    private static final long REFUSED_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The time for which the callbacks of a request may keep its later responses unread. */
    private static final long MAX_CALLBACK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int SMOOTHING = 8;

    private final HttpCaller caller;
    private final ArrayDeque<Group> ready = new ArrayDeque<>();

    /** The senders whose requests count against the limit. */
    private final List<Sender> counted = new ArrayList<>();

    /** How long a request counts: half of the usual time until its first response. */
    private long holdNanos = MIN_HOLD_NANOS;

    private boolean isTimed;
    private volatile long refusedNanos = System.nanoTime() - REFUSED_NANOS;

    NodeQueue(HttpCaller caller) {
        this.caller = caller;
    }

    /** Returns whether each group must send its own requests, as to a node of release 1.1, or through some proxies. */
    boolean isRefused() {
        return System.nanoTime() - refusedNanos < REFUSED_NANOS;
    }

    /** Adds a group, which is added again only after its batch has ended. */
    void add(Group group) {
        synchronized (this) {
            ready.add(group);
        }
        startSender();
    }

    private void startSender() {
        Sender sender = new Sender();
        synchronized (this) {
            if (ready.isEmpty()) {
                return;
            }
            if (counted.size() >= MAX_IN_FLIGHT) {
                setTimer();
                return;
            }
            counted.add(sender);
        }
        caller.executeApart(sender::send);
    }

    private void setTimer() {
        if (!isTimed) {
            isTimed = true;
            caller.later(Math.max(0, counted.get(0).sinceNanos + holdNanos - System.nanoTime()), this::releaseSlow);
        }
    }

    private void releaseSlow() {
        synchronized (this) {
            isTimed = false;
            long now = System.nanoTime();
            counted.removeIf(sender -> now - sender.sinceNanos >= holdNanos);
        }
        startSender();
    }

    private List<GroupBatch> takeBatches() {
        ArrayDeque<Group> groups;
        synchronized (this) {
            groups = new ArrayDeque<>(ready);
            ready.clear();
        }
        List<GroupBatch> batches = new ArrayList<>();
        int commands = BatchCaller.MAX_COMMANDS;
        int bytes = BatchCaller.MAX_BYTES;
        while (commands > 0 && bytes > 0 && !groups.isEmpty()) {
            GroupBatch batch = groups.remove().take(commands, bytes);
            if (batch != null && batch.caller().isClosed()) {
                // Its group's client was closed, so it fails without a request.
                caller.executeApart(batch::sendAndDeliver);
            } else if (batch != null) {
                batches.add(batch);
                commands -= batch.size();
                bytes -= batch.request().length();
            }
        }
        synchronized (this) {
            groups.descendingIterator().forEachRemaining(ready::addFirst);
        }
        return batches;
    }

    /** Sends one request, and delivers its responses. If a callback blocks, another thread continues. */
    private final class Sender {
        private final long sinceNanos = System.nanoTime();

        /** The time spent in callbacks so far. Short ones add up, although {@link AnswerDelivery} notices none of them. */
        private final AtomicLong callbackNanos = new AtomicLong();

        private void send() {
            List<GroupBatch> batches = takeBatches();
            // More groups may wait than one request takes.
            startSender();
            if (batches.size() > 1) {
                sendTogether(new GroupsRequest(batches));
                return;
            }
            GroupBatch alone = batches.isEmpty() ? null : batches.get(0);
            GroupBatch.Outcome outcome = alone == null ? null : alone.sendAlone();
            end();
            if (outcome != null) {
                var unused = outcome.deliver(() -> {});
            }
        }

        private void sendTogether(GroupsRequest request) {
            if (request.send()) {
                GroupBatch.Outcome first = request.next();
                responded();
                deliver(request, first);
                return;
            }
            refusedNanos = System.nanoTime();
            request.batches().forEach(batch -> caller.executeApart(batch::sendAndDeliver));
            end();
        }

        private void responded() {
            long half = Math.max(MIN_HOLD_NANOS, Math.min(MAX_HOLD_NANOS, (System.nanoTime() - sinceNanos) / 2));
            synchronized (NodeQueue.this) {
                holdNanos += (half - holdNanos) / SMOOTHING;
            }
        }

        private void deliver(GroupsRequest request, GroupBatch.@Nullable Outcome first) {
            for (GroupBatch.Outcome outcome = first; outcome != null; outcome = request.next()) {
                if (!deliverOne(request, outcome)) {
                    return;
                }
            }
            end();
        }

        /** Returns whether this thread must read the next response. */
        private boolean deliverOne(GroupsRequest request, GroupBatch.Outcome outcome) {
            if (callbackNanos.get() > MAX_CALLBACK_NANOS) {
                caller.executeApart(() -> {
                    var unused = outcome.deliver(() -> {});
                });
                return true;
            }
            long begunNanos = System.nanoTime();
            Runnable count = () -> callbackNanos.addAndGet(System.nanoTime() - begunNanos);
            boolean keepsDuty = outcome.deliver(() -> {
                count.run();
                deliver(request, request.next());
            });
            if (keepsDuty) {
                count.run();
            }
            return keepsDuty;
        }

        private void end() {
            synchronized (NodeQueue.this) {
                counted.remove(this);
            }
            startSender();
        }
    }
}
