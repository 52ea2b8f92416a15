package io.raftlite.placement;

import io.raftlite.protocol.OverviewResponse.Node;

/** A node during the planning: how many groups it will have, and how much more it can take. */
final class Host {
    private final Node node;
    private final int index;
    private final int zone;
    private int groups;

    /** A replica that leaves frees nothing here: its move may come later, and its data stays in the trash. */
    private int spareGroups = Planner.MAX_GROUPS_PER_NODE;

    private long spareBytes;

    /**
     * @param index its position among all nodes
     * @param zone the index of the first node of its zone
     */
    Host(Node node, int index, int zone) {
        this.node = node;
        this.index = index;
        this.zone = zone;
        this.spareBytes = node.availableBytes().orElse(Long.MAX_VALUE);
    }

    Node node() {
        return node;
    }

    int index() {
        return index;
    }

    int zone() {
        return zone;
    }

    /** Returns the number of its groups after the moves that are planned so far. */
    int groups() {
        return groups;
    }

    void count(int change) {
        groups += change;
    }

    /** Returns whether it may get a group of this kind. */
    boolean runs(String kind) {
        return node.host() && node.mayRun(kind);
    }

    boolean hasCapacity(long bytes) {
        return spareGroups > 0 && spareBytes >= bytes;
    }

    /** Takes the capacity for one replica. */
    void reserve(long bytes) {
        spareGroups--;
        spareBytes -= bytes;
    }

    void release(long bytes) {
        spareGroups++;
        spareBytes += bytes;
    }
}
