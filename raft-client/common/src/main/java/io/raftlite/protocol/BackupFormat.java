package io.raftlite.protocol;

import io.raftlite.common.BlockInput;
import io.raftlite.common.BlockOutput;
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
import java.util.Arrays;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the file of a backup: the state of a cluster at one moment.
 *
 * <pre>
 *   8 bytes  "RAFTBACK"
 *   u32      format: 1, or 2 if the origin has a version, so that releases before 1.6 refuse the file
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
 *   group=ID               the id of a run-time group
 *   catalog=LOG@INDEX      the log of the node's catalog, and how far the node had applied it
 *   recoveries=N, incarnations=N,N   connect a log with its past
 *   keys=BASE64URL         16 bytes for each recent idempotency key, for another log that gets this backup
 *   version=N              the version of the state, once its group has risen; a store names the lowest that its data needs
 *   empty=true             the log has had no command
 * </pre>
 *
 * <p>Release 1.0 wrote only the cluster's id as the origin. Release 1.1 added the index, and expects it at the end.
 * Release 1.3 added the log time, and release 1.4 the keys.
 *
 * <p>All numbers are big-endian. Sessions and members are not included: they belong to the original cluster.
 */
public final class BackupFormat {
    private static final byte[] MAGIC = "RAFTBACK".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT = 1;
    private static final int VERSIONED_FORMAT = 2;
    private static final int CHUNK_BYTES = 64 << 10;

    /** Writes the state in a backup. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Says why a file is no good backup. */
    public static final class BadBackupException extends IOException {
        private static final long serialVersionUID = 1L;

        private final String fault;

        private BadBackupException(String subject, String fault) {
            super(subject + " " + fault);
            this.fault = fault;
        }

        private BadBackupException(String fault) {
            this("the backup", fault);
        }

        /** Returns the message without its subject, such as "is incomplete". */
        public String fault() {
            return fault;
        }
    }

    private BackupFormat() {}

    /** Writes a whole file, and leaves the stream open. */
    public static void write(BackupHeader header, Content content, OutputStream out) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(out, new CRC32C());
        DataOutputStream data = new DataOutputStream(checked);
        data.write(MAGIC);
        data.writeInt(header.version() == 0 ? FORMAT : VERSIONED_FORMAT);
        writeText(data, header.clusterName());
        writeText(data, header.origin());
        ChunkOutput chunks = new ChunkOutput(data);
        content.writeTo(chunks);
        chunks.endBlock();
        data.writeInt(0);
        data.writeInt((int) checked.getChecksum().getValue());
        data.flush();
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    /**
     * Reads a whole file, and returns its header.
     *
     * @throws BadBackupException if it is not a backup, or is incomplete, damaged or of a newer version
     */
    public static BackupHeader verify(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            CheckedInputStream checked = new CheckedInputStream(new BufferedInputStream(in), new CRC32C());
            DataInputStream data = new DataInputStream(checked);
            BackupHeader header = readHeader(data);
            new ChunkInput(data).transferTo(OutputStream.nullOutputStream());
            int expected = (int) checked.getChecksum().getValue();
            if (data.readInt() != expected) {
                throw new BadBackupException("is damaged: its checksum is wrong");
            }
            if (data.read() >= 0) {
                throw new BadBackupException("is damaged: there are more bytes after its end");
            }
            return header;
        } catch (EOFException cut) {
            throw new BadBackupException("is incomplete");
        }
    }

    /** Reads only the header of a file, which may be damaged. */
    public static BackupHeader header(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            return readHeader(in);
        }
    }

    private static BackupHeader readHeader(DataInputStream in) throws IOException {
        if (!Arrays.equals(readBytes(in, MAGIC.length), MAGIC)) {
            throw new BadBackupException("this file", "is not a backup of a Raft Lite cluster");
        }
        int format = in.readInt();
        if (format != FORMAT && format != VERSIONED_FORMAT) {
            throw new BadBackupException("has the format " + format + ", this program supports only " + FORMAT + " and "
                    + VERSIONED_FORMAT + "; restore it with the newer version");
        }
        BackupHeader header = new BackupHeader(readText(in), readText(in));
        if ((format == FORMAT) != (header.version() == 0)) {
            throw new BadBackupException("is damaged: its format does not fit its version");
        }
        return header;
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
        return content(Files.newInputStream(file));
    }

    /** Returns the content of a backup that is read from its start, without verifying it. */
    static InputStream content(InputStream backup) throws IOException {
        DataInputStream data = new DataInputStream(new BufferedInputStream(backup, CHUNK_BYTES));
        readHeader(data);
        return new ChunkInput(data);
    }

    /** Returns the size of the content of a verified file. It reads only the lengths of the chunks. */
    public static long contentBytes(Path file) throws IOException {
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
                throw new BadBackupException("is damaged: a chunk claims " + length + " bytes");
            }
            // A chunk that was cut is returned as it is. The next length is missing then.
            return length == 0 ? null : ByteBuffer.wrap(in.readNBytes(length));
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
