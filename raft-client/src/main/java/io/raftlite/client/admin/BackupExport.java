package io.raftlite.client.admin;

import io.raftlite.client.http.ProgressListener;
import io.raftlite.protocol.ExportWriter;
import io.raftlite.protocol.StoreBackup;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Exports keys from the backup of a store, without a node. */
public final class BackupExport {
    private static final String HINT = "give one file that raft-client backup has written, without compression";
    private static final int KEYS_PER_REPORT = 10_000;

    private BackupExport() {}

    /** Verifies the whole file first, so that nothing is written from a damaged one. */
    public static Exported write(Path file, String prefix, OutputStream target, ProgressListener progress)
            throws IOException {
        progress.report("checking the backup", 0, 0);
        long index = verify(file).origin().index().orElse(0L);
        ExportWriter lines = new ExportWriter(target, prefix, index);
        AtomicLong keys = new AtomicLong();
        StoreBackup.read(file, item -> {
            if (item.key().startsWith(prefix)) {
                lines.write(item);
                if (keys.incrementAndGet() % KEYS_PER_REPORT == 0) {
                    progress.report("exported " + keys + " keys", 0, 0);
                }
            }
        });
        lines.end();
        return new Exported(keys.get(), index);
    }

    private static BackupFile verify(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new BadPathException(
                    Files.exists(file) ? file + " is not a regular file" : "there is no file " + file, HINT);
        }
        BackupFile backup;
        try {
            backup = BackupFile.verify(file);
        } catch (FileSystemException unreadable) {
            throw unreadable;
        } catch (IOException bad) {
            throw new BadPathException(file + ": " + bad.getMessage(), HINT);
        }
        if (!StoreBackup.isOfStore(file)) {
            throw new BadPathException(
                    file + " is the backup of another state machine, and has no keys", "give the backup of a store");
        }
        return backup;
    }
}
