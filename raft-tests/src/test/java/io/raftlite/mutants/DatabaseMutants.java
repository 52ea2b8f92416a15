package io.raftlite.mutants;

import static io.raftlite.mutants.Mutant.scripted;
import static io.raftlite.mutants.Mutant.withDatabase;

import java.util.List;

/** Faults in what keeps a database in step with the log. */
final class DatabaseMutants {
    private static final String STATE = "replica/DurableState.java";
    private static final String DATABASE = "replica/Database.java";

    private DatabaseMutants() {}

    static List<Mutant> all() {
        return List.of(
                withDatabase(
                        "a snapshot refers to a database that is not synced",
                        STATE,
                        "machine.sync();",
                        "",
                        "durability"),
                withDatabase(
                        "a snapshot after entries without a command commits nothing",
                        STATE,
                        "if (applied > database.index()) {",
                        "if (applied < 0) {",
                        "a database covers its snapshot"),
                withDatabase(
                        "commands that the database has are applied again",
                        STATE,
                        "return ByteBuffer.wrap(stored.bytes());",
                        "return machine.apply(at, timeMillis, command);",
                        "exactly once"),
                withDatabase(
                        "replayed commands get no stored result",
                        STATE,
                        "return ByteBuffer.wrap(stored.bytes());",
                        "return ByteBuffer.allocate(0);",
                        "a retry gets the first result"),
                withDatabase(
                        "results before an installed snapshot are still expected",
                        STATE,
                        "replay.element().index() <= snapshot) {",
                        "replay.element().index() < 0) {",
                        "replay"),
                withDatabase(
                        "records are deleted before their snapshot is durable",
                        STATE,
                        "machine.sync();",
                        "machine.sync(); saved(applied);",
                        "a database covers its snapshot"),
                withDatabase(
                        "records are deleted while a copy is made",
                        STATE,
                        "holds == 0 ? snapshotIndex : -1",
                        "snapshotIndex",
                        "a copy covers its snapshot"),
                scripted(
                        "a received state is deleted before it is used",
                        STATE,
                        "store.deleteReceived(applied);",
                        "store.deleteReceived(Long.MAX_VALUE);",
                        "a database covers its snapshot"),
                withDatabase(
                        "a database covers a snapshot whose records are deleted",
                        STATE,
                        "return database.resultsAfter() <= snapshot && ",
                        "return ",
                        "a copy covers its snapshot"),
                withDatabase(
                        "a new database replaces the old one without a sync",
                        DATABASE,
                        "first.record.encode(), storedKeys());\n                machine.sync();",
                        "first.record.encode(), storedKeys());",
                        "durability"),
                withDatabase(
                        "a received database drops the results after its snapshot",
                        DATABASE,
                        "new BatchRecord(true, owner, snapshot, stored.results())",
                        "new BatchRecord(true, owner, snapshot, List.of())",
                        "replay"),
                withDatabase(
                        "a received database must not be ahead of the log",
                        DATABASE,
                        "new BatchRecord(true, owner, snapshot, stored.results())",
                        "new BatchRecord(false, owner, snapshot, stored.results())",
                        "an intact disk is never refused"),
                withDatabase(
                        "a database is closed while it is copied",
                        DATABASE,
                        "store.awaitReaders();\n            close();",
                        "close();",
                        "a copy covers its snapshot"),
                withDatabase(
                        "a query during the replay has the index of the replica",
                        "replica/Applier.java",
                        "new Applied(result, index, term)",
                        "new Applied(result, appliedIndex, term)",
                        "a read names its state"));
    }
}
