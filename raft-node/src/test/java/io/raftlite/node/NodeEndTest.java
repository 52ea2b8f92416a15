package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However a node ends, it leaves nothing running. */
class NodeEndTest {
    private static final long LIMIT_MILLIS = 20_000;
    private static final Map<String, URI> ALONE = Map.of("ending", URI.create("http://localhost:5000"));

    @TempDir
    Path data;

    private NodeConfig config() {
        return NodeConfig.builder("sums", "ending", ALONE).mounted().data(data).build();
    }

    /** Returns the threads of the node that do not end. An executor has terminated a little before its last thread. */
    private static List<Thread> threads() throws InterruptedException {
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("raft-(loop|apply|answer|task|lead|listener)-ending"))
                .toList();
        for (Thread thread : threads) {
            thread.join(LIMIT_MILLIS);
        }
        return threads.stream().filter(Thread::isAlive).toList();
    }

    @Test
    void a_thread_that_is_interrupted_closes_its_node_all_the_same() throws Exception {
        RaftNode node = RaftNode.start(config(), new Sum());
        node.submit(Sum.number(1)).get(60, TimeUnit.SECONDS);

        Thread.currentThread().interrupt();
        node.close();

        assertThat(Thread.interrupted()).as("stays interrupted").isTrue();
        assertThat(threads()).isEmpty();
        try (RaftNode next = RaftNode.start(config(), new Sum())) {
            assertThat(next.submit(Sum.number(1)).get(60, TimeUnit.SECONDS).result())
                    .isEqualTo(Sum.number(2));
        }
    }

    @Test
    void a_thread_that_is_interrupted_while_it_waits_for_a_task_ends_the_node_all_the_same() throws Exception {
        RaftNode node = RaftNode.start(config(), new Sum());
        CountDownLatch isAsked = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        CountDownLatch runs = new CountDownLatch(1);
        node.whileLeading(leadership -> {
            runs.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException over) {
                isAsked.countDown();
                released.await();
            }
        });
        assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
        Thread closing = new Thread(node::close);
        closing.start();
        assertThat(isAsked.await(60, TimeUnit.SECONDS)).isTrue();

        closing.interrupt();
        closing.join(LIMIT_MILLIS);
        released.countDown();

        assertThat(threads()).isEmpty();
    }

    /** The node must not wait for the thread that closes it. */
    @Test
    void a_callback_on_a_thread_of_the_node_may_close_it() throws Exception {
        NodeConfig config = NodeConfig.builder("sums", "ending", ALONE)
                .mounted()
                .inMemory()
                .callbackExecutor(Runnable::run)
                .build();
        CompletableFuture<Void> isReacting = new CompletableFuture<>();
        RaftNode node = RaftNode.start(config, new EmbeddedCluster.Numbers() {
            @Override
            public ByteBuffer apply(long index, ByteBuffer command) {
                isReacting.join();
                return super.apply(index, command);
            }
        });

        CompletableFuture<Boolean> isInterrupted = node.submit(Sum.number(1)).thenApply(applied -> {
            node.close();
            return Thread.interrupted();
        });
        isReacting.complete(null);

        assertThat(isInterrupted.get(60, TimeUnit.SECONDS)).isFalse();
        assertThat(threads()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void a_web_page_that_hangs_does_not_keep_the_node_from_closing(boolean isInterrupted) throws Exception {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        NodeConfig config = NodeConfig.builder("sums", "ending", Map.of("ending", address))
                .data(data)
                .build();
        CountDownLatch isAsked = new CountDownLatch(1);
        RaftNode node = RaftNode.start(
                config,
                new Sum(),
                (started, api) -> exchange -> exchange.dispatch(asked -> {
                    isAsked.countDown();
                    new CountDownLatch(1).await();
                }));
        var _ = HttpClient.newHttpClient()
                .sendAsync(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.discarding());
        assertThat(isAsked.await(60, TimeUnit.SECONDS)).isTrue();

        Thread closing = new Thread(node::close);
        closing.start();
        if (isInterrupted) {
            interruptWhileServerStops(closing);
        }
        closing.join(60_000);

        assertThat(threads()).isEmpty();
        RaftNode.start(config(), new Sum()).close();
    }

    private static void interruptWhileServerStops(Thread closing) throws InterruptedException {
        while (closing.isAlive()
                && Arrays.stream(closing.getStackTrace())
                        .noneMatch(frame -> frame.getClassName().equals(Undertow.class.getName()))) {
            closing.join(10);
        }
        closing.interrupt();
    }

    @Test
    void a_program_may_close_a_node_in_reaction_to_its_halt() throws Exception {
        RaftNode node = RaftNode.start(config(), new Sum());
        CompletableFuture<Boolean> closed = node.stopped().handle((stopped, failure) -> {
            node.close();
            return true;
        });

        node.group().engine().loop().execute(() -> {
            throw new IllegalStateException("as the test wants it");
        });

        assertThat(closed.get(60, TimeUnit.SECONDS)).isTrue();
        assertThat(threads()).isEmpty();
        assertThat(node.stopped()).isCompletedExceptionally();
    }
}
