package io.raftlite.http.peer;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.http.link.Network;
import io.raftlite.http.link.Timeouts;
import java.net.URI;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reports a leader that accepts no new connections, or gets no large packets; see {@link io.raftlite.Raft#unreachable}. It probes the leader only
 * after a request to it has failed, or after another member has asked for a pre-vote, perhaps for the same reason. So a
 * healthy cluster sends no probes. Thread-safe.
 */
public final class LeaderMonitor {
    /** The number of reports after the last sign of a fault: enough for the other followers to finish their probes. */
    private static final int REPORTS = 12;

    private final Network network;
    private final Timeouts timeouts;
    private final PortProbes probes;
    private final Function<NodeId, Optional<URI>> addresses;
    private final Consumer<NodeId> unreachable;

    /** The sender of the latest heartbeat, unless this node has led since. */
    private volatile NodeId leader = NodeId.NONE;

    private NodeId suspect = NodeId.NONE;
    private int reportsLeft;

    /** @param addresses returns the address of a peer; empty if it is none, or if the transport is closed */
    public LeaderMonitor(
            Network network,
            Timeouts timeouts,
            PortProbes probes,
            Function<NodeId, Optional<URI>> addresses,
            Consumer<NodeId> unreachable) {
        this.network = network;
        this.timeouts = timeouts;
        this.probes = probes;
        this.addresses = addresses;
        this.unreachable = unreachable;
    }

    public void received(Message message) {
        if (message instanceof Message.Heartbeat) {
            leader = message.envelope().from();
        } else if (message instanceof Message.HeartbeatResponse) {
            leader = NodeId.NONE;
        } else if (message instanceof Message.PreVoteRequest) {
            failed(leader);
        }
    }

    public synchronized void failed(NodeId peer) {
        if (peer.isNone() || !peer.equals(leader)) {
            return;
        }
        if (suspect.isNone()) {
            network.after(0, this::check);
        }
        suspect = peer;
        reportsLeft = REPORTS;
    }

    private synchronized void check() {
        NodeId peer = suspect;
        suspect = NodeId.NONE;
        Optional<URI> address = addresses.apply(peer);
        if (address.isEmpty() || !peer.equals(leader) || reportsLeft == 0) {
            return;
        }
        PortProbes.Verdict verdict = probes.check(address.get());
        if (verdict == PortProbes.Verdict.REACHABLE) {
            return;
        }
        suspect = peer;
        network.after(timeouts.election().toNanos() / 2, this::check);
        if (verdict == PortProbes.Verdict.UNREACHABLE) {
            reportsLeft--;
            unreachable.accept(peer);
        }
    }
}
