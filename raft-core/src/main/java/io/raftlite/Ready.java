package io.raftlite;

import java.util.List;
import java.util.Optional;

/**
 * The work for the core's driver after a loop iteration: at most one write, at most one range to apply, work with
 * snapshots, and the results of requests.
 *
 * @param persist the next write, as one atomic record
 * @param apply the next range for the state machine; another one comes only after {@link Raft#applied}
 * @param install a snapshot that replaces the state machine's state; the next range comes only after {@link
 *     Raft#applied} of its index
 * @param loads entries for a slow peer that only the storage still has
 * @param fetch a snapshot to download from a peer, replacing a current download
 * @param pins snapshots that a peer has started or stopped downloading, in order
 * @param compactTo entries up to this index are no longer needed, because a durable snapshot replaces them; 0 for no
 *     change
 * @param results the results of requests; each request gets exactly one
 */
public record Ready(
        Optional<Persist> persist,
        Optional<Apply> apply,
        Optional<SnapshotMeta> install,
        List<Load> loads,
        Optional<Fetch> fetch,
        List<Pin> pins,
        long compactTo,
        List<Result> results) {
    public Ready {
        loads = List.copyOf(loads);
        pins = List.copyOf(pins);
        results = List.copyOf(results);
    }

    /** Removes and returns the work that a list has collected. Most lists are empty, and then nothing is copied. */
    static <T> List<T> takeAll(List<T> collected) {
        if (collected.isEmpty()) {
            return List.of();
        }
        List<T> taken = List.copyOf(collected);
        collected.clear();
        return taken;
    }

    /** Returns the last results of a halted server. */
    static Ready ofResults(List<Result> results) {
        return new Ready(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                List.of(),
                0,
                results);
    }

    /**
     * One atomic write. Writes must become durable in the order of their sequence; several may be in flight, and one
     * fsync may cover many.
     *
     * @param sequence strictly increasing
     * @param hardState the new term and vote
     * @param commitHint the commit index, a hint for the next start. Keep it: it is how a server knows that the id of its log
     *     is committed. It may be above the last entry while the server catches up
     * @param install a received snapshot, already durable under its own name, that becomes the base of the log before
     *     the rest of this record is applied: every entry at or below its index is removed, and every later one from
     *     {@code truncateFrom} on
     * @param truncateFrom the first index that is dropped from the log before {@code entries} are appended, or 0 for none
     * @param entries contiguous, following the remaining log
     */
    public record Persist(
            long sequence,
            HardState hardState,
            long commitHint,
            Optional<SnapshotMeta> install,
            long truncateFrom,
            List<Entry> entries) {
        public Persist {
            entries = EntryList.copyOf(entries);
        }

        /** A record without a snapshot. */
        public Persist(long sequence, HardState hardState, long commitHint, long truncateFrom, List<Entry> entries) {
            this(sequence, hardState, commitHint, Optional.empty(), truncateFrom, entries);
        }
    }

    /**
     * A range that is committed and durable here.
     *
     * @param entries all of {@code first} … {@code last}, or none if the core no longer has them and the driver must
     *     load them from its storage
     */
    public record Apply(long first, long last, List<Entry> entries) {
        public Apply {
            entries = EntryList.copyOf(entries);
        }
    }

    /**
     * Requests entries from the storage; the driver passes them to {@link Raft#loaded}.
     *
     * @param id identifies this request
     * @param from the first index
     * @param maxBytes the maximum size of the entries; at least one is returned
     */
    public record Load(long id, long from, long maxBytes) {}

    /**
     * Requests the download of {@code snapshot} from {@code from}; the driver calls {@link Raft#snapshotReceived} once
     * it is durable here, or {@link Raft#fetchFailed}. A later fetch replaces an earlier one.
     *
     * @param session identifies this offer of the snapshot
     */
    public record Fetch(NodeId from, long session, SnapshotMeta snapshot) {}

    /** A peer is downloading {@code snapshot}, so it must be kept; or it no longer is. */
    public record Pin(SnapshotMeta snapshot, boolean pinned) {}

    /** The results of requests. */
    public sealed interface Result {}

    /**
     * The commands of {@code count} consecutive requests are committed: the first at {@code first}, the others after it
     * in the same term. They are in the ranges to apply up to and including that of this {@code Ready}.
     */
    public record Committed(long firstRequest, int count, EntryId first) implements Result {}

    /** A linearizable read may be served once the state machine has applied {@code index}. Dissertation §6.4. */
    public record ReadConfirmed(long request, long index) implements Result {}

    /**
     * Leadership was transferred: the target was sent {@link Message.TimeoutNow}, and a higher term has ended this
     * server's.
     */
    public record Transferred(long request) implements Result {}

    /** {@code count} consecutive requests ended with {@code cause}, which describes their outcome. */
    public record Failed(long firstRequest, int count, RaftException cause) implements Result {}
}
