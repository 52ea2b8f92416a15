package io.raftlite.node.backup;

import io.raftlite.Configuration;
import io.raftlite.node.state.Archive;
import io.raftlite.node.storage.BlockInput;
import io.raftlite.node.storage.BlockOutput;
import io.raftlite.replica.Snapshot;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A backup: the state of a cluster at one moment, in one file.
 *
 * <pre>
 *   8 bytes  "RAFTBACK"
 *   u32      format, 1
 *   u16      length of the cluster's name, the name in UTF-8
 *   u16      length of the origin, the origin in UTF-8: the cluster's id, then " log=" and the identity of its log if
 *            that is known, " time=" and the time in ISO 8601, " logTime=" and the log time in milliseconds,
 *            " index=" and the last index in the content
 *   content  chunks, each a u32 length above 0 and so many bytes; a length of 0 ends it
 *   u32      CRC32C of everything before
 * </pre>
 *
 * <p>More fields may follow the cluster's id. A restore of a directory chooses among its files by them:
 *
 * <pre>
 *   group=ID               the id of a group that was created at run time
 *   catalog=LOG@INDEX      the log of the node's catalog, and how far the node had applied it
 *   recoveries=N, incarnations=N,N   see {@link #history}
 *   empty=true             the log has had no command
 * </pre>
 *
 * <p>Release 1.0 wrote only the cluster's id as the origin. Release 1.1 added the index, and expects it at the end.
 * Release 1.3 added the log time. All
 * numbers are big-endian. Sessions and members are not included: they belong to the original cluster.
 */
public record Backup(String clusterName, String origin, Snapshot content) {
    /**
     * How far above a backup another log continues. The old log has given out later indexes as fencing tokens too, and a backup of
     * release 1.0 has no index. This is four months of 100,000 commands a second.
     */
    private static final long INDEX_GAP = 1_000_000_000_000L;

    private static final Duration MAX_COPY_DELAY = Duration.ofHours(1);
    private static final byte[] MAGIC = "RAFTBACK".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT = 1;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int MAX_NAME_BYTES = 255;

    /** The cluster that a backup comes from. */
    public record Header(String clusterName, String origin) {
        /** Returns a sentence that compares the backup's cluster with the one that would restore it. */
        public String describeOrigin(String ownName, String ownId) {
            if (!clusterName.equals(ownName)) {
                return "the backup belongs to the cluster '" + clusterName + "', this one is '" + ownName + "'";
            }
            return origin.split(" ", 2)[0].equals(ownId)
                    ? "the backup belongs to this cluster, '" + ownName + "'"
                    : "the backup belongs to another cluster that is also named '" + ownName
                            + "', or to this one before a recovery";
        }

        /** Returns the identity of the log; 0 if it is unknown. */
        public long logId() {
            return number("log");
        }

        /** Returns the last index in the content; 0 if it is unknown. */
        public long index() {
            return number("index");
        }

        /** Returns the log time at {@link #index}; 0 if it is unknown. */
        public long logTimeMillis() {
            return number("logTime");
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
            long passedMillis;
            try {
                passedMillis =
                        Duration.between(Instant.parse(field("time")), now).toMillis();
            } catch (DateTimeParseException unknown) {
                passedMillis = 0;
            }
            return logTimeMillis() + Math.max(0, Math.min(passedMillis, MAX_COPY_DELAY.toMillis()));
        }

        private long number(String name) {
            try {
                return Long.parseLong(field(name));
            } catch (NumberFormatException unknown) {
                return 0;
            }
        }

        private String field(String name) {
            Matcher value = Pattern.compile(" " + name + "=(\\S+)").matcher(origin);
            return value.find() ? value.group(1) : "";
        }
    }

    /** Like {@link #origin(String, long, Instant, long, long)}, without a log time. */
    public static String origin(String cluster, long logId, Instant time, long index) {
        return origin(cluster, logId, time, 0, index);
    }

    /** Returns the origin text for the state of a cluster at {@code index}; {@code logId} is 0 if it is unknown. */
    public static String origin(String cluster, long logId, Instant time, long logTimeMillis, long index) {
        return cluster + (logId == 0 ? "" : " log=" + logId) + " time=" + time.truncatedTo(ChronoUnit.SECONDS)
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
            CheckedOutputStream checked = new CheckedOutputStream(out, new CRC32C());
            DataOutputStream data = new DataOutputStream(checked);
            data.write(MAGIC);
            data.writeInt(FORMAT);
            writeText(data, clusterName);
            writeText(data, origin);
            ChunkOutput chunks = new ChunkOutput(data);
            content.writeTo(chunks);
            chunks.endBlock();
            data.writeInt(0);
            data.writeInt((int) checked.getChecksum().getValue());
            data.flush();
        } finally {
            content.release();
        }
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    /**
     * Reads a whole file, and returns its header.
     *
     * @throws IOException saying why, if it is not a backup, or is incomplete, damaged or of a newer version
     */
    public static Header verify(Path file) throws IOException {
        rejectFileName(file);
        try (InputStream in = Files.newInputStream(file)) {
            CheckedInputStream checked = new CheckedInputStream(new BufferedInputStream(in), new CRC32C());
            DataInputStream data = new DataInputStream(checked);
            Header header = readHeader(data);
            new ChunkInput(data).transferTo(OutputStream.nullOutputStream());
            int expected = (int) checked.getChecksum().getValue();
            if (data.readInt() != expected) {
                throw new IOException("the backup is damaged: its checksum is wrong");
            }
            if (data.read() >= 0) {
                throw new IOException("the backup is damaged: there are more bytes after its end");
            }
            return header;
        } catch (EOFException cut) {
            throw new IOException("the backup is incomplete", cut);
        }
    }

    /** Reads only the header of a file, which may be damaged. */
    public static Header header(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            return readHeader(in);
        }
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

    private static Header readHeader(DataInputStream in) throws IOException {
        if (!Arrays.equals(readBytes(in, MAGIC.length), MAGIC)) {
            throw new IOException("this file is not a backup of a Raft Lite cluster");
        }
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("the backup has the format " + format + ", this program supports only " + FORMAT
                    + "; restore it with the newer version");
        }
        return new Header(readText(in), readText(in));
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(readBytes(in, in.readUnsignedShort()), StandardCharsets.UTF_8);
    }

    private static byte[] readBytes(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    /** Opens the content of a verified file. */
    public static InputStream content(Path file) throws IOException {
        DataInputStream data = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), CHUNK_BYTES));
        readHeader(data);
        return new ChunkInput(data);
    }

    /** Returns the size of the content of a verified file. It reads only the lengths of the chunks. */
    static long contentBytes(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            readHeader(in);
            long bytes = 0;
            for (int length = in.readInt(); length > 0; length = in.readInt()) {
                in.skipNBytes(length);
                bytes += length;
            }
            return bytes;
        }
    }

    /** Returns whether a verified backup holds the files of a database, and not the snapshot stream of a state machine. */
    static boolean hasFiles(Path file) throws IOException {
        try (InputStream content = content(file)) {
            return Archive.isArchive(content.readNBytes(Archive.MAGIC_BYTES));
        }
    }

    /** Like {@link #hasFiles(Path)}, for the first chunk of the content. */
    static boolean hasFiles(ByteBuffer chunk) {
        byte[] first = new byte[Math.min(chunk.remaining(), Archive.MAGIC_BYTES)];
        chunk.get(first);
        return Archive.isArchive(first);
    }

    /** Collects the written bytes into chunks. */
    private static final class ChunkOutput extends BlockOutput {
        private final DataOutputStream out;

        ChunkOutput(DataOutputStream out) {
            super(CHUNK_BYTES);
            this.out = out;
        }

        @Override
        protected void put(ByteBuffer chunk) throws IOException {
            out.writeInt(chunk.remaining());
            out.write(chunk.array(), chunk.arrayOffset(), chunk.remaining());
        }
    }

    /** Returns the content of the chunks that {@link ChunkOutput} has written. */
    private static final class ChunkInput extends BlockInput {
        private final DataInputStream in;

        ChunkInput(DataInputStream in) {
            this.in = in;
        }

        @Override
        protected @Nullable ByteBuffer next() throws IOException {
            int length = in.readInt();
            if (length < 0 || length > CHUNK_BYTES) {
                throw new IOException("the backup is damaged: a chunk claims " + length + " bytes");
            }
            return length == 0 ? null : ByteBuffer.wrap(readBytes(in, length));
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
