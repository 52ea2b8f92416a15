package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.StateMachine;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * All entries that any server has committed, applied to a reference state machine. The {@link SafetyChecker} compares
 * every server with it.
 */
final class CommittedLog {
    /**
     * A committed entry, the term in which it was first seen to be committed, its command for the state machine, and
     * the result.
     */
    private record Committed(
            Entry entry, long observedTerm, Optional<ByteBuffer> command, Optional<ByteBuffer> result) {}

    private static final long NEVER_OBSERVED = Long.MAX_VALUE;

    /** The entries by index. A jump leaves a gap, whose end is here as a no-op that no server has written. */
    private final TreeMap<Long, Committed> committed = new TreeMap<>();

    private final TreeMap<Long, Configuration> configurations = new TreeMap<>();
    private final SessionModel sessions = new SessionModel();
    private final VersionModel versions;
    private final StateMachine machine;
    private final ReferenceStates states;
    private Optional<TimerChecker> timers = Optional.empty();

    /** @param snapshotsMayDiffer whether equal states may have snapshots with different bytes */
    CommittedLog(Configuration bootstrap, StateMachine machine, boolean snapshotsMayDiffer) {
        configurations.put(0L, bootstrap);
        this.machine = machine;
        this.versions = new VersionModel(machine);
        this.states = new ReferenceStates(machine, snapshotsMayDiffer);
    }

    /** Begins to check the timers of the reference machine; call it before the first command. */
    TimerChecker checkTimers() {
        timers = Optional.of(new TimerChecker(machine));
        return timers.get();
    }

    /** Checks that a machine has the timer that the commands up to an index lead to, if timers are checked. */
    void requireTimerAt(long index, StateMachine other) {
        timers.ifPresent(checker -> checker.requireTimerAt(index, other));
    }

    /** Returns whether a machine has the state that the commands up to an index lead to, as far as that can be compared. */
    boolean isStateAt(long index, StateMachine other) {
        if (index > lastIndex()) {
            return false;
        }
        if (index > 0) {
            // Refuses an index that the log has jumped over.
            var _ = at(index);
        }
        return states.isStateAt(index, other);
    }

    /** Returns how the state of a typed machine differs from the one at an index, after a colon. */
    String compareState(long index, StateMachine other) {
        return states.compare(index, other);
    }

    /** Returns how a result differs from the one at an index, after a semicolon. */
    String compare(long index, ByteBuffer other) {
        return result(index)
                .map(own -> "; it is "
                        + MachineInvariants.formatResults(
                                machine, MachineHarness.bytes(other), MachineHarness.bytes(own), " and not "))
                .orElse("");
    }

    void add(Entry entry, long observedTerm) {
        if (entry.type() == Entry.Type.CONFIGURATION) {
            configurations.put(entry.index(), Configuration.decode(entry.payload()));
        }
        Optional<ByteBuffer> command = sessions.next(entry);
        boolean rises = versions.next(entry);
        ApplyContext context = versions.contextOf(entry);
        if (rises) {
            new MachineHarness(machine, false).migrate(context);
        }
        Optional<ByteBuffer> result = command.map(bytes -> apply(context, bytes));
        boolean changes = rises || command.isPresent();
        if (changes) {
            states.capture(entry.index());
        }
        committed.put(entry.index(), new Committed(entry, observedTerm, command, result));
        if (changes && timers.isPresent()) {
            timers.get().applied(context, command);
        }
        if (announcesJump(entry)) {
            EntryId target = new EntryId(entry.payload().getLong(2 * Long.BYTES), entry.term());
            Entry end = Entry.of(target, entry.timeMillis(), Entry.Type.NO_OP, ByteBuffer.allocate(0));
            committed.put(target.index(), new Committed(end, NEVER_OBSERVED, Optional.empty(), Optional.empty()));
        }
    }

    private ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        SafetyChecker.require(
                machine.declaredVersions().isEmpty()
                        || machine.versionNeededBy(command.asReadOnlyBuffer()) <= entry.version(),
                () -> "no command is above the version in force: " + MachineInvariants.format(machine, command)
                        + " is committed at index " + entry.index() + " of version " + entry.version());
        return copy(machine.apply(entry, command.duplicate()));
    }

    VersionModel versions() {
        return versions;
    }

    /** Returns whether an entry announces a jump of the log, or repeats that. */
    static boolean announcesJump(Entry entry) {
        return entry.type() == Entry.Type.NO_OP && entry.payload().hasRemaining();
    }

    /** Returns whether an index is the end of a jump. */
    boolean isJumpTarget(long index) {
        return index > 0 && at(index).observedTerm == NEVER_OBSERVED;
    }

    /** Returns the indexes of the entries between two indexes, without these. */
    Set<Long> between(long after, long before) {
        return committed.subMap(after, false, before, false).keySet();
    }

    private Committed at(long index) {
        Committed found = committed.get(index);
        if (found == null) {
            throw new SimulationException("index " + index + " is used, although the log has jumped over it");
        }
        return found;
    }

    /** Copies a result, because a state machine may reuse its buffer. */
    private static ByteBuffer copy(ByteBuffer result) {
        return ByteBuffer.allocate(result.remaining()).put(result.duplicate()).flip();
    }

    long lastIndex() {
        return committed.isEmpty() ? 0 : committed.lastKey();
    }

    Entry entry(long index) {
        return at(index).entry;
    }

    /** Returns whether this entry is committed. */
    boolean contains(EntryId id) {
        Committed found = committed.get(id.index());
        return found != null && found.entry.id().equals(id);
    }

    /** Returns the configuration that is in effect at a committed index. */
    Configuration configurationAt(long index) {
        return configurations.floorEntry(index).getValue();
    }

    /** Returns the index of the configuration that is in effect at a committed index. */
    long configurationIndexAt(long index) {
        return configurations.floorKey(index);
    }

    Optional<ByteBuffer> command(long index) {
        return at(index).command;
    }

    /** Returns the command at an index as readable text. */
    String describe(long index) {
        return command(index)
                .map(bytes -> MachineInvariants.format(machine, bytes))
                .orElse("");
    }

    Optional<ByteBuffer> result(long index) {
        return at(index).result;
    }

    /** Returns the last entry that was seen to be committed in a term before {@code term}. */
    Optional<EntryId> lastBefore(long term) {
        for (Committed one : committed.descendingMap().values()) {
            if (one.observedTerm < term) {
                return Optional.of(one.entry.id());
            }
        }
        return Optional.empty();
    }

    /** Returns the latest configuration that is committed. */
    Configuration configuration() {
        return configurations.lastEntry().getValue();
    }

    /** Returns the index of the latest configuration that is committed. */
    long configurationIndex() {
        return configurations.lastKey();
    }

    /** Returns whether a snapshot includes only committed entries, and has the right term and configuration. */
    boolean confirms(SnapshotMeta snapshot) {
        if (snapshot.index() > lastIndex() || snapshot.index() == 0) {
            return false;
        }
        Entry last = entry(snapshot.index());
        Map.Entry<Long, Configuration> configuration = configurations.floorEntry(snapshot.index());
        return last.id().equals(snapshot.last())
                && last.timeMillis() == snapshot.timeMillis()
                && configuration.getKey() == snapshot.configurationIndex()
                && configuration.getValue().equals(snapshot.configuration());
    }
}
