package io.raftlite.replica;

import io.raftlite.Entry;
import io.raftlite.Raft;
import io.raftlite.Ready;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Notices when a leader's storage has lost entries that a peer needs: the leader would ask for them again and again. */
final class LostEntryDetector {
    /**
     * The maximum number of tracked loads, so that a storage that never responds cannot fill the memory. A load that is
     * dropped from the table is just not checked.
     */
    private static final int MAX_OPEN = 1_024;

    /** A load in flight: the term in which the leader requested it, and its first index. */
    private record Open(long term, long from) {}

    private final TreeMap<Long, Open> open = new TreeMap<>();

    void begin(Ready.Load load, long term) {
        open.put(load.id(), new Open(term, load.from()));
        if (open.size() > MAX_OPEN) {
            open.pollFirstEntry();
        }
    }

    /** Returns the first index that the storage should have, and does not; empty if all is well. */
    OptionalLong end(long id, List<Entry> entries, Raft raft) {
        Open asked = open.remove(id);
        if (asked == null || !entries.isEmpty()) {
            return OptionalLong.empty();
        }
        // A leader never truncates its log, and its first index is now after whatever it has compacted meanwhile.
        boolean isLost = raft.leadsIn(asked.term) && asked.from >= raft.status().firstIndex();
        return isLost ? OptionalLong.of(asked.from) : OptionalLong.empty();
    }
}
