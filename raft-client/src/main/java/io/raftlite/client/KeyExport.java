package io.raftlite.client;

import io.raftlite.client.ClusterAdmin.Progress;
import io.raftlite.client.admin.AdminRequests;
import io.raftlite.client.admin.BackupClient;
import io.raftlite.client.admin.BackupExport;
import io.raftlite.client.admin.Exported;
import io.raftlite.client.http.ProgressListener;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.common.AtomicFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.CopyOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the keys with a prefix as JSON Lines, all as they were at one index. {@link KeyImport} reads them.
 *
 * <pre>{@code
 * client.exportKeys("app/").to(Path.of("app.jsonl"));
 * KeyExport.ofBackup(Path.of("monday.backup"), "app/").to(System.out);
 * }</pre>
 *
 * <p>The methods block, and do not hold the keys in memory. The client's timeout limits how long a node may be unresponsive, not the
 * whole export. Instances are immutable.
 */
public final class KeyExport {
    /**
     * An export that is complete.
     *
     * @param keys how many keys it has
     * @param index the index of the log at which they were read; 0 for a backup that does not name one
     */
    public record Result(long keys, long index) {}

    private final @Nullable AdminRequests cluster;
    private final @Nullable Path backup;
    private final String prefix;
    private final ProgressListener progress;

    private KeyExport(
            @Nullable AdminRequests cluster, @Nullable Path backup, String prefix, ProgressListener progress) {
        this.cluster = cluster;
        this.backup = backup;
        this.prefix = StoreRequests.requireText("prefix", prefix);
        this.progress = progress;
    }

    static KeyExport of(AdminRequests cluster, String prefix) {
        return new KeyExport(cluster, null, prefix, ProgressListener.NONE);
    }

    /** Returns the export of the keys in the backup of a store, which needs no cluster. The empty prefix takes all keys. */
    public static KeyExport ofBackup(Path backup, String prefix) {
        return new KeyExport(null, Objects.requireNonNull(backup, "backup"), prefix, ProgressListener.NONE);
    }

    /** Returns an export that reports its progress, on the thread that runs it. */
    public KeyExport reportingTo(Consumer<Progress> listener) {
        return new KeyExport(cluster, backup, prefix, ClusterAdmin.adapt(Objects.requireNonNull(listener, "listener")));
    }

    /**
     * Writes a file, which appears only when it is complete. If a node fails, the next one begins again.
     *
     * @param options {@link java.nio.file.StandardCopyOption#REPLACE_EXISTING} to replace a file
     * @throws IOException if the file exists or cannot be written, or if the backup is not a complete one of a store
     * @throws RaftClientException if no node has sent the keys, or the token may not read them
     */
    public Result to(Path file, CopyOption... options) throws IOException {
        if (cluster != null) {
            return result(new BackupClient(cluster, progress).exportToFile(prefix, file, options));
        }
        AtomicReference<Result> result = new AtomicReference<>();
        AtomicFile.write(file, (empty, temporary) -> result.set(to(Channels.newOutputStream(empty))), options);
        return Objects.requireNonNull(result.get());
    }

    /** Writes to a stream, which stays open. It throws like {@link #to(Path, CopyOption...)}; then discard what was written. */
    public Result to(OutputStream stream) throws IOException {
        Objects.requireNonNull(stream, "stream");
        return result(
                cluster != null
                        ? new BackupClient(cluster, progress).exportToStream(prefix, stream)
                        : BackupExport.write(Objects.requireNonNull(backup), prefix, stream, progress));
    }

    private static Result result(Exported exported) {
        return new Result(exported.keys(), exported.index());
    }
}
