package io.raftlite.driver;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Tells a program which leader its member knows. Thread-safe. */
final class LeaderChanges {

    /** One call runs at a time, and then gets the latest leader, so a listener that blocks makes nothing pile up. */
    private final class Subscription {
        private final Consumer<NodeId> listener;
        private long notifiedChange = -1;
        private boolean isScheduled;

        Subscription(Consumer<NodeId> listener) {
            this.listener = listener;
        }

        void scheduleIfDue() {
            synchronized (LeaderChanges.this) {
                if (isScheduled || notifiedChange == changes) {
                    return;
                }
                isScheduled = true;
            }
            callbacks.execute(this::run);
        }

        private void run() {
            NodeId now;
            synchronized (LeaderChanges.this) {
                now = leader;
                notifiedChange = changes;
            }
            try {
                listener.accept(now);
            } finally {
                synchronized (LeaderChanges.this) {
                    isScheduled = false;
                }
                scheduleIfDue();
            }
        }
    }

    private final Executor callbacks;
    private final List<Subscription> subscriptions = new ArrayList<>();

    private volatile NodeId leader = NodeId.NONE;
    private boolean isRemoved;
    private long changes;

    /** Complete while a leader is known, or this member is removed. */
    private CompletableFuture<NodeId> known = new CompletableFuture<>();

    private MemberFutureCopies<NodeId> copies = new MemberFutureCopies<>(known);

    LeaderChanges(Executor callbacks) {
        this.callbacks = callbacks;
    }

    /** Takes the leader after a step. A removed member knows none, and will not get one. */
    void follow(NodeId now, boolean isRemovedNow) {
        if (now.equals(leader) && isRemovedNow == isRemoved) {
            return;
        }
        CompletableFuture<NodeId> awaited;
        List<Subscription> all;
        synchronized (this) {
            if (!leader.isNone() || isRemoved) {
                known = new CompletableFuture<>();
            }
            changes += now.equals(leader) ? 0 : 1;
            leader = now;
            isRemoved = isRemovedNow;
            awaited = known;
            all = List.copyOf(subscriptions);
        }
        if (isRemovedNow) {
            awaited.completeExceptionally(RaftException.NotLeader.removed());
        } else if (!now.isNone()) {
            awaited.complete(now);
        }
        all.forEach(Subscription::scheduleIfDue);
    }

    /** Returns what completes on the loop when a leader is known. */
    synchronized CompletableFuture<NodeId> known() {
        return known;
    }

    synchronized MemberFutureCopies<NodeId> copiesOfKnown() {
        if (!copies.isOf(known)) {
            copies = new MemberFutureCopies<>(known);
        }
        return copies;
    }

    void subscribe(Consumer<NodeId> listener) {
        Subscription subscription = new Subscription(listener);
        synchronized (this) {
            subscriptions.add(subscription);
        }
        subscription.scheduleIfDue();
    }
}
