package io.raftlite.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.RaftException;
import io.raftlite.node.backup.RestoreProtocol.Outcome;
import io.raftlite.node.calls.OutOfResourceErrors;
import io.raftlite.replica.Applied;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class RestoreSenderTest {
    private final RaftException busy = new RaftException.Overloaded("the disk is slow");

    /** Has memory for a few commands, each until its sender has seen the result. */
    private static final class SmallNode implements RestoreSubmitter {

        private int open;
        private int applied;
        private int refused;

        @Override
        public CompletableFuture<Applied> submit(ByteBuffer command) {
            if (open == 3) {
                refused++;
                return CompletableFuture.failedFuture(new RaftException.Overloaded("its calls take all their memory"));
            }
            open++;
            long index = ++applied;
            return new CompletableFuture<>() {
                @Override
                public Applied get() throws InterruptedException, ExecutionException {
                    open -= complete(new Applied(Outcome.ACCEPTED.encode(), index, 1)) ? 1 : 0;
                    return super.get();
                }
            };
        }
    }

    /** Restores one chunk at a leader that refuses it until the sender has paused so often. */
    private static long restoreAfter(int pauses, RaftException refusal) throws IOException {
        RestoreSubmitter leader = new RestoreSubmitter() {
            private int paused;
            private long index;

            @Override
            public CompletableFuture<Applied> submit(ByteBuffer command) {
                return command.remaining() > RestoreProtocol.CHUNK_BYTES && paused < pauses
                        ? CompletableFuture.failedFuture(refusal)
                        : CompletableFuture.completedFuture(new Applied(Outcome.ACCEPTED.encode(), ++index, 1));
            }

            @Override
            public void backOff() {
                paused++;
            }
        };
        byte[] backup = new byte[RestoreProtocol.CHUNK_BYTES];
        return new RestoreSender(leader, restore -> Optional.empty())
                .restore(
                        new ByteArrayInputStream(backup),
                        RestoreProtocol.begin(backup.length),
                        0,
                        ByteBuffer.allocate(0),
                        List.of());
    }

    @Test
    void a_chunk_waits_until_a_busy_leader_admits_it() throws IOException {
        assertThat(restoreAfter(RestoreSender.MAX_ATTEMPTS - 1, busy)).isEqualTo(3);
    }

    @Test
    void a_chunk_waits_neither_without_limit_nor_for_a_full_disk() {
        assertThatThrownBy(() -> restoreAfter(RestoreSender.MAX_ATTEMPTS, busy)).isSameAs(busy);
        assertThatThrownBy(() -> restoreAfter(1, OutOfResourceErrors.DISK)).isSameAs(OutOfResourceErrors.DISK);
    }

    @Test
    void a_node_without_memory_for_all_chunks_in_flight_gets_fewer() throws IOException {
        SmallNode node = new SmallNode();
        byte[] backup = new byte[40 * RestoreProtocol.CHUNK_BYTES];

        long index = new RestoreSender(node, restore -> Optional.empty())
                .restore(
                        new ByteArrayInputStream(backup),
                        RestoreProtocol.begin(backup.length),
                        0,
                        ByteBuffer.allocate(0),
                        List.of());

        assertThat(index).as("the begin, the chunks, and the end").isEqualTo(42);
        assertThat(node.refused).isBetween(1, 10);
    }
}
