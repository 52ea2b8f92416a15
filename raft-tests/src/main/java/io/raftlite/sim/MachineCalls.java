package io.raftlite.sim;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.Snapshot;
import io.raftlite.version.SnapshotOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Objects;

/** Calls methods of a state machine under test, and turns their exceptions into violations. */
final class MachineCalls {
    interface Action {
        void run() throws Exception;
    }

    interface Call<T> {
        T call() throws Exception;
    }

    private MachineCalls() {}

    static void run(String method, Action action) {
        var _ = call(method, () -> {
            action.run();
            return true;
        });
    }

    static <T> T call(String method, Call<T> call) {
        try {
            return Objects.requireNonNull(call.call(), "the result is null");
        } catch (SimulationException broken) {
            throw broken;
        } catch (Exception failure) {
            throw new SimulationException(method + " works on a healthy disk: it throws " + failure, failure);
        }
    }

    /** Returns the digest of the state after the last commit. */
    static byte[] digest(DurableStateMachine machine) {
        DurableStateMachine.View view = call("view", machine::view);
        try {
            return call("digest", view::digest);
        } finally {
            run("close of a view", view::close);
        }
    }

    /** Writes a snapshot, and releases it. */
    static byte[] content(Snapshot snapshot) throws IOException {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            SnapshotOutput.write(snapshot::writeTo, out);
            return out.toByteArray();
        } finally {
            snapshot.release();
        }
    }
}
