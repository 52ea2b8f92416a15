package io.raftlite.node.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.replica.Applied;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jvm")
class ResultRelayTest {
    @Test
    void a_result_is_forwarded_once_and_not_retained() {
        List<Long> reported = new ArrayList<>();
        Queue<CompletableFuture<Applied>> waiting = new ArrayDeque<>(List.of(new CompletableFuture<>()));
        var _ = waiting.element().thenAccept(applied -> reported.add(applied.index()));
        ResultRelay relay = new ResultRelay(waiting.element());

        assertThat(relay.complete(new Applied(ByteBuffer.allocate(0), 7, 1))).isTrue();
        assertThat(relay.complete(new Applied(ByteBuffer.allocate(0), 8, 1))).isFalse();
        assertThat(relay.completeExceptionally(new IllegalStateException("late")))
                .isFalse();

        assertThat(reported).containsExactly(7L);
        WeakReference<CompletableFuture<Applied>> held = new WeakReference<>(waiting.remove());
        while (held.get() != null) {
            System.gc();
        }
        assertThat(relay.isDone()).isFalse();
    }
}
