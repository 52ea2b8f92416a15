package io.raftlite.replica;

import io.raftlite.version.SnapshotOutput;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The state of a state machine at one moment, which can be written while the state machine continues.
 *
 * <p>Captured on the applier's thread, and written once, on another thread.
 */
public interface Snapshot {
    /** Returns the snapshot of a state that is one array, which must not change afterwards. */
    static Snapshot of(byte[] state) {
        return out -> {
            try (out) {
                out.write(state);
            }
        };
    }

    /**
     * Writes everything that {@link StateMachine#restore} needs, and closes {@code out}. If you wrap {@code out} in another stream, close
     * that one, so that it writes its last bytes. A snapshot whose stream stays open does not count, and its machine is refused at its start.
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

    /** Returns a snapshot that writes {@code prefix} before this one, and releases both. Each of the two gets a stream of its own to close. */
    default Snapshot after(Snapshot prefix) {
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                SnapshotOutput.write(prefix::writeTo, out);
                SnapshotOutput.write(Snapshot.this::writeTo, out);
                out.close();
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
