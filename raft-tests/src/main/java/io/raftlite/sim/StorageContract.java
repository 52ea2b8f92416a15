package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The requirements of {@link Storage}, as checks for any test framework. The storages of this project pass them: the
 * write-ahead log of raft-node, and the simulated one.
 *
 * <pre>{@code
 * @TestFactory
 * Stream<DynamicTest> my_storage_keeps_the_contract() {
 *     return StorageContract.checks(MyBench::new).stream().map(check -> dynamicTest(check.name(), check::run));
 * }
 * }</pre>
 *
 * <p>It ends processes between two writes. To test interrupted writes and lost data on the disk below, use
 * {@link Simulation.Builder#disk}, which runs whole clusters.
 */
public final class StorageContract {
    /** The test fixture for a storage: the disk of one server, and the processes that use it, one after the other. */
    public interface Bench extends AutoCloseable {
        /** Starts a process: opens a storage with the content of the disk, which is empty at first. */
        Opened open() throws IOException;

        /** Ends the process abruptly; everything reported durable must stay. */
        void crash() throws IOException;

        /** Waits until {@code condition} holds, or until a timeout. */
        void await(BooleanSupplier condition);

        /** Ends the process, if one is running, and releases all resources. */
        @Override
        void close() throws IOException;
    }

    /** A storage, and its content when it was opened. */
    public record Opened(RecoveredState state, Storage storage) {}

    private static final int MANY = 40;

    private final Function<Configuration, Bench> benches;

    private StorageContract(Function<Configuration, Bench> benches) {
        this.benches = benches;
    }

    /**
     * Returns the checks.
     *
     * @param benches creates a new bench for a server A of a new cluster with the given members
     */
    public static List<ContractCheck> checks(Function<Configuration, Bench> benches) {
        StorageContract contract = new StorageContract(benches);
        return List.of(
                contract.check("an empty disk is that of a server that never ran", StorageContract::emptyDisk),
                contract.check("what was reported durable survives the process", StorageContract::survival),
                contract.check("a term and a vote need no entry to be kept", StorageContract::voteAlone),
                contract.check("the commit hint of a write is kept with its entries", StorageContract::commitHint),
                contract.check("every write is reported, in the order of their sequence", StorageContract::order),
                contract.check("what a process leaves is some first part of its writes", StorageContract::prefix),
                contract.check("a record truncates and appends at once", StorageContract::truncation),
                contract.check("configurations among the entries are found again", StorageContract::configurations),
                contract.check("a truncated configuration is gone", StorageContract::truncatedConfiguration),
                contract.check(
                        "a snapshot ends the configurations it replaces", StorageContract::compactedConfiguration),
                contract.check("a load gives what was written, as much as it asks for", StorageContract::loads),
                contract.check("a load sees the writes that were given before it", StorageContract::loadsInOrder),
                contract.check("a load of what is not there gives nothing", StorageContract::loadsNothing),
                contract.check("a saved snapshot is there as it was written", StorageContract::snapshots),
                contract.check("a log goes on behind a snapshot once it is compacted", StorageContract::compaction),
                contract.check("entries stay until they may be deleted", StorageContract::tail),
                contract.check("an installed snapshot takes the place of the log", StorageContract::installation),
                contract.check("a pinned snapshot outlives later ones", StorageContract::pins),
                contract.check("a snapshot that is saved again replaces its copy", StorageContract::replacement),
                contract.check(
                        "a snapshot that cannot be written is reported, and the last one stays",
                        StorageContract::failedSave),
                contract.check("an installed snapshot stays until it was opened", StorageContract::lateOpening),
                contract.check("a snapshot that was never saved cannot be opened", StorageContract::unknownSnapshot),
                contract.check(
                        "each restart finds what random writes and snapshots have left",
                        fixture -> StorageWorkload.run(fixture, 1, 30, 6)));
    }

    /** Checks one rule. */
    private interface Rule {
        void check(StorageFixture fixture) throws IOException;
    }

    private ContractCheck check(String name, Rule rule) {
        return new ContractCheck(name, () -> {
            try (StorageFixture fixture = new StorageFixture(benches)) {
                rule.check(fixture);
            }
        });
    }

    private static void emptyDisk(StorageFixture fixture) {
        fixture.requireEqual("state", fixture.state(), RecoveredState.fresh(StorageFixture.INITIAL));
    }

    private static void survival(StorageFixture fixture) throws IOException {
        Entry noOp = Entry.of(new EntryId(2, 1), 2, Entry.Type.NO_OP, ByteBuffer.allocate(0));
        List<Entry> entries = List.of(fixture.entry(1, 1, "one"), noOp, fixture.entry(3, 4, "three"));
        fixture.persist(4, "B", 0, entries);
        fixture.awaitPersisted();

        fixture.restart();

        fixture.requireEqual("term and vote", fixture.state().hardState(), new HardState(4, NodeId.of("B")));
        fixture.requireEqual("last index", fixture.state().lastIndex(), 3L);
        fixture.requireEqual("terms", fixture.state().termStarts(), List.of(new EntryId(1, 1), new EntryId(3, 4)));
        fixture.requireTail(entries);
        fixture.requireEqual("log", fixture.load(1, Long.MAX_VALUE), entries);
        SafetyChecker.require(fixture.state().commitHint() <= 3, "the commit hint lies beyond the log");
    }

    private static void voteAlone(StorageFixture fixture) throws IOException {
        fixture.persist(7, "C", 0, List.of());
        fixture.awaitPersisted();

        fixture.restart();

        fixture.requireEqual("term and vote", fixture.state().hardState(), new HardState(7, NodeId.of("C")));
        fixture.requireEqual("last index", fixture.state().lastIndex(), 0L);
    }

    /** By the hint, a server knows after a restart that the id of its log is committed. */
    private static void commitHint(StorageFixture fixture) throws IOException {
        fixture.persist(new HardState(1, NodeId.of("A")), 2, 0, fixture.entries(1, 3, 1));
        fixture.awaitPersisted();

        fixture.restart();

        fixture.requireEqual("commit hint", fixture.state().commitHint(), 2L);
    }

    private static void order(StorageFixture fixture) {
        for (int i = 1; i <= MANY; i++) {
            fixture.persist(1, "A", 0, List.of(fixture.entry(i, 1, "command " + i)));
        }
        fixture.awaitPersisted();

        List<Long> reported = fixture.persisted();
        SafetyChecker.require(
                reported.equals(reported.stream().sorted().toList()), "writes are reported out of order: " + reported);
    }

    private static void prefix(StorageFixture fixture) throws IOException {
        for (int i = 1; i <= MANY; i++) {
            fixture.persist(i, "A", 0, List.of(fixture.entry(i, i, "command " + i)));
        }
        long reported = fixture.persisted().stream().reduce(0L, Long::max);

        fixture.restart();

        long last = fixture.state().lastIndex();
        SafetyChecker.require(
                last >= reported, "the log ends at " + last + ", and " + reported + " was reported durable");
        fixture.requireEqual("term", fixture.state().hardState().term(), last);
    }

    private static void truncation(StorageFixture fixture) throws IOException {
        fixture.persist(1, "A", 0, fixture.entries(1, 5, 1));
        List<Entry> others = fixture.entries(3, 4, 2);
        fixture.persist(2, "B", 3, others);
        fixture.awaitPersisted();

        fixture.restart();

        fixture.requireEqual("terms", fixture.state().termStarts(), List.of(new EntryId(1, 1), new EntryId(3, 2)));
        fixture.requireEqual("last index", fixture.state().lastIndex(), 4L);
        fixture.requireEqual("entries from index 3 on", fixture.load(3, Long.MAX_VALUE), others);
    }

    private static void configurations(StorageFixture fixture) throws IOException {
        Entry change = Entry.of(new EntryId(2, 1), 0, Entry.Type.CONFIGURATION, TransportFixture.MEMBERS.encode());
        fixture.persist(1, "A", 0, List.of(fixture.entry(1, 1, "x"), change, fixture.entry(3, 1, "y")));

        requireConfigurationsAfterRestart(fixture, "configurations", change);
    }

    /** A server obeys its latest configuration, so one that comes back would give it another quorum than its leader has. */
    private static void truncatedConfiguration(StorageFixture fixture) throws IOException {
        List<Entry> changes = fixture.configurations(1, 5, 1);
        fixture.persist(1, "A", 0, changes);
        fixture.persist(2, "B", 5, List.of());
        requireConfigurationsAfterRestart(
                fixture,
                "configurations after a truncation",
                changes.subList(0, 4).toArray(Entry[]::new));

        fixture.persist(3, "B", 3, fixture.entries(3, 5, 3));
        requireConfigurationsAfterRestart(
                fixture, "configurations after commands took their place", changes.get(0), changes.get(1));

        Entry other = fixture.configuration(2, 4);
        fixture.persist(4, "C", 2, List.of(other));
        requireConfigurationsAfterRestart(fixture, "configurations after one was replaced", changes.get(0), other);
    }

    private static void compactedConfiguration(StorageFixture fixture) throws IOException {
        List<Entry> changes = fixture.configurations(1, 5, 1);
        fixture.persist(1, "A", 0, changes);
        fixture.awaitPersisted();
        fixture.save(fixture.meta(3, 1), "the state at 3");
        fixture.storage().compact(2);
        fixture.persist(2, "A", 0, List.of());
        requireConfigurationsAfterRestart(fixture, "configurations behind a snapshot", changes.get(3), changes.get(4));

        fixture.save(fixture.meta(4, 2), "the state of another log at 4");
        fixture.install(2, fixture.meta(4, 2), fixture.entries(5, 6, 2));
        requireConfigurationsAfterRestart(fixture, "configurations behind an installed snapshot");
    }

    private static void requireConfigurationsAfterRestart(StorageFixture fixture, String what, Entry... expected)
            throws IOException {
        fixture.awaitPersisted();
        fixture.restart();
        fixture.requireEqual(
                what,
                fixture.state().configurations(),
                Stream.of(expected)
                        .map(entry -> new RecoveredState.ConfigurationAt(
                                entry.index(), Configuration.decode(entry.payload())))
                        .toList());
    }

    private static void loads(StorageFixture fixture) {
        List<Entry> entries = fixture.entries(1, 9, 1);
        fixture.persist(1, "A", 0, entries);
        fixture.awaitPersisted();

        fixture.requireEqual("all", fixture.load(1, Long.MAX_VALUE), entries);
        fixture.requireEqual("the last", fixture.load(9, Long.MAX_VALUE), entries.subList(8, 9));
        fixture.requireEqual("one at least", fixture.load(4, 1), entries.subList(3, 4));
        long three = entries.subList(3, 6).stream().mapToLong(Entry::sizeBytes).sum();
        fixture.requireEqual("what three need", fixture.load(4, three), entries.subList(3, 6));
        fixture.requireEqual("a byte less", fixture.load(4, three - 1), entries.subList(3, 5));
    }

    private static void loadsInOrder(StorageFixture fixture) {
        fixture.persist(1, "A", 0, fixture.entries(1, 5, 1));
        fixture.awaitPersisted();
        List<Entry> others = fixture.entries(4, 6, 2);
        fixture.persist(2, "A", 4, others);

        fixture.requireEqual("entries from index 4 on", fixture.load(4, Long.MAX_VALUE), others);
    }

    private static void loadsNothing(StorageFixture fixture) {
        fixture.persist(1, "A", 0, fixture.entries(1, 3, 1));
        fixture.persist(2, "A", 2, List.of());
        fixture.awaitPersisted();

        fixture.requireEqual("what was truncated", fixture.load(2, Long.MAX_VALUE), List.of());
        fixture.requireEqual("what never was", fixture.load(90, Long.MAX_VALUE), List.of());
    }

    private static void snapshots(StorageFixture fixture) throws IOException {
        fixture.persist(1, "A", 0, fixture.entries(1, 5, 1));
        fixture.awaitPersisted();
        SnapshotMeta snapshot = fixture.meta(3, 1);

        fixture.save(snapshot, "the state at 3");

        fixture.requireEqual("content", fixture.content(snapshot), "the state at 3");
        fixture.restart();
        fixture.requireEqual("content after a restart", fixture.content(snapshot), "the state at 3");
        fixture.requireEqual("last index", fixture.state().lastIndex(), 5L);
    }

    private static void compaction(StorageFixture fixture) throws IOException {
        List<Entry> entries = fixture.entries(1, 5, 1);
        fixture.persist(1, "A", 0, entries);
        fixture.awaitPersisted();
        fixture.save(fixture.meta(3, 1), "the state at 3");
        fixture.storage().compact(3);
        List<Entry> more = fixture.entries(6, 7, 2);
        fixture.persist(2, "A", 0, more);
        fixture.awaitPersisted();

        fixture.restart();

        fixture.requireEqual("base", fixture.state().base(), fixture.meta(3, 1));
        fixture.requireEqual("last index", fixture.state().lastIndex(), 7L);
        fixture.requireEqual("entries from index 6 on", fixture.load(6, Long.MAX_VALUE), more);
        fixture.requireEqual("entries 4 and 5", fixture.load(4, Long.MAX_VALUE).subList(0, 2), entries.subList(3, 5));
        fixture.requireEqual("content", fixture.content(fixture.meta(3, 1)), "the state at 3");
    }

    /** Checks that entries stay until they are compacted: a slow peer needs them, even if a snapshot includes them. */
    private static void tail(StorageFixture fixture) throws IOException {
        List<Entry> entries = fixture.entries(1, 5, 1);
        fixture.persist(1, "A", 0, entries);
        fixture.awaitPersisted();
        fixture.save(fixture.meta(4, 1), "the state at 4");

        fixture.storage().compact(2);

        fixture.requireEqual("entries from index 3 on", fixture.load(3, Long.MAX_VALUE), entries.subList(2, 5));
        fixture.restart();
        fixture.requireEqual("base", fixture.state().base(), fixture.meta(4, 1));
        fixture.requireEqual("entries from index 5 on", fixture.load(5, Long.MAX_VALUE), entries.subList(4, 5));
    }

    private static void installation(StorageFixture fixture) throws IOException {
        fixture.persist(1, "A", 0, fixture.entries(1, 3, 1));
        fixture.awaitPersisted();
        SnapshotMeta snapshot = fixture.meta(10, 2);
        fixture.save(snapshot, "the state at 10");
        List<Entry> behind = fixture.entries(11, 12, 2);

        fixture.install(2, snapshot, behind);
        fixture.awaitPersisted();

        fixture.requireEqual("entries behind it", fixture.load(11, Long.MAX_VALUE), behind);
        fixture.restart();
        fixture.requireEqual("base", fixture.state().base(), snapshot);
        fixture.requireEqual("last index", fixture.state().lastIndex(), 12L);
        fixture.requireEqual("entries behind it after a restart", fixture.load(11, Long.MAX_VALUE), behind);
        fixture.requireEqual("content", fixture.content(snapshot), "the state at 10");
    }

    private static void pins(StorageFixture fixture) throws IOException {
        fixture.persist(1, "A", 0, fixture.entries(1, 9, 1));
        fixture.awaitPersisted();
        fixture.save(fixture.meta(3, 1), "the state at 3");
        fixture.storage().pin(fixture.meta(3, 1), true);

        fixture.save(fixture.meta(6, 1), "the state at 6");
        fixture.storage().compact(6);
        fixture.save(fixture.meta(8, 1), "the state at 8");

        fixture.requireEqual("pinned content", fixture.content(fixture.meta(3, 1)), "the state at 3");
        fixture.requireEqual("latest content", fixture.content(fixture.meta(8, 1)), "the state at 8");
        fixture.storage().pin(fixture.meta(3, 1), false);
        fixture.requireEqual("latest content", fixture.content(fixture.meta(8, 1)), "the state at 8");
    }

    private static void replacement(StorageFixture fixture) throws IOException {
        fixture.persist(1, "A", 0, fixture.entries(1, 5, 1));
        fixture.awaitPersisted();
        fixture.save(fixture.meta(3, 1), "the first copy");

        fixture.save(fixture.meta(3, 1), "the second copy");

        fixture.requireEqual("content", fixture.content(fixture.meta(3, 1)), "the second copy");
    }

    private static void failedSave(StorageFixture fixture) throws IOException {
        fixture.persist(1, "A", 0, fixture.entries(1, 5, 1));
        fixture.awaitPersisted();
        fixture.save(fixture.meta(3, 1), "the state at 3");

        fixture.failSave(fixture.meta(5, 1));

        fixture.requireEqual("content", fixture.content(fixture.meta(3, 1)), "the state at 3");
        fixture.restart();
        fixture.requireEqual("base", fixture.state().base(), fixture.meta(3, 1));
    }

    private static void lateOpening(StorageFixture fixture) throws IOException {
        fixture.save(fixture.meta(10, 2), "the state at 10");
        fixture.install(2, fixture.meta(10, 2), fixture.entries(11, 12, 2));
        fixture.awaitPersisted();

        fixture.save(fixture.meta(12, 2), "the state at 12");

        fixture.requireEqual("content", fixture.content(fixture.meta(10, 2)), "the state at 10");
    }

    private static void unknownSnapshot(StorageFixture fixture) {
        try {
            String content = fixture.content(fixture.meta(3, 1));
            throw new SimulationException("it was opened, and holds: " + content);
        } catch (IOException expected) {
            // Opening a snapshot that was never saved must fail.
        }
    }
}
