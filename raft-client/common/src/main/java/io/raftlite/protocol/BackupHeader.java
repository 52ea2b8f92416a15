package io.raftlite.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    /** Leaves room for many more jumps below the highest index, 2^53. One backup reaches it after 71 years. */
    private static final long MAX_RESUME_INDEX = 1L << 51;

    /** Stands for the time of a backup before release 1.2, which has none. */
    private static final Instant EARLIEST = Instant.parse("2026-01-01T00:00:00Z");

    /** How many keys fit into an origin, which has 65,535 bytes at most. */
    public static final int MAX_KEYS = 2_500;

    private static final Pattern KEYS = Pattern.compile(" keys=([\\w-]*)");

    private static final Duration MAX_COPY_DELAY = Duration.ofHours(1);

    /** Returns the fields of the origin. */
    public BackupOrigin fields() {
        return BackupOrigin.parse(origin);
    }

    /** Returns the field of an origin for the hashes of idempotency keys; nothing if there are none. */
    public static String keysField(ByteBuffer hashes) {
        return hashes.hasRemaining()
                ? " keys="
                        + StandardCharsets.US_ASCII.decode(
                                Base64.getUrlEncoder().withoutPadding().encode(hashes))
                : "";
    }

    /** Returns the hashes of the idempotency keys that were recent at the backup; none before release 1.4. */
    public ByteBuffer keyHashes() {
        Matcher field = KEYS.matcher(origin);
        return ByteBuffer.wrap(field.find() ? Base64.getUrlDecoder().decode(field.group(1)) : new byte[0]);
    }

    /** Returns the origin without the hashes of keys, which may fill pages. */
    public String originForLog() {
        return KEYS.matcher(origin).replaceFirst("");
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

    /** Returns the version of the state; 0 stands for the version of existing data. */
    public int version() {
        return fields().version();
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

    /** Returns the index above which another log continues with this backup, if several nodes must compute the same. */
    public long resumeIndex() {
        return resumeIndexOf(index());
    }

    /** Returns {@link #resumeIndex()} of a backup with this last index. */
    public static long resumeIndexOf(long index) {
        return index + INDEX_GAP;
    }

    /** Returns whether a log with this index has received the backup of another one. Commands alone do not get it that far. */
    public static boolean isAfterRestore(long index) {
        return index >= INDEX_GAP;
    }

    /**
     * Like {@link #resumeIndex()}, plus the microseconds since the backup. So a later log from the same backup begins above an earlier
     * one, unless that took a million commands a second.
     */
    public long resumeIndex(Instant now) {
        long passedMillis =
                Duration.between(fields().time().orElse(EARLIEST), now).toMillis();
        return resumeIndex() + Math.max(0, Math.min(passedMillis * 1_000, MAX_RESUME_INDEX - resumeIndex()));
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
