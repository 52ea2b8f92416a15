package io.raftlite.client.admin;

import io.raftlite.client.text.DisplayText;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.protocol.BackupOrigin;
import io.raftlite.protocol.StoreBackup;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import okio.BufferedSink;
import okio.HashingSink;
import okio.Okio;

/**
 * The metadata of a file of the {@link BackupFormat}.
 *
 * @param cluster the name of the cluster; that of a group ends with a slash and the group
 * @param keys if it is the backup of a store, the number of keys that do not expire; without any, that of keys with a TTL
 */
public record BackupFile(String cluster, BackupOrigin origin, Optional<Long> keys) {
    /**
     * Reads the whole file.
     *
     * @throws IOException if it cannot be read, or saying why it is no good backup
     */
    public static BackupFile verify(Path file) throws IOException {
        try {
            BackupFormat.verify(file);
        } catch (BackupFormat.BadBackupException bad) {
            throw new IOException("it " + bad.fault(), bad);
        }
        return read(file);
    }

    /** Reads only the start of a file; empty if it is no backup. */
    public static Optional<BackupFile> peek(Path file) throws FileSystemException {
        try {
            return Optional.of(read(file));
        } catch (FileSystemException unreadable) {
            throw unreadable;
        } catch (IOException noBackup) {
            return Optional.empty();
        }
    }

    /** Returns the SHA-256 of the keys and values that a restore brings, without their versions and TTLs, which it changes. */
    static String hashOfKeys(Path file) throws IOException {
        HashingSink hash = HashingSink.sha256(Okio.blackhole());
        try (BufferedSink out = Okio.buffer(hash)) {
            StoreBackup.read(file, item -> {
                if (StoreBackup.isRestored(item)) {
                    out.writeInt(item.key().length()).writeUtf8(item.key());
                    out.writeInt(item.value().bytes().length).write(item.value().bytes());
                }
            });
        }
        return hash.hash().hex();
    }

    /** Returns the number of keys that a restore brings; it reads the whole backup of a store. */
    static long countKeys(Path file) throws IOException {
        LongAdder count = new LongAdder();
        StoreBackup.read(file, item -> count.add(StoreBackup.isRestored(item) ? 1 : 0));
        return count.sum();
    }

    /**
     * Reads only the start of a file.
     *
     * @throws IOException if it cannot be read, or saying why it is no backup
     */
    static BackupFile read(Path file) throws IOException {
        try {
            BackupHeader header = BackupFormat.header(file);
            return new BackupFile(header.clusterName(), header.fields(), keys(file));
        } catch (BackupFormat.BadBackupException bad) {
            throw new IOException("it " + bad.fault(), bad);
        } catch (EOFException cut) {
            throw new IOException("it is incomplete", cut);
        }
    }

    private static Optional<Long> keys(Path file) throws IOException {
        try (DataInputStream content = new DataInputStream(BackupFormat.content(file))) {
            boolean isStore = StoreBackup.readMagic(content);
            if (!isStore || content.available() == 0) {
                return Optional.empty();
            }
            // A store whose keys all have a TTL must not pass for empty.
            long permanent = content.readLong();
            return Optional.of(permanent > 0 ? permanent : countKeys(file));
        }
    }

    /** Returns whether the backup is known to have no data. */
    boolean isEmpty() {
        return keys.map(count -> count == 0).orElse(origin.isEmpty());
    }

    /** Returns index, time, version and number of keys as far as they are known, each after a comma. */
    public String details() {
        return origin.index().map(last -> ", index " + last).orElse("")
                + origin.time().map(made -> ", made " + made).orElse("")
                + (origin.version() == 0 ? "" : ", version " + origin.version())
                + keys.map(count -> ", " + DisplayText.count(count, "key")).orElse("");
    }
}
