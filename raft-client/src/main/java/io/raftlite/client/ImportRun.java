package io.raftlite.client;

import io.raftlite.client.ClusterAdmin.Progress;
import io.raftlite.client.KeyImport.Reason;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.admin.BadPathException;
import io.raftlite.client.admin.ImportEntry;
import io.raftlite.client.admin.ImportReader;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.text.Advice;
import io.raftlite.protocol.StatusResponse;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One import. It reads its file twice: to check it, and to write its keys or compare them with the store. */
final class ImportRun {
    /** The limit of a command, less the kind and the two counts of a transaction. */
    private static final int MAX_ENTRY_BYTES = (1 << 20) - 9;

    /** The version of the store that takes bytes and any key. */
    private static final int EXTENDED_VERSION = 4;

    record Options(boolean overwrites, boolean isDryRun, Consumer<Progress> progress) {}

    /** Receives the entries that the store can take. */
    interface Target {
        void add(ImportEntry entry);

        /** Returns when all entries are done. */
        void finish();
    }

    private final RaftClient client;
    private final Options options;
    private final FileChannel file;
    private final String name;
    private final ImportTally tally;
    private @Nullable ImportEntry firstToNeedRise;

    ImportRun(RaftClient client, Options options, FileChannel file, String name) {
        this.client = client;
        this.options = options;
        this.file = file;
        this.name = name;
        this.tally = new ImportTally(options.overwrites);
    }

    KeyImport.Result run() throws IOException {
        client.cluster.requireOpen();
        read("checking " + name, this::check);
        boolean raisesVersion = firstToNeedRise != null && !hasRisen(firstToNeedRise);
        if (options.isDryRun) {
            feed("comparing the keys", new ImportPreview(client, tally));
        } else {
            write();
        }
        return tally.result(raisesVersion);
    }

    private void read(String step, Consumer<ImportEntry> sink) throws IOException {
        long sizeBytes = file.size();
        ImportReader.read(
                new ReportingInput(
                        Channels.newInputStream(file.position(0)),
                        bytes -> options.progress.accept(new Progress(step, bytes, sizeBytes))),
                name,
                sink);
    }

    private void check(ImportEntry entry) {
        Optional<Reason> reason = reasonToOmit(entry);
        if (reason.isPresent()) {
            tally.omit(entry, reason.get());
            return;
        }
        if (entry.hasFlags()) {
            tally.omit(entry, Reason.FLAGS);
        }
        if (firstToNeedRise == null && entry.needsRise()) {
            firstToNeedRise = entry;
        }
    }

    private static Optional<Reason> reasonToOmit(ImportEntry entry) {
        if (entry.name().isBinary()) {
            return Optional.of(Reason.BINARY_KEY);
        }
        if (entry.isLeased()) {
            return Optional.of(Reason.LEASE);
        }
        return entry.sizeBytes() > MAX_ENTRY_BYTES ? Optional.of(Reason.TOO_LARGE) : Optional.empty();
    }

    /** Reads a key first, because the endpoints may not have the group, and the response leads to a node that has. */
    private boolean hasRisen(ImportEntry entry) {
        var unused = ImportPreview.mayExist(client, entry.key());
        ClientContext cluster = client.cluster;
        List<CompletableFuture<StatusResponse>> nodes =
                cluster.endpoints().all().stream().map(cluster::status).toList();
        return nodes.stream()
                .flatMap(node -> ClientFutures.await(node).versions().stream())
                .anyMatch(versions -> versions.inForce() >= EXTENDED_VERSION);
    }

    private void write() throws IOException {
        if (firstToNeedRise != null) {
            raiseVersion(firstToNeedRise);
        }
        ImportWriter writer = new ImportWriter(client, tally, options.overwrites);
        try {
            feed("importing the keys", writer);
        } catch (BadPathException changed) {
            var unused = writer.abandon();
            throw new BadPathException(
                    name + " has changed during the import; some keys may have been written", "run the import again");
        } catch (RaftClientException failure) {
            throw writer.abandon() ? partly(failure) : failure;
        }
    }

    /** Sends a transaction that needs the new version and changes no key. So an older member stops the import before it begins. */
    private void raiseVersion(ImportEntry entry) {
        Transaction probe =
                client.transaction().ifBytes(entry.key(), entry.value().bytes());
        var unused = ClientFutures.await(probe.get(entry.key()).submit());
    }

    private void feed(String step, Target target) throws IOException {
        read(step, entry -> {
            if (reasonToOmit(entry).isEmpty()) {
                target.add(entry);
            }
        });
        target.finish();
    }

    /** The error of one transaction says that nothing was done, which is not true of the import. */
    private static RaftClientException partly(RaftClientException failure) {
        String message =
                "the import has stopped, and may have written some keys; it can be repeated. One of its requests failed: "
                        + failure.getMessage();
        Advice hint = new Advice(failure.hint(), failure.hintForShell());
        RaftClientException partly = failure instanceof Unavailable
                ? new Unavailable(message, failure.code(), hint)
                : failure instanceof OutcomeUnknown
                        ? new OutcomeUnknown(message, failure.code(), "run the import again")
                        : new Refused(message, failure.code(), hint);
        partly.addSuppressed(failure);
        return partly;
    }
}
