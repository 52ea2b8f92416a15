package io.raftlite.client.cli;

import io.raftlite.client.text.DisplayText;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import okio.Buffer;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.ForwardingSource;
import okio.HashingSink;
import okio.Okio;
import okio.Source;

/**
 * The metadata of a backup file. Nodes write it in this format, with big-endian numbers:
 *
 * <pre>
 *   8 bytes  "RAFTBACK"
 *   u32      format, 1
 *   u16      length of the cluster's name, the name in UTF-8
 *   u16      length of the origin, the origin in UTF-8: the cluster's id, then fields like " index=57"
 *   content  chunks, each a u32 length above 0 and so many bytes; a length of 0 ends it
 *   u32      CRC32C of everything before
 * </pre>
 *
 * @param cluster the name of the cluster; that of a group ends with a slash and the group
 * @param keys the number of keys, if it is the backup of a store
 */
record BackupFile(String cluster, BackupOrigin origin, Optional<Long> keys) {
    private static final String MAGIC = "RAFTBACK";
    private static final int FORMAT = 1;

    /** The magic bytes of a key-value store's content. A u64 with the number of keys follows. */
    private static final String STORE = "RLKV\1";

    private record Header(String cluster, String origin) {}

    /**
     * Reads the whole file.
     *
     * @throws IOException if it cannot be read, or saying why it is no good backup
     */
    static BackupFile verify(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            CheckedInputStream checked = new CheckedInputStream(new BufferedInputStream(in), new CRC32C());
            DataInputStream data = new DataInputStream(checked);
            readHeader(data);
            for (int length = data.readInt(); length != 0; length = data.readInt()) {
                if (length < 0) {
                    throw new IOException("it is damaged: a part claims " + length + " bytes");
                }
                data.skipNBytes(length);
            }
            int expected = (int) checked.getChecksum().getValue();
            if (data.readInt() != expected) {
                throw new IOException("it is damaged: its checksum is wrong");
            }
            if (data.read() >= 0) {
                throw new IOException("it is damaged: there are more bytes after its end");
            }
            return read(file);
        } catch (EOFException cut) {
            throw new IOException("it is incomplete", cut);
        }
    }

    /** Reads only the start of a file; empty if it is no backup. */
    static Optional<BackupFile> peek(Path file) throws FileSystemException {
        try {
            return Optional.of(read(file));
        } catch (FileSystemException unreadable) {
            throw unreadable;
        } catch (IOException noBackup) {
            return Optional.empty();
        }
    }

    /** Returns the SHA-256 of the keys and values in the backup of a store, without their versions, which a restore changes. */
    static String hashOfKeys(Path file) throws IOException {
        HashingSink hash = HashingSink.sha256(Okio.blackhole());
        try (BufferedSource chunks = Okio.buffer(Okio.source(file));
                BufferedSink out = Okio.buffer(hash)) {
            readHeader(new DataInputStream(chunks.inputStream()));
            BufferedSource content = Okio.buffer(content(chunks));
            content.skip(STORE.length());
            for (long keys = content.readLong(); keys > 0; keys--) {
                for (int keyOrValue = 0; keyOrValue < 2; keyOrValue++) {
                    int length = content.readInt();
                    out.writeInt(length).write(content, length);
                }
                content.skip(Long.BYTES);
            }
        }
        return hash.hash().hex();
    }

    /** Joins the chunks of a backup. */
    private static Source content(BufferedSource chunks) {
        return new ForwardingSource(chunks) {
            private long leftBytes;

            @Override
            public long read(Buffer sink, long wanted) throws IOException {
                leftBytes = leftBytes > 0 ? leftBytes : chunks.readInt();
                long read = leftBytes > 0 ? chunks.read(sink, Math.min(wanted, leftBytes)) : -1;
                leftBytes -= Math.max(0, read);
                return read;
            }
        };
    }

    /**
     * Reads only the start of a file.
     *
     * @throws IOException if it cannot be read, or saying why it is no backup
     */
    static BackupFile read(Path file) throws IOException {
        try (DataInputStream data = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            Header header = readHeader(data);
            boolean isStore = data.readInt() >= STORE.length() + Long.BYTES
                    && text(data, STORE.length()).equals(STORE);
            return new BackupFile(
                    header.cluster,
                    BackupOrigin.parse(header.origin),
                    isStore ? Optional.of(data.readLong()) : Optional.empty());
        } catch (EOFException cut) {
            throw new IOException("it is incomplete", cut);
        }
    }

    private static Header readHeader(DataInputStream data) throws IOException {
        if (!text(data, MAGIC.length()).equals(MAGIC)) {
            throw new IOException("it is not a backup of a Raft Lite cluster");
        }
        int format = data.readInt();
        if (format != FORMAT) {
            throw new IOException("it has the format " + format + ", which only newer programs read");
        }
        return new Header(text(data, data.readUnsignedShort()), text(data, data.readUnsignedShort()));
    }

    private static String text(DataInputStream data, int length) throws IOException {
        byte[] bytes = new byte[length];
        data.readFully(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Returns whether the backup is known to have no data. */
    boolean isEmpty() {
        return keys.map(count -> count == 0).orElse(origin.isEmpty());
    }

    /** Returns index, time and number of keys as far as they are known, each after a comma. */
    String details() {
        return origin.index().map(last -> ", index " + last).orElse("")
                + origin.time().map(made -> ", made " + made).orElse("")
                + keys.map(count -> ", " + DisplayText.count(count, "key")).orElse("");
    }
}
