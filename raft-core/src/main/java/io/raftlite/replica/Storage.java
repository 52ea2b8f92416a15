package io.raftlite.replica;

import io.raftlite.Entry;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Stores the log, term and vote of one server, and its snapshots. Work is given in order; results are reported to a
 * {@link Listener}.
 *
 * <p>All methods except {@link #open} are called on the thread of the {@link Replica}; they must return at once and
 * never throw. The listener may be called on any thread, during the call or later.
 */
public interface Storage {
    /** Receives the results. */
    interface Listener {
        /** Every {@code Persist} up to {@code sequence} is durable. */
        void persisted(long sequence);

        /** A write failed, at {@code sequence} or after it; nothing from {@code sequence} on is reliable. Final. */
        void persistFailed(long sequence, Throwable cause);

        /** The result of a load: contiguous entries from its first index on, or none if they were truncated since. */
        void loaded(long id, List<Entry> entries);

        /** A load failed. Final. */
        void loadFailed(long id, Throwable cause);

        /** A snapshot was saved: it is complete, verified and durable. */
        void saved(SnapshotMeta snapshot, long sizeBytes);

        /** A snapshot could not be saved, for example because the disk is full. It is abandoned; the node continues. */
        void saveFailed(SnapshotMeta snapshot, Throwable cause);
    }

    /** Sets the listener; called once, before any other method. */
    void start(Listener listener);

    /** Makes one atomic record durable, after all earlier ones. */
    void persist(Ready.Persist persist);

    /** Reads entries that were reported durable, in order with the writes: it sees all earlier ones. */
    void load(Ready.Load load);

    /**
     * Writes a snapshot in parallel to the log, without delaying the log's writes. At most one is being saved at a
     * time. After {@link Replica#replaceSnapshot} it may be the latest one again, whose copy this replaces.
     *
     * <p>The latest saved snapshot and every pinned one are kept; older ones are deleted. But an installed snapshot, or
     * the one at the base of the log at the start, is kept until it was opened, because the state machine may open it
     * late.
     */
    void save(SnapshotMeta snapshot, Snapshot content);

    /** Keeps a snapshot while a peer downloads it, or releases it. */
    void pin(SnapshotMeta snapshot, boolean pinned);

    /**
     * Allows entries up to {@code index} to be deleted. Later ones must stay, even if a snapshot includes them: slow
     * peers need them. The next start begins with the latest snapshot, and the entries after it.
     */
    void compact(long index);

    /**
     * Opens the content of a snapshot that was saved or installed; called on the applier's thread. If the content is
     * damaged, the stream must throw an {@link IOException} instead of ending.
     */
    InputStream open(SnapshotMeta snapshot) throws IOException;
}
