package io.raftlite.version;

import java.io.IOException;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * What a member asks of a typed machine, beyond the methods of every state machine.
 *
 * @hidden
 */
public interface TypedProgram extends StateDigest.Source {
    /** Returns what records which member uses the object of the machine. */
    MachineUse use();

    /** Starts to check the state between commands. Call it before the first one. */
    void monitor(String member, LongSupplier nanos);

    /** Returns what prevents a snapshot, or else what a restore may change about the state, and the remedy. It has no data of the state. Thread-safe. */
    Optional<String> stateFault();

    /** Returns the {@link #stateFault} if it prevents a snapshot. */
    Optional<String> snapshotFault();

    /** Returns a hash of the present state that ignores the order in its lists and arrays; on the applier's thread. */
    long contentSum() throws IOException;

    /** Returns why the last {@link UnreadableResult} could not be encoded; on the applier's thread. */
    String resultFault();
}
