package io.raftlite.client.imports;

import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.protocol.ErrorCodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Compares the entries of an import with the store, before it writes. It reads listings, because even a transaction that only reads is written to the
 * log, and may raise the version. One page answers for all entries up to its last key, so a sorted file needs few requests.
 */
final class ImportPreview implements ImportRun.Target {
    private static final int MAX_BATCH_KEYS = 10_000;
    private static final int MAX_BATCH_BYTES = 4 << 20;
    private static final int MAX_PAGE_KEYS = 1_000;

    /** A request has two keys in its head of 16 KiB, where a character may take nine bytes. */
    static final int MAX_KEY_LENGTH = 512;

    private final RaftClient client;
    private final BiConsumer<ImportEntry, Optional<byte[]>> sink;
    private final List<ImportEntry> batch = new ArrayList<>();
    private int batchBytes;

    /** @param sink takes each entry with the value that its key has in the store */
    ImportPreview(RaftClient client, BiConsumer<ImportEntry, Optional<byte[]>> sink) {
        this.client = client;
        this.sink = sink;
    }

    @Override
    public void add(ImportEntry entry) {
        batch.add(entry);
        batchBytes += entry.sizeBytes();
        if (batch.size() == MAX_BATCH_KEYS || batchBytes > MAX_BATCH_BYTES) {
            finish();
        }
    }

    @Override
    public void finish() {
        batch.sort(Comparator.comparing(ImportEntry::key));
        compare(batch);
        batch.clear();
        batchBytes = 0;
    }

    private void compare(List<ImportEntry> sorted) {
        int done = 0;
        while (done < sorted.size()) {
            List<ImportEntry> rest = sorted.subList(done, sorted.size());
            try {
                done += compareFirst(rest);
            } catch (RaftClientException.Refused refused) {
                if (rest.size() == 1 || !refused.code().equals(ErrorCodes.FORBIDDEN)) {
                    throw refused;
                }
                // The token may have two prefixes, and not what they have in common.
                compare(rest.subList(0, rest.size() / 2));
                done += rest.size() / 2;
            }
        }
    }

    /** Compares the first entry, and those that the page after it covers. Returns their number. */
    private int compareFirst(List<ImportEntry> sorted) {
        String first = sorted.get(0).key();
        if (first.length() > MAX_KEY_LENGTH) {
            // A very long key can only be read by a transaction, which is avoided if possible.
            sink.accept(sorted.get(0), mayExist(client, first) ? read(first) : Optional.empty());
            return 1;
        }
        String prefix = commonPrefix(first, sorted.get(sorted.size() - 1).key());
        KeyPage page = ClientFutures.await(client.scan(prefix, first, Math.min(sorted.size(), MAX_PAGE_KEYS)));
        Map<String, byte[]> stored = new HashMap<>();
        page.items().forEach(item -> stored.put(item.key(), item.bytes()));
        read(first).ifPresent(value -> stored.put(first, value));
        int done = 0;
        for (ImportEntry entry : sorted) {
            if (page.next().filter(last -> last.compareTo(entry.key()) < 0).isPresent()) {
                break;
            }
            sink.accept(entry, Optional.ofNullable(stored.get(entry.key())));
            done++;
        }
        return done;
    }

    private Optional<byte[]> read(String key) {
        return ClientFutures.await(client.getBytes(key));
    }

    /** Returns whether any key of the store begins like this one. */
    static boolean mayExist(RaftClient client, String key) {
        String prefix = start(key, Math.min(key.length(), MAX_KEY_LENGTH));
        return !ClientFutures.await(client.scan(prefix, "", 1)).items().isEmpty();
    }

    private static String commonPrefix(String one, String other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length()) && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return start(one, length);
    }

    /** Returns the first characters of a key, without half a surrogate pair at the end. */
    private static String start(String key, int length) {
        return key.substring(0, length > 0 && Character.isHighSurrogate(key.charAt(length - 1)) ? length - 1 : length);
    }
}
