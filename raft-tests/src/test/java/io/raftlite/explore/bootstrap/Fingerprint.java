package io.raftlite.explore.bootstrap;

import io.raftlite.Handshake;
import io.raftlite.bootstrap.Evidence;
import org.jspecify.annotations.Nullable;

/**
 * Hashes a state to 64 bits. Founders are interchangeable, and so are the other nodes. So the nodes are first renamed in the order of
 * their own states, which gives most states that differ only in names one fingerprint.
 */
@SuppressWarnings("EnumOrdinal") // A fingerprint lives only within one exploration.
final class Fingerprint {
    private final World world;

    /** The nodes in their new order. */
    private final Node[] sorted;

    private long hash;

    private Fingerprint(World world) {
        this.world = world;
        this.sorted = new Node[world.nodes.length];
        long[] keys = new long[sorted.length];
        for (Node node : world.nodes) {
            long key = (node.isIn(world.founders()) ? 0 : 1L << 60) + (withoutNames(node) << 16) + sumOfEvidence(node);
            int position = node.index;
            for (; position > 0 && keys[position - 1] > key; position--) {
                keys[position] = keys[position - 1];
                sorted[position] = sorted[position - 1];
            }
            keys[position] = key;
            sorted[position] = node;
        }
    }

    static long of(World world) {
        Fingerprint fingerprint = new Fingerprint(world);
        fingerprint.add(world.budgets());
        fingerprint.add(world.lastLogId * 2L + bit(world.hasAcknowledged));
        fingerprint.addLateMessage();
        for (Node node : fingerprint.sorted) {
            fingerprint.addNode(node);
        }
        return fingerprint.hash;
    }

    private static long withoutNames(Node node) {
        long bits =
                (node.incarnation * 8L + (node.flags == null ? 0 : node.flags.cluster())) * 4 + node.process.ordinal();
        bits = bits * 8 + bit(node.isWiped) + 2 * bit(node.isCondemned) + 4 * bit(node.isWarned);
        bits = bits * 8 + bit(node.isLeader) + 2 * bit(node.plan != 0) + 4 * bit(node.isRecovered());
        Log log = node.log;
        return log == null
                ? bits << 16
                : ((bits * 64 + log.id()) * 256 + log.configurationIndex()) * 4
                        + bit(log.isCommitted())
                        + 2 * bit(log.isRestored());
    }

    private long sumOfEvidence(Node node) {
        long sum = 0;
        for (Node peer : world.nodes) {
            sum += evidence(node, peer);
        }
        return sum;
    }

    /** A marked disk never bootstraps, and each message that halts it does so by itself. So its earlier evidence changes nothing. */
    private static long evidence(Node node, Node peer) {
        return node.isWiped ? 0 : packed(node.responseOf(peer)) * 64 + packed(node.callOf(peer));
    }

    private static long packed(@Nullable Evidence evidence) {
        if (evidence == null) {
            return 0;
        }
        long facts =
                bit(evidence.isOfSameCluster()) + 2 * bit(evidence.hasLeader()) + 4 * bit(evidence.knowsOtherDisk());
        return (evidence.kind().ordinal() + 1) * 8L + facts;
    }

    private void addLateMessage() {
        if (world.late instanceof World.LateResponse response) {
            add(renamed(1 << response.from()) * 16 + renamed(1 << response.to()));
            add(packed(response.evidence()));
        } else if (world.late instanceof World.Call call) {
            Handshake handshake = call.handshake();
            add(256 + renamed(1 << call.from()) * 16 + renamed(1 << call.to()));
            add((handshake.incarnation() * 16 + handshake.peerIncarnation()) * 2 + bit(call.hasLeader()));
            add(handshake.logId() * 256 + handshake.configurationIndex());
            add(renamedCluster(call.cluster()));
        }
    }

    /** The decision of a node follows from the rest. */
    private void addNode(Node node) {
        add(withoutNames(node));
        add((renamedCluster(node.cluster) << 32) + renamedCluster(node.plan));
        for (Node peer : sorted) {
            long recorded =
                    node.log == null ? 0 : node.log.incarnationOf(peer) * 2L + bit(peer.isIn(node.log.voters()));
            add((evidence(node, peer) * 32 + recorded) * 2 + bit(world.isConnected(node, peer)));
        }
    }

    private long renamedCluster(int cluster) {
        return cluster < Node.RECOVERY
                ? cluster
                : renamedCluster(cluster / Node.RECOVERY) * Node.RECOVERY + renamed(cluster % Node.RECOVERY);
    }

    private long renamed(int nodes) {
        long renamed = 0;
        for (Node node : sorted) {
            renamed = renamed * 2 + bit(node.isIn(nodes));
        }
        return renamed;
    }

    private static long bit(boolean isSet) {
        return isSet ? 1 : 0;
    }

    /** Scrambles with the finalizer of SplitMix64. */
    private void add(long value) {
        long mixed = hash + value + 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        hash = mixed ^ (mixed >>> 31);
    }
}
