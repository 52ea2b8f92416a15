package io.raftlite.driver;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Tells a program which leader its member knows. Thread-safe. */
final class LeaderChanges {
    private final Changes<NodeId> listeners;
    private volatile NodeId leader = NodeId.NONE;
    private boolean isRemoved;

    /** Complete while a leader is known, or this member is removed. */
    private CompletableFuture<NodeId> known = new CompletableFuture<>();

    private MemberFutureCopies<NodeId> copies = new MemberFutureCopies<>(known);

    LeaderChanges(Executor callbacks) {
        this.listeners = new Changes<>(callbacks, NodeId.NONE);
    }

    /** Takes the leader after a step. A removed member knows none, and will not get one. */
    void follow(NodeId now, boolean isRemovedNow) {
        if (now.equals(leader) && isRemovedNow == isRemoved) {
            return;
        }
        CompletableFuture<NodeId> awaited;
        boolean isNew = !now.equals(leader);
        synchronized (this) {
            if (!leader.isNone() || isRemoved) {
                known = new CompletableFuture<>();
            }
            leader = now;
            isRemoved = isRemovedNow;
            awaited = known;
        }
        if (isRemovedNow) {
            awaited.completeExceptionally(RaftException.NotLeader.removed());
        } else if (!now.isNone()) {
            awaited.complete(now);
        }
        if (isNew) {
            listeners.set(now);
        }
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
        listeners.subscribe(listener);
    }
}
