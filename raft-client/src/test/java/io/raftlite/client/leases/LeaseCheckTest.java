package io.raftlite.client.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The timer that notices when a lease has expired. */
// Awaitility would report the uncaught error in any test that waits beside this one.
@Tag("jvm")
class LeaseCheckTest {
    private static final String PATH = "/api/v1/leases";

    /** Fails the first check that uses it. */
    private static final class ShortOfMemory extends LinkedHashSet<LeaseState> {
        private static final long serialVersionUID = 1;

        private final AtomicBoolean hasFailed = new AtomicBoolean();

        @Override
        public boolean removeIf(Predicate<? super LeaseState> filter) {
            if (!hasFailed.getAndSet(true)) {
                throw new OutOfMemoryError("a test");
            }
            return super.removeIf(filter);
        }
    }

    @Test
    void a_holder_is_notified_of_its_loss_although_a_check_has_failed() throws ReflectiveOperationException {
        try (FakeNode node = new FakeNode()
                        .on(PATH, new Response(200, "{\"lease\":\"x\",\"index\":4}"))
                        .silentFor(PATH + "/renew");
                RaftClient client = FakeNode.connect(node.url())) {
            Field shared = LeaseRenewer.class.getDeclaredField("shared");
            shared.setAccessible(true);
            ShortOfMemory failing = new ShortOfMemory();
            shared.set(Handles.renewerOf(client), failing);
            CompletableFuture<Void> lost = new CompletableFuture<>();

            client.lease(Duration.ofSeconds(1)).onLost(() -> lost.complete(null));

            assertThat(lost).succeedsWithin(Duration.ofMinutes(1));
        }
    }
}
