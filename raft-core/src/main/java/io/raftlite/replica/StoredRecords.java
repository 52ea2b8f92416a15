package io.raftlite.replica;

import io.raftlite.replica.BatchRecord.Result;
import io.raftlite.version.VersionEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What a database knows about itself, from its {@link BatchRecord}s.
 *
 * <p>A database stores a record with each batch of commands. The key of the record is the last index of the batch, and the record
 * names the key before it. So the records form a chain. If one is missing, the results before that gap are useless:
 *
 * <pre>
 *   key        4    9    (12 is missing)   15   20
 *   previous   0    4                      12   15      index = 20, resultsAfter = 12, the results of 15 and 20
 * </pre>
 *
 * @param keys the keys of all records in ascending order, also of those before a gap; empty for a new database
 * @param owner the incarnation of the member that has written the latest record
 * @param isAheadOfLog whether the latest record allows the database to be ahead of the log
 * @param resultsAfter the index after which the result of every command is stored
 * @param results the stored results that the reader has asked for, in the order of the log
 * @param risenTo the version of the last rise in the database, or {@link VersionEntry#NONE}
 */
record StoredRecords(
        List<Long> keys, long owner, boolean isAheadOfLog, long resultsAfter, List<Result> results, int risenTo) {
    private static final StoredRecords OF_NEW_DATABASE =
            new StoredRecords(List.of(), 0, false, 0, List.of(), VersionEntry.NONE);

    /** Reads all records of a database, and keeps the results after the index {@code after}. */
    static StoredRecords read(DurableStateMachine machine, long after) throws Exception {
        NavigableMap<Long, BatchRecord> records = new TreeMap<>();
        machine.records((key, bytes) -> records.put(key, BatchRecord.decode(key, bytes, after)));
        return records.isEmpty() ? OF_NEW_DATABASE : of(records);
    }

    /** Returns what a database knows that has only one record. */
    static StoredRecords of(long key, BatchRecord record) {
        return of(new TreeMap<>(Map.of(key, record)));
    }

    private static StoredRecords of(NavigableMap<Long, BatchRecord> records) {
        Map.Entry<Long, BatchRecord> start = startOfLatestChain(records);
        List<Result> results = new ArrayList<>();
        for (BatchRecord record : records.tailMap(start.getKey()).values()) {
            results.addAll(record.results());
        }
        BatchRecord latest = records.lastEntry().getValue();
        return new StoredRecords(
                List.copyOf(records.keySet()),
                latest.owner(),
                latest.isAheadOfLog(),
                start.getValue().previous(),
                results,
                latest.risenTo());
    }

    /** Follows the chain back from the latest record, and returns the earliest record that it reaches. */
    private static Map.Entry<Long, BatchRecord> startOfLatestChain(NavigableMap<Long, BatchRecord> records) {
        Map.Entry<Long, BatchRecord> start = records.lastEntry();
        Map.Entry<Long, BatchRecord> earlier = records.lowerEntry(start.getKey());
        while (earlier != null && earlier.getKey() == start.getValue().previous()) {
            start = earlier;
            earlier = records.lowerEntry(start.getKey());
        }
        return start;
    }

    /** Returns whether the database is new, and has no record yet. */
    boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Returns the index of the last command in the database. */
    long index() {
        return isEmpty() ? 0 : keys.get(keys.size() - 1);
    }
}
