package io.raftlite.client.imports;

import io.raftlite.client.KeyImport;
import io.raftlite.client.KeyImport.Reason;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.Transaction;
import io.raftlite.client.admin.AdminRequests;
import io.raftlite.client.admin.BadPathException;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.http.ProgressListener;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.DisplayText;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One import. It reads its file several times instead of holding it, and writes only after all checks. */
public final class ImportRun {
    /** The limit of a command, less the kind and the two counts of a transaction. */
    private static final int MAX_ENTRY_BYTES = (1 << 20) - 9;

    public record Options(boolean overwrites, boolean isDryRun, ProgressListener progress, Consumer<String> notes) {}

    /** Receives the entries that the store can take. */
    interface Target {
        void add(ImportEntry entry);

        /** Returns when all entries are done. */
        void finish();
    }

    private final RaftClient client;
    private final ClientContext cluster;
    private final AdminRequests admin;
    private final Options options;
    private final FileChannel file;
    private final String name;
    private final ImportTally tally;
    private @Nullable ImportEntry firstToNeedRise;
    private @Nullable ImportEntry first;
    private boolean hasNotedRights;
    private ImportGrowth.Size size = ImportGrowth.Size.ZERO;

    public ImportRun(
            RaftClient client,
            ClientContext cluster,
            AdminRequests admin,
            Options options,
            FileChannel file,
            String name) {
        this.client = client;
        this.cluster = cluster;
        this.admin = admin;
        this.options = options;
        this.file = file;
        this.name = name;
        this.tally = new ImportTally(options.overwrites);
    }

    public KeyImport.Result run() throws IOException {
        cluster.requireOpen();
        ImportSource source = read("checking " + name, this::check);
        if (options.isDryRun && !source.format().isEmpty()) {
            options.notes.accept(name + " has the format of " + source.format()
                    + (first == null
                            ? ""
                            : "; the first key to import is '" + ImportTally.shortened(first.key()) + "', with "
                                    + DisplayText.count(first.value().bytes().length, "byte")
                                    + (first.value().isBinary() ? " of binary data" : " of text")));
        }
        source.notes().forEach(options.notes);
        if (first != null) {
            checkAgainstStore(options.overwrites && source.looksKeysOnly());
        }
        if (!options.isDryRun) {
            write();
        }
        return tally.result();
    }

    private void checkAgainstStore(boolean mayEmptyValues) throws IOException {
        ImportLimits limits = new ImportLimits(client, cluster, admin);
        if (!limits.mayWriteAll()) {
            readImportable("checking the rights", entry -> checkRights(limits, entry.key()));
        }
        limits.requireNotFull();
        Optional<ImportGrowth> growth =
                limits.fitsEasily(size) ? Optional.empty() : Optional.of(new ImportGrowth(options.overwrites));
        if (growth.isEmpty() && !options.isDryRun && !mayEmptyValues) {
            return;
        }
        AtomicLong emptied = new AtomicLong();
        feed("comparing the keys", new ImportPreview(client, (entry, stored) -> {
            growth.ifPresent(sum -> sum.add(entry, stored));
            if (entry.value().length() == 0 && stored.isPresent() && stored.get().length > 0) {
                emptied.incrementAndGet();
            }
            if (options.isDryRun) {
                stored.ifPresentOrElse(value -> tally.found(entry, value), () -> tally.created(1));
            }
        }));
        if (mayEmptyValues && emptied.get() > 0) {
            throw new BadPathException(
                    name + " has no values, and would empty " + DisplayText.count(emptied.get(), "value")
                            + " of the store; nothing was done",
                    "run etcdctl get without --keys-only; if the values are meant to be empty, delete those keys first");
        }
        growth.flatMap(limits::requireCapacity).ifPresent(options.notes);
    }

    /** A dry run only reads, so it may have a weaker token than the import that follows. */
    private void checkRights(ImportLimits limits, String key) {
        if (!options.isDryRun) {
            limits.requireWritable(key);
        } else if (!hasNotedRights && !limits.mayWrite(key)) {
            hasNotedRights = true;
            options.notes.accept("the token may not write the key '" + ImportTally.shortened(key)
                    + "', so the import itself needs another token");
        }
    }

    private ImportSource read(String step, Consumer<ImportEntry> sink) throws IOException {
        long sizeBytes = file.size();
        return ImportReader.read(
                new ReportingInput(
                        Channels.newInputStream(file.position(0)),
                        bytes -> options.progress.report(step, bytes, sizeBytes)),
                name,
                sink);
    }

    private void check(ImportEntry entry) {
        Optional<Reason> reason = reasonToOmit(entry);
        if (reason.isPresent()) {
            tally.omit(entry, reason.get());
            return;
        }
        if (first == null) {
            first = entry;
        }
        size = size.plus(ImportGrowth.Size.of(entry));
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

    private void write() throws IOException {
        if (firstToNeedRise != null) {
            raiseVersion(firstToNeedRise);
        }
        ImportWriter writer = new ImportWriter(client, tally, options.overwrites);
        try {
            feed("importing the keys", writer);
        } catch (BadPathException changed) {
            var _ = writer.abandon();
            throw new BadPathException(
                    name + " has changed during the import; some keys may have been written", "run the import again");
        } catch (RaftClientException failure) {
            throw writer.abandon() ? partly(failure) : failure;
        }
    }

    /** Sends a transaction that needs the new version and changes no key. So a member that is down stops the import before it begins. */
    private void raiseVersion(ImportEntry entry) {
        Transaction probe =
                client.transaction().ifBytes(entry.key(), entry.value().bytes());
        var _ = ClientFutures.await(probe.get(entry.key()).submit());
    }

    private void feed(String step, Target target) throws IOException {
        readImportable(step, target::add);
        target.finish();
    }

    private void readImportable(String step, Consumer<ImportEntry> sink) throws IOException {
        read(step, entry -> {
            if (reasonToOmit(entry).isEmpty()) {
                sink.accept(entry);
            }
        });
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
