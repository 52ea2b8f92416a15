package io.raftlite.client.imports;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Transaction;
import io.raftlite.client.TransactionResult;
import io.raftlite.client.TransactionResult.KeyState;
import io.raftlite.client.callbacks.ProgramFuture;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.common.TransferWindow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the entries of an import in batches, a few at a time. A batch is a transaction that requires all of its keys to be absent.
 * If that fails, the response has the values of those that are not, and the batch is sent again without their conditions.
 */
final class ImportWriter implements ImportRun.Target {
    /** A transaction has 1,000 parts, and a key takes two. */
    private static final int MAX_BATCH_KEYS = 500;

    /** A larger entry is a batch of its own. */
    private static final int MAX_BATCH_BYTES = 256 << 10;

    /** What a node with a small heap accepts. */
    private static final int MAX_IN_FLIGHT_BYTES = 2 << 20;

    private static final int USUAL_IN_FLIGHT = 4;
    private static final int MAX_IN_FLIGHT = 16;

    private record Batch(
            List<ImportEntry> entries,
            int sizeBytes,
            CompletableFuture<TransactionResult> result,
            CompletableFuture<Long> roundNanos) {}

    private final RaftClient client;
    private final ImportTally tally;
    private final boolean overwrites;
    private final Deque<Batch> inFlight = new ArrayDeque<>();
    private final Set<String> unfinishedKeys = new HashSet<>();
    private final List<ImportEntry> next = new ArrayList<>();
    private final TransferWindow window = new TransferWindow(USUAL_IN_FLIGHT, MAX_IN_FLIGHT);
    private int nextBytes;
    private boolean hasWritten;

    ImportWriter(RaftClient client, ImportTally tally, boolean overwrites) {
        this.client = client;
        this.tally = tally;
        this.overwrites = overwrites;
    }

    @Override
    public void add(ImportEntry entry) {
        // Batches in flight may overtake each other, but two entries for one key must be applied in the order of the
        // file.
        if (unfinishedKeys.contains(entry.key())) {
            finish();
        }
        int sizeBytes = entry.sizeBytes();
        if (next.size() == MAX_BATCH_KEYS || nextBytes + sizeBytes > MAX_BATCH_BYTES) {
            sendNext();
        }
        unfinishedKeys.add(entry.key());
        next.add(entry);
        nextBytes += sizeBytes;
    }

    @Override
    public void finish() {
        sendNext();
        while (!inFlight.isEmpty()) {
            complete(inFlight.remove());
        }
    }

    /** Waits for the batches in flight after a failure, so that none is sent later. Returns whether any key may have been written. */
    boolean abandon() {
        inFlight.forEach(batch -> ClientFutures.awaitQuietly(batch.result));
        return hasWritten
                || inFlight.stream()
                        .anyMatch(batch -> batch.result
                                .handle((result, failure) -> failure == null
                                        ? result.isDone()
                                        : ClientFutures.toClientException(failure)
                                                instanceof RaftClientException.OutcomeUnknown)
                                .join());
    }

    private void sendNext() {
        if (next.isEmpty()) {
            return;
        }
        while (!inFlight.isEmpty() && !hasRoomForNext()) {
            complete(inFlight.remove());
        }
        long sentNanos = System.nanoTime();
        CompletableFuture<TransactionResult> result = send(next, List.of());
        inFlight.add(new Batch(
                List.copyOf(next), nextBytes, result, result.thenApply(done -> System.nanoTime() - sentNanos)));
        next.clear();
        nextBytes = 0;
    }

    private boolean hasRoomForNext() {
        return inFlight.size() < window.size()
                && inFlight.stream().mapToInt(Batch::sizeBytes).sum() + nextBytes <= MAX_IN_FLIGHT_BYTES;
    }

    private CompletableFuture<TransactionResult> send(Collection<ImportEntry> absent, List<ImportEntry> present) {
        Transaction transaction = client.transaction();
        absent.forEach(entry -> set(entry, transaction.ifAbsent(entry.key())));
        present.forEach(entry -> set(entry, transaction));
        return ProgramFuture.internal(transaction.submit());
    }

    private static void set(ImportEntry entry, Transaction transaction) {
        byte[] value = entry.value().bytes();
        entry.ttl()
                .ifPresentOrElse(
                        ttl -> transaction.setBytes(entry.key(), value, ttl),
                        () -> transaction.setBytes(entry.key(), value));
    }

    /** Each round removes at least one condition, unless another client has deleted its key again meanwhile. */
    private void complete(Batch batch) {
        Map<String, ImportEntry> absent = new LinkedHashMap<>();
        batch.entries.forEach(entry -> absent.put(entry.key(), entry));
        List<ImportEntry> present = new ArrayList<>();
        TransactionResult result = await(batch.result);
        window.onRound(batch.roundNanos.join());
        while (!result.isDone()) {
            for (KeyState failed : result.failed()) {
                // A response leaves the values out if they have more than 1 MiB together.
                Optional<byte[]> stored = failed.bytes().or(() -> ClientFutures.await(client.getBytes(failed.key())));
                if (stored.isPresent()) {
                    ImportEntry entry = Objects.requireNonNull(absent.remove(failed.key()));
                    tally.found(entry, stored.get());
                    if (overwrites) {
                        present.add(entry);
                    }
                }
            }
            if (absent.isEmpty() && present.isEmpty()) {
                break;
            }
            result = await(send(absent.values(), present));
        }
        tally.created(absent.size());
        batch.entries.forEach(entry -> unfinishedKeys.remove(entry.key()));
    }

    private TransactionResult await(CompletableFuture<TransactionResult> transaction) {
        try {
            TransactionResult result = ClientFutures.await(transaction);
            hasWritten |= result.isDone();
            return result;
        } catch (RaftClientException failure) {
            hasWritten |= failure instanceof RaftClientException.OutcomeUnknown || !transaction.isDone();
            throw failure;
        }
    }
}
