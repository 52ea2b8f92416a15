package io.raftlite.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.backup.RestoreProtocol.Outcome;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.sim.Lots;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of restores come late, twice and out of order. Only the next chunk of the latest restore may take effect, or a drop that
 * names its last command. The backups of simulated nodes have one chunk, so those runs reach none of this. {@code -Draft.first=N} sets
 * the first seed.
 */
class LateRestoreCommandsTest {
    private static final int SEEDS = 200;
    private static final int STEPS = 100;
    private static final int CHUNK_BYTES = 2;

    /**
     * A command that was made at some time, and may arrive at any later one.
     *
     * @param restore of a chunk; 0 for a drop
     * @param number of a chunk in its backup; for a drop, the index that it names
     */
    private record Sent(ByteBuffer command, long restore, long number) {}

    @TempDir
    private Path directory;

    @Test
    @Tag("long")
    @Tag("search")
    void only_the_next_command_of_the_latest_restore_takes_effect() throws IOException {
        long first = Long.getLong("raft.first", 1);
        for (long seed = first; seed < first + SEEDS; seed++) {
            new Run(seed).run();
        }
    }

    private final class Run {
        private final long seed;
        private final Lots random;
        private final List<Sent> sent = new ArrayList<>();
        private RestorableMachine machine = new RestorableMachine("A", new Notes(), directory, false);
        private long index;
        private String state = "";

        /** The index of the command that has begun the open restore; 0 if there is none. */
        private long open;

        private String backup = "";
        private int received;
        private long lastIndex;

        private Run(long seed) {
            this.seed = seed;
            this.random = new Lots(seed, "restores");
        }

        private void run() throws IOException {
            begin();
            for (int step = 0; step < STEPS; step++) {
                switch ((int) random.between(0, 19)) {
                    case 0 -> begin();
                    case 1 -> sent.add(new Sent(RestoreProtocol.drop(lastIndex), 0, lastIndex));
                    case 2 -> write();
                    case 3 -> restart();
                    default -> deliver(random.oneOf(random.happens(0.6) ? latest() : sent));
                }
                assertThat(Notes.text(machine.query(0, ByteBuffer.allocate(0))))
                        .as("the state at index %d of seed %d", index, seed)
                        .isEqualTo(state);
            }
            machine.close();
        }

        private List<Sent> latest() {
            return sent.subList(Math.max(0, sent.size() - 5), sent.size());
        }

        /** The last chunk is empty, as that of a {@link RestoreSender} is. */
        private void begin() {
            int chunks = (int) random.between(1, 3);
            backup = Long.toString(random.between(100_000, 999_999)).substring(0, chunks * CHUNK_BYTES);
            var _ = apply(RestoreProtocol.begin(backup.length()));
            open = index;
            lastIndex = index;
            received = 0;
            for (int number = 0; number <= chunks; number++) {
                int position = number * CHUNK_BYTES;
                byte[] bytes = Notes.bytes(
                                backup.substring(position, Math.min(backup.length(), position + CHUNK_BYTES)))
                        .array();
                sent.add(new Sent(RestoreProtocol.chunk(open, position, bytes, number == chunks), open, number));
            }
        }

        private void deliver(Sent one) {
            boolean isDrop = one.restore == 0;
            boolean isDue =
                    open != 0 && (isDrop ? one.number == lastIndex : one.restore == open && one.number == received);

            assertThat(Outcome.decode(apply(one.command.duplicate())))
                    .as("the result at index %d of seed %d", index, seed)
                    .isEqualTo(isDue ? Outcome.ACCEPTED : Outcome.OBSOLETE);

            if (!isDue) {
                return;
            }
            lastIndex = index;
            if (isDrop) {
                open = 0;
            } else if (received++ == backup.length() / CHUNK_BYTES) {
                state = backup;
                open = 0;
            }
        }

        private void write() {
            var _ = apply(Notes.bytes("."));
            state += ".";
        }

        private ByteBuffer apply(ByteBuffer command) {
            return machine.apply(new ApplyContext(++index, 0, 1), command);
        }

        private void restart() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            Snapshot snapshot = machine.snapshot();
            snapshot.writeTo(bytes);
            snapshot.release();
            machine.close();
            machine = new RestorableMachine("A", new Notes(), directory, false);
            machine.restore(new ByteArrayInputStream(bytes.toByteArray()));
        }
    }
}
