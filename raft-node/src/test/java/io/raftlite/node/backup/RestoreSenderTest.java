package io.raftlite.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.RaftException;
import io.raftlite.node.backup.RestoreProtocol.Outcome;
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

    @Test
    void a_node_without_memory_for_all_chunks_in_flight_gets_fewer() throws IOException {
        SmallNode node = new SmallNode();
        byte[] backup = new byte[40 * RestoreProtocol.CHUNK_BYTES];

        long index = new RestoreSender(node, restore -> Optional.empty())
                .restore(new ByteArrayInputStream(backup), RestoreProtocol.begin(backup.length), 0, List.of());

        assertThat(index).as("the begin, the chunks, and the end").isEqualTo(42);
        assertThat(node.refused).isBetween(1, 10);
    }
}
