package io.raftlite.client.admin;

import com.google.gson.JsonObject;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.http.ProgressListener;
import io.raftlite.client.http.RetryPolicy;
import io.raftlite.client.http.StreamingCall;
import io.raftlite.client.text.Json;
import io.raftlite.common.AtomicFile;
import io.raftlite.protocol.AsciiJsonOutput;
import io.raftlite.protocol.ExportWriter;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.CopyOption;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import okio.Buffer;
import okio.BufferedSource;
import okio.HashingSource;
import org.jspecify.annotations.Nullable;

/** Transfers one backup from or to a cluster, or one export from it, without holding it in memory. */
public final class BackupClient {
    private static final int PART_BYTES = 1 << 16;

    /** A backup that is complete. */
    public record Backup(long bytes, String sha256) {}

    /** The index of a restore, and the number of keys if it was of a store. */
    public record Restored(long index, OptionalLong keys) {}

    private final AdminRequests cluster;
    private final ProgressListener progress;
    private long bytes;
    private String sha256 = "";

    /** The request of an export; null for a backup. */
    private @Nullable String exportPath;

    private Exported exported = new Exported(0, 0);

    public BackupClient(AdminRequests cluster, ProgressListener progress) {
        cluster.requireOpen();
        this.cluster = cluster;
        this.progress = progress;
        cluster.findGroup();
    }

    /** Writes to a file, which appears only when the backup is complete. */
    public Backup toFile(Path file, CopyOption... options) throws IOException {
        // Each node that is tried starts from the beginning.
        AtomicFile.write(
                file,
                (channel, temporary) -> download((source, totalBytes) ->
                        copy(source, totalBytes, Channels.newOutputStream(channel.truncate(0)))),
                options);
        return new Backup(bytes, sha256);
    }

    /** Writes to a pipe or a device, where nothing can be taken back. */
    public Backup toStream(OutputStream target) throws IOException {
        download((source, totalBytes) -> send(source, totalBytes, target));
        target.flush();
        return new Backup(bytes, sha256);
    }

    /** Like {@link #toFile}, for the keys with a prefix. */
    public Exported exportToFile(String prefix, Path file, CopyOption... options) throws IOException {
        exportPath = exportPath(prefix);
        var unused = toFile(file, options);
        return exported;
    }

    /** Like {@link #toStream}, for the keys with a prefix. */
    public Exported exportToStream(String prefix, OutputStream target) throws IOException {
        exportPath = exportPath(prefix);
        var unused = toStream(target);
        return exported;
    }

    private static String exportPath(String prefix) {
        return ExportWriter.PATH + "?prefix="
                + URLEncoder.encode(prefix, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private String noun() {
        return exportPath == null ? "backup" : "export";
    }

    private void send(BufferedSource source, long totalBytes, OutputStream target) throws IOException {
        try {
            copy(source, totalBytes, target);
        } catch (IOException broken) {
            if (bytes == 0) {
                throw broken;
            }
            throw new Unavailable(
                    "the " + noun() + " stopped after " + bytes + " bytes: " + broken.getMessage()
                            + "; discard what was written",
                    "unreachable",
                    "run the " + noun() + " again");
        }
    }

    /** Tries one node after the other, until one has sent the whole backup. */
    private void download(StreamingCall.Sink sink) throws IOException {
        String path = exportPath == null ? "/api/v1/backup" : exportPath;
        var attempts = new TransferAttempts(
                cluster, RetryPolicy.DOWNLOAD, path, "no node could send the " + noun() + "; nothing was saved");
        while (true) {
            URI node = attempts.next();
            try {
                Optional<NodeResponse> refusal = cluster.download(node, path, sink, progress);
                if (refusal.isEmpty()) {
                    return;
                }
                attempts.onRefusal(refusal.get());
            } catch (HttpFailure failure) {
                attempts.onFailure(node, failure);
            } catch (UncheckedIOException unwritten) {
                // Another node would not help.
                throw unwritten.getCause();
            }
        }
    }

    private void copy(BufferedSource source, long totalBytes, OutputStream target) throws IOException {
        HashingSource hashed = HashingSource.sha256(source);
        Buffer part = new Buffer();
        ExportEnds ends = new ExportEnds();
        // A node of release 1.6 exports UTF-8.
        OutputStream out = exportPath == null ? target : new AsciiJsonOutput(target);
        for (bytes = 0; hashed.read(part, PART_BYTES) >= 0; ) {
            bytes += part.size();
            progress.report("receiving the " + noun(), bytes, totalBytes);
            if (exportPath != null) {
                part.copyTo(ends);
            }
            try {
                part.writeTo(out);
            } catch (IOException unwritten) {
                throw new UncheckedIOException(unwritten);
            }
        }
        if (bytes < totalBytes) {
            // The size in a late response is unknown to proxies, and to the HTTP client.
            throw new EOFException("the response has ended after " + bytes + " of " + totalBytes + " bytes");
        }
        if (exportPath != null) {
            exported = new Exported(ends.keys(), ends.requireComplete());
        }
        sha256 = hashed.hash().hex();
    }

    /** Sends a file to the leader, following redirects of other nodes. */
    public Restored restore(Path file, boolean isForced) throws IOException {
        JsonObject json = upload(file, "/api/v1/restore" + (isForced ? "?force=true" : ""));
        return new Restored(Json.number(json, "index"), Json.optionalNumber(json, "keys"));
    }

    /** Sends a file to the node that takes it, and returns its response. */
    JsonObject upload(Path file, String path) throws IOException {
        requireReadable(file);
        long sizeBytes = Files.size(file);
        var attempts = new TransferAttempts(
                cluster, RetryPolicy.UPLOAD, path, "no leader accepted the backup; nothing was done");
        while (true) {
            URI node = attempts.next();
            try {
                NodeResponse response = cluster.upload(node, path, file, sizeBytes, progress);
                if (response.isFromNode()) {
                    return response.json();
                }
                attempts.onRefusal(response);
            } catch (HttpFailure failure) {
                attempts.onFailure(node, failure);
            }
        }
    }

    /** Checks the file before a request is sent, because a read error would look like a broken connection. */
    private static void requireReadable(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new FileSystemException(file.toString(), null, "is not a regular file");
        }
        Files.newInputStream(file).close();
    }
}
