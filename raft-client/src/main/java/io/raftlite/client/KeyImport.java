package io.raftlite.client;

import io.raftlite.client.ClusterAdmin.Progress;
import io.raftlite.client.admin.BadPathException;
import io.raftlite.client.http.ProgressListener;
import io.raftlite.client.imports.ImportRun;
import io.raftlite.client.imports.ReportingInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Loads keys from a {@link KeyExport}, from {@code etcdctl get --prefix -w json}, or from {@code consul kv export}.
 *
 * <pre>{@code
 * KeyImport.Result result = client.importKeys().from(Path.of("app.jsonl"));
 * result.omissions().forEach(System.err::println);
 * }</pre>
 *
 * <p>It checks the whole input, the token's rights and the store's free memory.
 * It then writes many transactions, so readers see the keys arrive. It never deletes a key. Unless it is
 * {@link #overwriting}, it changes no key that has a value, even if another client sets one meanwhile. A key that has the value of the
 * input is no conflict, so an import that was interrupted can be repeated. A key with its own TTL gets what was left at the export,
 * and at least a second.
 *
 * <p>The methods block, and do not hold the keys in memory. Instances are immutable.
 */
public final class KeyImport {
    /** Why something was not imported. */
    public enum Reason {
        /** The store has another value for the key, and keeps it. */
        CONFLICT,
        /** The key belongs to a lease, which its client could not renew here. */
        LEASE,
        /** The key is not UTF-8. Its example is in base64. */
        BINARY_KEY,
        /** The value and twice the key do not fit into a transaction of 1 MiB. */
        TOO_LARGE,
        /** The key has flags of Consul, for which the store has no place. Only they are left out, not the key. */
        FLAGS
    }

    /**
     * What was not imported for one reason.
     *
     * @param keys how many keys it concerns
     * @param examples the first ten of them; long ones are shortened
     */
    public record Omission(Reason reason, long keys, List<String> examples) {
        public Omission {
            Objects.requireNonNull(reason, "reason");
            examples = List.copyOf(examples);
        }
    }

    /**
     * What an import has done, or what it would do.
     *
     * @param created the number of keys that had no value
     * @param replaced the number of keys that had another value
     * @param unchanged the number of keys that had the same value
     * @param omissions what was not imported; empty if the store has everything
     */
    public record Result(long created, long replaced, long unchanged, List<Omission> omissions) {
        public Result {
            omissions = List.copyOf(omissions);
        }
    }

    private final RaftClient client;
    private final ImportRun.Options options;

    KeyImport(RaftClient client) {
        this(client, new ImportRun.Options(false, false, ProgressListener.NONE, note -> {}));
    }

    private KeyImport(RaftClient client, ImportRun.Options options) {
        this.client = client;
        this.options = options;
    }

    /** Returns an import that also sets the keys that have a value. They lose their lease or TTL, even if the value is the same. */
    public KeyImport overwriting() {
        return new KeyImport(
                client, new ImportRun.Options(true, options.isDryRun(), options.progress(), options.notes()));
    }

    /**
     * Returns an import that only reads the store, and returns what it would do. It throws what the checks of the import would, except
     * that a token which may only read the keys gets a {@linkplain #notingTo note}.
     */
    public KeyImport dryRun() {
        return new KeyImport(
                client, new ImportRun.Options(options.overwrites(), true, options.progress(), options.notes()));
    }

    /** Returns an import that reports its progress, on the thread that runs it. */
    public KeyImport reportingTo(Consumer<Progress> listener) {
        Objects.requireNonNull(listener, "listener");
        ProgressListener progress = (step, bytes, totalBytes) -> listener.accept(new Progress(step, bytes, totalBytes));
        return new KeyImport(
                client, new ImportRun.Options(options.overwrites(), options.isDryRun(), progress, options.notes()));
    }

    /**
     * Returns an import that reports sentences for people before it writes, on the thread that runs it: what is odd about the input,
     * that it may not fit, and in a dry run its format and first key. Their wording may change.
     */
    public KeyImport notingTo(Consumer<String> listener) {
        Objects.requireNonNull(listener, "listener");
        return new KeyImport(
                client, new ImportRun.Options(options.overwrites(), options.isDryRun(), options.progress(), listener));
    }

    /**
     * Imports a file, which must not change meanwhile.
     *
     * @throws IOException if it cannot be read, is incomplete, or has none of the formats. The message names the line.
     *     Also if a file of etcd without any value would empty values of the store
     * @throws RaftClientException if the cluster fails or refuses. Some keys may have been written, and then the message says so.
     *     The checks refuse with the codes {@code forbidden} and {@code memory-full}
     */
    public Result from(Path file) throws IOException {
        if (Files.isDirectory(file) || Files.notExists(file)) {
            throw new BadPathException(
                    Files.exists(file) ? file + " is a directory" : "there is no file " + file,
                    "give the path of an export");
        }
        if (!Files.isRegularFile(file)) {
            try (InputStream pipe = Files.newInputStream(file)) {
                return from(pipe, file.toString());
            }
        }
        try (FileChannel input = FileChannel.open(file)) {
            return run(input, file.toString());
        }
    }

    /**
     * Like {@link #from(Path)}, for a stream, which stays open. It is first copied to a temporary file that only its owner can
     * read, in {@code java.io.tmpdir}.
     */
    public Result from(InputStream stream) throws IOException {
        return from(Objects.requireNonNull(stream, "stream"), "the input");
    }

    private Result from(InputStream stream, String name) throws IOException {
        // On Unix, this option removes the name at once, so that not even a process that is killed leaves the values
        // behind.
        try (FileChannel copy = FileChannel.open(
                Files.createTempFile("raft-import-", ".json"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            new ReportingInput(stream, bytes -> options.progress().report("reading " + name, bytes, 0))
                    .transferTo(Channels.newOutputStream(copy));
            return run(copy, name);
        }
    }

    private Result run(FileChannel file, String name) throws IOException {
        return new ImportRun(client, client.cluster, client.adminRequests(), options, file, name).run();
    }
}
