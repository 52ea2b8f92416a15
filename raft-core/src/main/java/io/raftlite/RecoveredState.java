package io.raftlite;

import java.util.List;

/**
 * The content of a server's storage at its start; an empty log in term 0 means that it never ran.
 *
 * <p>The core needs the term of every entry but not every payload, so the log comes as runs of equal terms and a tail of
 * whole entries.
 *
 * @param hardState term and vote
 * @param commitHint the known commit index at the last write; only a hint, which the core limits to the log
 * @param base the snapshot before the first entry of the log, which is also the state machine's initial state; {@link
 *     SnapshotMeta#birth} if there is none
 * @param configurations every configuration entry after the base, in order
 * @param termStarts the first entry of each run of equal terms, in order; empty if the log is empty
 * @param lastIndex the index of the last entry, or that of {@code base} if the log is empty
 * @param tail the newest entries, contiguous, the last at {@code lastIndex}; empty only if the log is empty
 */
@HasDerivedGetters
public record RecoveredState(
        HardState hardState,
        long commitHint,
        SnapshotMeta base,
        List<ConfigurationAt> configurations,
        List<EntryId> termStarts,
        long lastIndex,
        List<Entry> tail) {

    /** A configuration, and the index of its entry. */
    public record ConfigurationAt(long index, Configuration configuration) {}

    public RecoveredState {
        EntryId.requireInRange("commit hint", commitHint);
        EntryId.requireInRange("last index", lastIndex);
        configurations = List.copyOf(configurations);
        termStarts = List.copyOf(termStarts);
        tail = List.copyOf(tail);
        boolean empty = lastIndex == base.last().index();
        if (empty != termStarts.isEmpty() || empty != tail.isEmpty()) {
            throw new IllegalArgumentException("a log up to index " + lastIndex + " on base " + base.last() + " has "
                    + termStarts.size() + " terms and a tail of " + tail.size() + " entries");
        }
        if (!empty && tail.get(tail.size() - 1).index() != lastIndex) {
            throw new IllegalArgumentException(
                    "the tail ends at " + tail.get(tail.size() - 1) + ", not at " + lastIndex);
        }
    }

    /** Returns whether the log ends with the announcement of a jump; see {@link Raft#isJumping}. */
    public boolean isJumping() {
        return Jump.of(this) != null;
    }

    /** Returns the state of a server that has never run, in a new cluster with the configuration {@code initial}. */
    public static RecoveredState fresh(Configuration initial) {
        return new RecoveredState(
                HardState.INITIAL, 0, SnapshotMeta.birth(initial), List.of(), List.of(), 0, List.of());
    }
}
