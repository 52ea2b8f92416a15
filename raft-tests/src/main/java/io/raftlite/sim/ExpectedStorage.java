package io.raftlite.sim;

import io.raftlite.Entry;
import io.raftlite.HardState;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * An independent model of what a server's disk must contain. Comparing the disk with it reveals lost or changed data.
 */
final class ExpectedStorage {
    private final SnapshotMeta bootstrap;
    private final ModelLog log = new ModelLog();
    private long commitHint;
    private HardState hardState;

    /** Starts with the current content of a disk. */
    ExpectedStorage(SimDisk disk) {
        RecoveredState state = open(disk);
        SnapshotMeta base = state.base();
        bootstrap = base.index() == 0 ? base : SnapshotMeta.birth(base.configuration());
        hardState = state.hardState();
        long count = state.lastIndex() - base.index();
        List<Entry> all = count == 0 ? List.of() : read(disk, base.index() + 1, Long.MAX_VALUE);
        SafetyChecker.require(all.size() == count, "the disk holds " + all.size() + " entries of " + count);
        log.startAt(base.last(), all);
    }

    ExpectedStorage(ExpectedStorage other) {
        bootstrap = other.bootstrap;
        set(other);
    }

    /** Recovers the state on a disk; an I/O error fails the run. */
    static RecoveredState open(SimDisk disk) {
        try {
            return disk.recover();
        } catch (IOException failure) {
            throw new SimulationException("the disk does not open: " + failure, failure);
        }
    }

    /** Returns the error with which a damaged disk refuses to open; fails the run if it opens. */
    static String refusal(SimDisk disk) {
        try {
            disk.recover();
        } catch (IOException refused) {
            return String.valueOf(refused.getMessage());
        }
        throw new SimulationException("the disk opens, though a bit of what was durable has flipped");
    }

    private static List<Entry> read(SimDisk disk, long from, long maxBytes) {
        try {
            return disk.load(from, maxBytes);
        } catch (IOException failure) {
            throw new SimulationException("the disk does not read: " + failure, failure);
        }
    }

    /** Reads from a disk, and checks that the result is what was written. */
    List<Entry> read(SimDisk disk, Ready.Load load) {
        List<Entry> loaded = read(disk, load.from(), load.maxBytes());
        List<Entry> written = log.load(load.from(), Long.MAX_VALUE);
        SafetyChecker.require(
                loaded.isEmpty() == written.isEmpty()
                        && loaded.size() <= written.size()
                        && written.subList(0, loaded.size()).equals(loaded),
                "the disk reads something else than was written at " + load);
        return loaded;
    }

    HardState hardState() {
        return hardState;
    }

    /** Returns the commit hint of the last write; 0 before the first one. */
    long commitHint() {
        return commitHint;
    }

    ModelLog log() {
        return log;
    }

    void add(Ready.Persist persist) {
        hardState = persist.hardState();
        commitHint = persist.commitHint();
        log.change(persist);
    }

    final void set(ExpectedStorage other) {
        hardState = other.hardState;
        log.set(other.log);
    }

    /** Returns the snapshot on which a server would start. */
    SnapshotMeta base(Iterable<SnapshotMeta> snapshots) {
        return log.base(bootstrap, snapshots);
    }

    /** Returns the index of the latest configuration, in log or snapshot. */
    long configurationIndex(Iterable<SnapshotMeta> snapshots) {
        long latest = log.configurationIndex();
        return latest > 0 ? latest : base(snapshots).configurationIndex();
    }

    /** Returns whether a recovered state is what a correct disk would return. */
    boolean matches(RecoveredState state, Iterable<SnapshotMeta> snapshots) {
        if (log.term(state.base().index()) != state.base().last().term()) {
            return false;
        }
        RecoveredState own = log.recovered(hardState, 0, base(snapshots));
        if (!hardState.equals(state.hardState())
                || !own.base().equals(state.base())
                || own.lastIndex() != state.lastIndex()
                || !own.configurations().equals(state.configurations())
                || !own.termStarts().equals(state.termStarts())) {
            return false;
        }
        List<?> tail = state.tail();
        List<?> all = new ArrayList<>(log.entries());
        return tail.size() <= all.size()
                && all.subList(all.size() - tail.size(), all.size()).equals(tail);
    }
}
