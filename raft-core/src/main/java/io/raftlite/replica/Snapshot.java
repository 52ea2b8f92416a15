package io.raftlite.replica;

import java.io.IOException;
import java.io.OutputStream;

/**
 * The state of a state machine at one moment, which can be written while the state machine continues.
 *
 * <p>Captured on the applier's thread, and written once, on another thread.
 */
public interface Snapshot {
    /**
     * Writes everything that {@link StateMachine#restore} needs; {@code out} need not be closed.
     *
     * <p><b>If you wrap {@code out} in a stream that buffers, flush or finish that stream before you return</b>, as with a {@code
     * BufferedOutputStream}, a {@code Writer} or a {@code GZIPOutputStream}. The member cannot notice that bytes are missing. It replaces its log
     * with the incomplete snapshot, and the data is lost at the next start. {@code io.raftlite.sim.StateMachineContract} of raft-tests finds
     * this mistake.
     */
    void writeTo(OutputStream out) throws IOException;

    /**
     * Writes the bytes by which members compare their states; called instead of {@link #writeTo}, whose bytes it writes by
     * default. Override it if those may differ between members with the same data, because a member that differs from most
     * others halts.
     */
    default void writeCanonicalTo(OutputStream out) throws IOException {
        writeTo(out);
    }

    /** Frees what holds the state, such as a read transaction. Called once, on any thread, also if nothing was written. */
    default void release() {}

    /** Returns a snapshot that writes {@code prefix} before this one, and releases this one. */
    default Snapshot after(Snapshot prefix) {
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                prefix.writeTo(out);
                Snapshot.this.writeTo(out);
            }

            @Override
            public void release() {
                try {
                    prefix.release();
                } finally {
                    Snapshot.this.release();
                }
            }
        };
    }
}
