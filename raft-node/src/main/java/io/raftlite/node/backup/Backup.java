package io.raftlite.node.backup;

import io.raftlite.Configuration;
import io.raftlite.node.state.Archive;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;

/** The state of a cluster at one moment, to be written to a file of the {@link BackupFormat}. */
public record Backup(String clusterName, String origin, Snapshot content) {
    private static final int MAX_NAME_BYTES = 255;

    /** Like {@link #origin(String, long, Instant, long, long)}, without a log time. */
    public static String origin(String cluster, long logId, Instant time, long index) {
        return origin(cluster, logId, time, 0, index);
    }

    /** Returns the origin text for the state of a cluster at {@code index}; {@code logId} is 0 if it is unknown. */
    public static String origin(String cluster, long logId, Instant time, long logTimeMillis, long index) {
        return origin(cluster, logId, " time=" + time.truncatedTo(ChronoUnit.SECONDS), logTimeMillis, index);
    }

    /** Like {@link #origin(String, long, Instant, long, long)}, without a date. */
    static String undatedOrigin(String cluster, long logId, long logTimeMillis, long index) {
        return origin(cluster, logId, "", logTimeMillis, index);
    }

    private static String origin(String cluster, long logId, String dateField, long logTimeMillis, long index) {
        return cluster + (logId == 0 ? "" : " log=" + logId) + dateField
                + (logTimeMillis == 0 ? "" : " logTime=" + logTimeMillis) + " index=" + index;
    }

    /**
     * Returns the fields of an origin that connect a log with its past. A recovery changes the ids of cluster and log, but the
     * remaining members keep their incarnations, which no other log has.
     */
    public static String history(Configuration configuration) {
        String incarnations = configuration.members().stream()
                .filter(member -> member.incarnation() != 0)
                .map(member -> String.valueOf(member.incarnation()))
                .collect(Collectors.joining(","));
        return " recoveries=" + configuration.recoveries()
                + (incarnations.isEmpty() ? "" : " incarnations=" + incarnations);
    }

    /** Writes the whole file, and releases the content. */
    public void writeTo(OutputStream out) throws IOException {
        try {
            BackupFormat.write(new BackupHeader(clusterName, origin), content::writeTo, out);
        } finally {
            content.release();
        }
    }

    /** Like {@link BackupFormat#verify}, for a file that a client may have uploaded. */
    public static BackupHeader verify(Path file) throws IOException {
        rejectFileName(file);
        return BackupFormat.verify(file);
    }

    /** Rejects an upload that is only a file name, which {@code curl --data-binary FILE} sends if the {@code @} is missing. */
    private static void rejectFileName(Path file) throws IOException {
        if (Files.size(file) <= MAX_NAME_BYTES) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            if (text.matches("[\\x21-\\x7e][\\x20-\\x7e]*") && !text.startsWith("RAFTBACK")) {
                throw new IOException(
                        "this is the text '" + text + "', not a backup; if it is the name of a file, curl needs an"
                                + " @ before it: --data-binary @" + text);
            }
        }
    }

    /** Returns whether a verified backup holds the files of a database, and not the snapshot stream of a state machine. */
    static boolean hasFiles(Path file) throws IOException {
        try (InputStream content = BackupFormat.content(file)) {
            return Archive.isArchive(content.readNBytes(Archive.MAGIC_BYTES));
        }
    }

    /** Like {@link #hasFiles(Path)}, for the first chunk of the content. */
    static boolean hasFiles(ByteBuffer chunk) {
        byte[] first = new byte[Math.min(chunk.remaining(), Archive.MAGIC_BYTES)];
        chunk.get(first);
        return Archive.isArchive(first);
    }
}
