package io.raftlite.node.metrics;

import io.raftlite.Message;
import io.raftlite.NodeId;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Measures how long each peer takes to respond to an append, which includes its fsync. One thread at a time sends
 * appends, and several receive responses.
 */
final class AppendRoundTrips {
    private final AtomicLongArray nonces;
    private final AtomicLongArray sentNanos;
    private final Map<NodeId, Histogram> byPeer = new ConcurrentHashMap<>();

    /** @param slots more than the appends that are usually in flight; the send time of an older one is lost */
    AppendRoundTrips(int slots) {
        this.nonces = new AtomicLongArray(slots);
        this.sentNanos = new AtomicLongArray(slots);
    }

    void sent(Message.AppendRequest append, long nowNanos) {
        long nonce = append.envelope().nonce();
        int slot = (int) (nonce % nonces.length());
        nonces.setRelease(slot, 0);
        sentNanos.setRelease(slot, nowNanos);
        nonces.setRelease(slot, nonce);
    }

    void received(Message.AppendResponse response, long nowNanos) {
        long nonce = response.envelope().nonce();
        int slot = (int) (nonce % nonces.length());
        if (nonce != 0 && nonces.getAcquire(slot) == nonce) {
            long sent = sentNanos.getAcquire(slot);
            // A duplicate response is not counted, nor is one whose slot was reused meanwhile.
            if (nonces.compareAndSet(slot, nonce, 0)) {
                of(response.envelope().from()).add(nowNanos - sent);
            }
        }
    }

    private Histogram of(NodeId peer) {
        Histogram known = byPeer.get(peer);
        return known == null ? byPeer.computeIfAbsent(peer, _ -> new Histogram()) : known;
    }

    /** Drops the histograms of all peers but these. */
    void retain(Collection<NodeId> members) {
        byPeer.keySet().retainAll(members);
    }

    /** Returns the durations by peer, sorted. */
    Map<NodeId, Histogram> byPeer() {
        return new TreeMap<>(byPeer);
    }
}
