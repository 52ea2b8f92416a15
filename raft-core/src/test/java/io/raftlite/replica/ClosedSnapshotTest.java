package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClosedSnapshotTest {
    private static final Snapshot OPEN = out -> new BufferedOutputStream(out).write(1);

    @Test
    void a_machine_that_leaves_its_stream_open_is_refused_with_the_line_to_add() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Replica.requireClosedSnapshots(machineWith(OPEN)))
                .withMessageContaining("out.close();");
    }

    @Test
    void a_later_snapshot_that_leaves_its_stream_open_fails() {
        assertThatIOException().isThrownBy(() -> stored(OPEN)).withMessageContaining("has not closed its stream");
    }

    @Test
    void each_part_of_a_snapshot_closes_a_stream_of_its_own() throws IOException {
        Snapshot first = Snapshot.of(new byte[] {1});
        Snapshot second = Snapshot.of(new byte[] {2});

        assertThat(stored(second.after(first))).containsExactly(1, 2);
        assertThatIOException().isThrownBy(() -> stored(second.after(OPEN)));
        assertThatIOException().isThrownBy(() -> stored(OPEN.after(first)));
    }

    @Test
    void bytes_after_the_close_fail_the_snapshot_even_if_the_machine_swallows_the_failure() {
        Snapshot late = out -> {
            out.close();
            new PrintStream(out, false, StandardCharsets.UTF_8).write(1);
        };

        assertThatIOException().isThrownBy(() -> stored(late)).withMessageContaining("second.after(first)");
    }

    @Test
    void the_trial_of_an_endless_snapshot_ends_and_releases_it() {
        AtomicInteger releases = new AtomicInteger();

        Replica.requireClosedSnapshots(machineWith(new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                while (true) {
                    out.write(new byte[4096]);
                }
            }

            @Override
            public void release() {
                releases.incrementAndGet();
            }
        }));

        assertThat(releases).hasValue(1);
    }

    private static byte[] stored(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new ReleaseOnceSnapshot(snapshot).writeTo(out);
        return out.toByteArray();
    }

    private static StateMachine machineWith(Snapshot snapshot) {
        return new Journal() {
            @Override
            Snapshot captured() {
                return snapshot;
            }
        };
    }
}
