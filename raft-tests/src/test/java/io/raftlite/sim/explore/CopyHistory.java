package io.raftlite.sim.explore;

import io.raftlite.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The history variables of a scope with an {@link OldDisk}. Immutable.
 *
 * @param images the disks to which the server may still be rolled back
 * @param lost the server just before its rollback, if that has happened
 * @param needed for each server, a committed index that a message has shown to it. It must help no shorter log to win
 */
record CopyHistory(List<DiskState> images, Optional<ServerState> lost, Map<NodeId, Needed> needed) {
    static final CopyHistory NONE = new CopyHistory(List.of(), Optional.empty(), Map.of());

    /**
     * @param isProof whether the entry at the index removes or bars the server; else the index is the commit index of a leader whose
     *     configuration it has taken
     */
    record Needed(long index, boolean isProof) {}

    long hash() {
        long hash = lost.isPresent() ? lost.get().disk().crash(0).hash() : 0;
        for (Map.Entry<NodeId, Needed> one : needed.entrySet()) {
            hash = Hash.with(Hash.with(hash, Hash.of(one.getKey())), one.getValue().index);
            hash = Hash.with(hash, one.getValue().isProof ? 1 : 0);
        }
        return hash;
    }

    CopyHistory withImage(DiskState image) {
        List<DiskState> more = new ArrayList<>(images);
        if (!more.contains(image)) {
            more.add(image);
        }
        return new CopyHistory(more, lost, needed);
    }

    CopyHistory rolledBack(ServerState before) {
        return new CopyHistory(List.of(), Optional.of(before), without(before.id()).needed);
    }

    /** A commit index is durable only with its write, which a crash may lose. */
    CopyHistory crashed(ServerState before) {
        Needed known = needed.get(before.id());
        return known == null || known.isProof || before.disk().pending().isEmpty() ? this : without(before.id());
    }

    CopyHistory with(NodeId server, Needed shown) {
        Map<NodeId, Needed> more = new TreeMap<>(needed);
        more.merge(server, shown, (known, next) -> next.index > known.index ? next : known);
        return new CopyHistory(images, lost, more);
    }

    private CopyHistory without(NodeId server) {
        Map<NodeId, Needed> fewer = new TreeMap<>(needed);
        fewer.remove(server);
        return new CopyHistory(images, lost, fewer);
    }

    /** Returns the disk that a server has lost in its rollback. A leader may still count what that disk has promised. */
    Optional<DiskState> lostDisk(NodeId server) {
        return lost.filter(before -> before.id().equals(server)).map(ServerState::disk);
    }
}
