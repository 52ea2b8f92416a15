package io.raftlite.sim;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The states of the reference machine of a {@link CommittedLog}, each under the index of the entry that has led to it. */
final class ReferenceStates {
    /** A state that grows with each command would otherwise need memory in the square of their number. */
    private static final long MAX_KEPT_BYTES = 16 << 20;

    private final StateMachine machine;
    private final boolean snapshotsMayDiffer;
    private final TreeMap<Long, Integer> hashes = new TreeMap<>();

    /** The latest states of a typed machine, to show a difference. */
    private final TreeMap<Long, byte[]> kept = new TreeMap<>();

    private long keptBytes;

    ReferenceStates(StateMachine machine, boolean snapshotsMayDiffer) {
        this.machine = machine;
        this.snapshotsMayDiffer = snapshotsMayDiffer;
        capture(0);
    }

    /** Records the present state of the reference machine. */
    void capture(long index) {
        if (snapshotsMayDiffer) {
            return;
        }
        byte[] state;
        try {
            state = content(machine);
        } catch (UncheckedIOException failure) {
            throw new SimulationException(String.valueOf(failure.getMessage()), failure);
        }
        hashes.put(index, Arrays.hashCode(state));
        if (MachineInvariants.typed(machine).isPresent()) {
            kept.put(index, state);
            keptBytes += state.length;
            while (keptBytes > MAX_KEPT_BYTES && kept.size() > 1) {
                keptBytes -= kept.pollFirstEntry().getValue().length;
            }
        }
    }

    /** Returns whether a machine has the state at an index, as far as that can be compared. */
    boolean isStateAt(long index, StateMachine other) {
        // An in-memory machine that is about to migrate to a database has no digest to compare.
        boolean isComparable = machine instanceof AutoCommitMachine == other instanceof DurableStateMachine;
        return snapshotsMayDiffer
                || !isComparable
                || hashes.floorEntry(index).getValue() == Arrays.hashCode(content(other));
    }

    /** Returns the first field in which a machine differs from the state at an index, after a colon; empty if that state is not kept. */
    String compare(long index, StateMachine other) {
        Map.Entry<Long, byte[]> expected = kept.floorEntry(index);
        return expected == null
                ? ""
                : MachineInvariants.formatStates(machine, content(other), expected.getValue(), " and not ");
    }

    private static byte[] content(StateMachine machine) {
        if (machine instanceof DurableStateMachine durable) {
            return MachineCalls.digest(durable);
        }
        try {
            return MachineCalls.content(machine.snapshot());
        } catch (IOException failure) {
            // This is no violation at a server, which tries again later.
            throw new UncheckedIOException("a state could not be written: " + failure, failure);
        }
    }
}
