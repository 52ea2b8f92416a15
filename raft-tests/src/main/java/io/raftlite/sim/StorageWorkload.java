package io.raftlite.sim;

import io.raftlite.Entry;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives a storage what a follower of changing leaders would, and compares each restart with a {@link ModelLog}. It reaches the
 * combinations that no rule of {@link StorageContract} names.
 */
final class StorageWorkload {
    private static final int REPORTED_STEPS = 8;
    private static final List<String> VOTES = List.of("A", "B", "C");

    private final StorageFixture fixture;
    private final ModelLog log;
    private final Lots random;
    private final List<String> steps = new ArrayList<>();
    private HardState hardState = new HardState(1, NodeId.NONE);
    private SnapshotMeta snapshot;

    private StorageWorkload(StorageFixture fixture, long seed) {
        this.random = new Lots(seed, "storage");
        this.fixture = fixture;
        this.log = fixture.written();
        this.snapshot = fixture.state().base();
    }

    /** @param maxSteps the most writes and snapshots between two restarts */
    static void run(StorageFixture fixture, long seed, int restarts, int maxSteps) throws IOException {
        StorageWorkload workload = new StorageWorkload(fixture, seed);
        for (int i = 0; i < restarts; i++) {
            workload.runProcess(maxSteps);
        }
    }

    private void runProcess(int maxSteps) throws IOException {
        steps.clear();
        append(0, random.between(1, 4));
        for (long left = random.between(0, maxSteps - 1L); left > 0; left--) {
            switch ((int) random.between(0, 9)) {
                case 0, 1, 2 -> truncate();
                case 3 -> vote();
                case 4, 5 -> save();
                case 6 -> install();
                default -> append(0, random.between(1, 6));
            }
            // A load may make a storage write what it has held back, so most steps have none.
            if (random.happens(0.15)) {
                fixture.awaitPersisted();
                requireEntries();
            }
        }
        fixture.awaitPersisted();
        steps.add("a restart");
        fixture.restart();
        requireState();
        requireEntries();
    }

    private void append(long truncateFrom, long count) {
        long first = truncateFrom > 0 ? truncateFrom : log.lastIndex() + 1;
        steps.add("a write of " + count + " entries from index " + first);
        fixture.persist(hardState, snapshot.index(), truncateFrom, entries(first, count));
    }

    private List<Entry> entries(long first, long count) {
        long term = hardState.term();
        List<Entry> entries = new ArrayList<>();
        for (long index = first; index < first + count; index++) {
            entries.add(
                    random.happens(0.4)
                            ? fixture.configuration(index, term)
                            : fixture.entry(index, term, "x".repeat((int) random.between(1, 200))));
        }
        return entries;
    }

    private void nextTerm(String votedFor) {
        hardState = new HardState(hardState.term() + 1, NodeId.of(votedFor));
    }

    private void vote() {
        nextTerm(random.oneOf(VOTES));
        append(0, 0);
    }

    private void truncate() {
        if (log.lastIndex() > snapshot.index()) {
            nextTerm(random.oneOf(VOTES));
            append(random.between(snapshot.index() + 1, log.lastIndex()), random.between(0, 4));
        }
    }

    private void save() {
        if (log.lastIndex() == snapshot.index()) {
            return;
        }
        fixture.awaitPersisted();
        long before = snapshot.index();
        long index = random.happens(0.5) ? log.lastIndex() : random.between(before + 1, log.lastIndex());
        long compacted = random.happens(0.7) ? index : random.between(before, index);
        steps.add("a snapshot at " + index + " with a compaction to " + compacted);
        snapshot = fixture.meta(index, log.term(index));
        fixture.save(snapshot, content());
        // The compaction finds other work in flight: new entries, and a load for a slow peer.
        for (long left = random.between(0, 3); left > 0; left--) {
            append(0, random.between(1, 6));
        }
        if (random.happens(0.5)) {
            var _ = fixture.beginLoad(before + 1, Long.MAX_VALUE);
        }
        fixture.storage().compact(compacted);
    }

    /** The snapshot of a new leader ends within this log, or beyond it. */
    private void install() throws IOException {
        fixture.awaitPersisted();
        nextTerm("A");
        snapshot = fixture.meta(random.between(snapshot.index() + 1, log.lastIndex() + 3), hardState.term());
        steps.add("an installed snapshot at " + snapshot.index());
        fixture.save(snapshot, content());
        fixture.install(hardState.term(), snapshot, entries(snapshot.index() + 1, random.between(0, 2)));
        fixture.awaitPersisted();
        require("content", fixture.content(snapshot), content());
    }

    private String content() {
        return "the state at " + snapshot.last();
    }

    private void requireState() throws IOException {
        RecoveredState state = fixture.state();
        RecoveredState expected = log.recovered(hardState, 0, snapshot);
        require("term and vote", state.hardState(), hardState);
        require("base", state.base(), snapshot);
        require("last index", state.lastIndex(), expected.lastIndex());
        require("terms", state.termStarts(), expected.termStarts());
        require("configurations", state.configurations(), expected.configurations());
        fixture.requireTail(log.entries());
        if (snapshot.index() > 0) {
            require("content", fixture.content(snapshot), content());
        }
    }

    /** A storage may return fewer entries than would fit, so only the first ones of each load are compared. */
    private void requireEntries() {
        for (long from = snapshot.index() + 1; from <= log.lastIndex(); ) {
            List<Entry> loaded = fixture.load(from, Long.MAX_VALUE);
            List<Entry> expected = log.load(from, Long.MAX_VALUE);
            int count = Math.max(1, Math.min(loaded.size(), expected.size()));
            require("entries from index " + from + " on", loaded, expected.subList(0, count));
            from += count;
        }
    }

    private void require(String what, Object is, Object must) {
        fixture.requireEqual(
                what + " after "
                        + String.join(", ", steps.subList(Math.max(0, steps.size() - REPORTED_STEPS), steps.size())),
                is,
                must);
    }
}
