package io.raftlite.protocol;

import java.time.Duration;
import java.time.Instant;

/**
 * The cluster that a backup comes from.
 *
 * @param clusterName that of a group ends with a slash and the group
 * @param origin the text of a {@link BackupOrigin}
 */
public record BackupHeader(String clusterName, String origin) {
    /**
     * How far above a backup another log continues. The old log has given out later indexes as fencing tokens too, and a backup of
     * release 1.0 has no index. This is four months of 100,000 commands a second.
     */
    private static final long INDEX_GAP = 1_000_000_000_000L;

    private static final Duration MAX_COPY_DELAY = Duration.ofHours(1);

    /** Returns the fields of the origin. */
    public BackupOrigin fields() {
        return BackupOrigin.parse(origin);
    }

    /** Returns a sentence that compares the backup's cluster with the one that would restore it. */
    public String describeOrigin(String ownName, String ownId) {
        if (!clusterName.equals(ownName)) {
            return "the backup belongs to the cluster '" + clusterName + "', this one is '" + ownName + "'";
        }
        return fields().cluster().equals(ownId)
                ? "the backup belongs to this cluster, '" + ownName + "'"
                : "the backup belongs to another cluster that is also named '" + ownName
                        + "', or to this one before a recovery";
    }

    /** Returns the identity of the log; 0 if it is unknown. */
    public long logId() {
        return fields().logId();
    }

    /** Returns the last index in the content; 0 if it is unknown. */
    public long index() {
        return fields().index().orElse(0L);
    }

    /** Returns the log time at {@link #index}; 0 if it is unknown. */
    public long logTimeMillis() {
        return fields().logTimeMillis();
    }

    /** Returns the index above which another log continues with this backup. */
    public long resumeIndex() {
        return index() + INDEX_GAP;
    }

    /**
     * Returns the log time at which another log continues with this backup. A database is copied after the header is made, so
     * it may have later commands. Their time is covered by that which has really passed since, so no deadline comes early.
     */
    public long resumeTimeMillis(Instant now) {
        long passedMillis = fields().time()
                .map(made -> Duration.between(made, now).toMillis())
                .orElse(0L);
        return logTimeMillis() + Math.max(0, Math.min(passedMillis, MAX_COPY_DELAY.toMillis()));
    }
}
