package io.raftlite.client.imports;

import io.raftlite.client.KeyImport;
import io.raftlite.client.KeyImport.Omission;
import io.raftlite.client.KeyImport.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts what an import does with each key. */
final class ImportTally {
    private static final int MAX_EXAMPLES = 10;
    private static final int MAX_EXAMPLE_LENGTH = 200;

    private final boolean overwrites;
    private final Map<Reason, Long> omitted = new EnumMap<>(Reason.class);
    private final Map<Reason, List<String>> examples = new EnumMap<>(Reason.class);
    private long created;
    private long replaced;
    private long unchanged;

    ImportTally(boolean overwrites) {
        this.overwrites = overwrites;
    }

    void created(int keys) {
        created += keys;
    }

    /** Counts an entry whose key has a value in the store. */
    void found(ImportEntry entry, byte[] stored) {
        if (Arrays.equals(entry.value().bytes(), stored)) {
            unchanged++;
        } else if (overwrites) {
            replaced++;
        } else {
            omit(entry, Reason.CONFLICT);
        }
    }

    void omit(ImportEntry entry, Reason reason) {
        if (omitted.merge(reason, 1L, Long::sum) <= MAX_EXAMPLES) {
            examples.computeIfAbsent(reason, first -> new ArrayList<>()).add(shortened(entry.key()));
        }
    }

    static String shortened(String key) {
        return key.length() > MAX_EXAMPLE_LENGTH ? key.substring(0, MAX_EXAMPLE_LENGTH) + "…" : key;
    }

    KeyImport.Result result() {
        List<Omission> omissions = new ArrayList<>();
        examples.forEach((reason, keys) -> omissions.add(new Omission(reason, omitted.getOrDefault(reason, 0L), keys)));
        return new KeyImport.Result(created, replaced, unchanged, omissions);
    }
}
