package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.wrapper.ForwardingMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

class CheckedMachineTest {
    @Test
    void a_snapshot_keeps_the_canonical_bytes_of_the_machine() throws IOException {
        Simulation cluster = Simulation.of(1).snapshotsMayDiffer().build();
        StateMachine machine = new ForwardingMachine(new EchoMachine()) {
            @Override
            public Snapshot snapshot() {
                return new Snapshot() {
                    @Override
                    public void writeTo(OutputStream out) throws IOException {
                        out.write(1);
                        out.close();
                    }

                    @Override
                    public void writeCanonicalTo(OutputStream out) throws IOException {
                        out.write(2);
                    }
                };
            }
        };
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        new CheckedMachine(cluster.server("A").checked(), cluster.checker(), machine)
                .snapshot()
                .writeCanonicalTo(bytes);

        assertThat(bytes.toByteArray()).endsWith(2);
    }
}
