package io.raftlite.sim.explore;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Outdated;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The immutable state of one explored server's disk: its durable and its unfinished writes. After a crash, the durable
 * ones and any prefix of the unfinished ones remain.
 *
 * @param hardState the durable term and vote
 * @param commitHint the durable commit index
 * @param durable the durable log
 * @param pending the unfinished writes, in order
 * @param written the log after all of them
 * @param outdated the proof that this disk is outdated, which is durable at once
 */
record DiskState(
        HardState hardState,
        long commitHint,
        List<Entry> durable,
        List<Ready.Persist> pending,
        List<Entry> written,
        Optional<Outdated> outdated) {

    static DiskState of(HardState hardState, List<Entry> log) {
        return new DiskState(hardState, 0, log, List.of(), log, Optional.empty());
    }

    DiskState with(Optional<Outdated> proof) {
        return proof.equals(outdated) ? this : new DiskState(hardState, commitHint, durable, pending, written, proof);
    }

    /** Leaves out the proof, which the hash of the core has. */
    long hash() {
        long hash = Hash.with(Hash.of(hardState.votedFor()), hardState.term());
        hash = Hash.with(Hash.with(hash, commitHint), Hash.of(durable));
        for (Ready.Persist persist : pending) {
            HardState next = persist.hardState();
            hash = Hash.with(Hash.with(hash, next.term()), Hash.of(next.votedFor()));
            hash = Hash.with(Hash.with(hash, persist.commitHint()), persist.truncateFrom());
            hash = Hash.with(hash, Hash.of(persist.entries()));
        }
        return hash;
    }

    /**
     * Returns this disk with one more pending write; checks that the term does not fall and the vote does not change.
     */
    DiskState write(Ready.Persist persist) {
        HardState before =
                pending.isEmpty() ? hardState : pending.get(pending.size() - 1).hardState();
        HardState next = persist.hardState();
        StepChecker.require(next.term() >= before.term(), "the term on disk never falls", persist);
        StepChecker.require(
                next.term() > before.term()
                        || before.votedFor().isNone()
                        || before.votedFor().equals(next.votedFor()),
                "a vote on disk stands for its term",
                persist);
        List<Ready.Persist> more = new ArrayList<>(pending);
        more.add(persist);
        return new DiskState(hardState, commitHint, durable, more, changed(written, persist), outdated);
    }

    /** Makes the oldest {@code count} writes durable. */
    DiskState persist(int count) {
        List<Entry> log = durable;
        for (Ready.Persist persist : pending.subList(0, count)) {
            log = changed(log, persist);
        }
        Ready.Persist last = pending.get(count - 1);
        List<Ready.Persist> later = List.copyOf(pending.subList(count, pending.size()));
        return new DiskState(last.hardState(), last.commitHint(), log, later, written, outdated);
    }

    /** Returns the disk after a crash in which the oldest {@code survivors} of the unfinished writes survive. */
    DiskState crash(int survivors) {
        DiskState kept = survivors == 0 ? this : persist(survivors);
        return new DiskState(kept.hardState, kept.commitHint, kept.durable, List.of(), kept.durable, outdated);
    }

    private static List<Entry> changed(List<Entry> log, Ready.Persist persist) {
        StepChecker.require(persist.install().isEmpty(), "no snapshot is installed where none is taken", persist);
        List<Entry> changed = log;
        if (persist.truncateFrom() > 0 && persist.truncateFrom() <= log.size()) {
            changed = log.subList(0, (int) persist.truncateFrom() - 1);
        }
        changed = new ArrayList<>(changed);
        for (Entry entry : persist.entries()) {
            StepChecker.require(entry.index() == changed.size() + 1, "a write leaves no gap", persist);
            changed.add(entry);
        }
        return changed;
    }

    static boolean holds(List<Entry> log, EntryId id) {
        return id.index() <= log.size() && log.get((int) id.index() - 1).term() == id.term();
    }

    /** Returns the state that a server recovers from this disk, in a cluster with this initial state. */
    RecoveredState recovered(SnapshotMeta bootstrap) {
        List<EntryId> starts = new ArrayList<>();
        List<RecoveredState.ConfigurationAt> configurations = new ArrayList<>();
        long term = -1;
        for (Entry entry : durable) {
            if (entry.term() != term) {
                starts.add(entry.id());
                term = entry.term();
            }
            if (entry.type() == Entry.Type.CONFIGURATION) {
                Configuration configuration = Configuration.decode(entry.payload());
                configurations.add(new RecoveredState.ConfigurationAt(entry.index(), configuration));
            }
        }
        return new RecoveredState(hardState, commitHint, bootstrap, configurations, starts, durable.size(), durable);
    }
}
