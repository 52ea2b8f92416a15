package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.http.ServerSentEventStream;
import io.raftlite.node.kv.Query;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.replica.Applied;
import io.undertow.Undertow;
import io.undertow.util.SameThreadExecutor;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Waits for the deletion of keys, and sends changes to a client that does not read. */
class WatchesTest {
    private OneNode node;
    private Watches watches;

    @BeforeEach
    void start() throws Exception {
        node = OneNode.withoutPages();
        watches = new Watches(
                node.node().served(), node.machine().history(), this::read, new WatchBudget(100_000), 3_000);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private CompletableFuture<Applied> read() {
        return node.node().read(Query.load());
    }

    private long submit(String command) throws Exception {
        return node.node()
                .submit(ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8)))
                .get(60, TimeUnit.SECONDS)
                .index();
    }

    private static void await(CompletableFuture<Long> changed) throws Exception {
        changed.get(60, TimeUnit.SECONDS);
    }

    @Test
    void a_long_poll_counts_as_a_watcher_until_a_key_of_its_scope_changes() throws Exception {
        long set = submit("SET a/1=1");
        CompletableFuture<Long> changed =
                watches.waits().whenChanged(new WatchScope("a/", true), set, Duration.ofHours(1));
        submit("SET b=1");
        // Waiters are handled in order, so the first one has seen that change too.
        await(watches.waits().whenChanged(new WatchScope("b", false), set, Duration.ofHours(1)));
        assertThat(changed).isNotDone();
        Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> watches.count() == 1);

        submit("SET a/2=2");

        await(changed);
        Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> watches.count() == 0);
    }

    @Test
    void a_wait_that_has_ended_leaves_no_topic_behind() throws Exception {
        WatchTopics topics =
                (WatchTopics) assertThat(watches).extracting("topics").actual();
        CompletableFuture<Long> changed =
                watches.waits().whenChanged(new WatchScope("a", false), submit("SET a=1"), Duration.ofHours(1));
        Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> !topics.isEmpty());

        changed.cancel(false);

        Awaitility.await().atMost(60, TimeUnit.SECONDS).until(topics::isEmpty);
    }

    @Test
    void a_long_poll_ends_when_its_node_stops() throws Exception {
        long set = submit("SET a=1");
        CompletableFuture<Long> waiting =
                watches.waits().whenChanged(new WatchScope("a", false), set, Duration.ofHours(1));
        submit("SET b=1");

        node.close();

        await(waiting);
        await(watches.waits().whenChanged(new WatchScope("a", false), set, Duration.ofHours(1)));
    }

    /** A follower with a full disk hears its leader, and gets no entries. */
    @Test
    void clients_hear_that_nothing_has_changed_only_when_the_node_has_everything() throws Exception {
        Semaphore asked = new Semaphore(0);
        CompletableFuture<Void> hasAll = new CompletableFuture<>();
        Supplier<CompletableFuture<Applied>> late = () -> {
            asked.release();
            return hasAll.thenCompose(done -> read());
        };
        Watches careful =
                new Watches(node.node().served(), node.machine().history(), late, new WatchBudget(100_000), 10);
        Undertow server = serve(careful, "a");
        try (Socket client = request(server)) {
            BufferedReader response =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));

            assertThat(nextId(response)).isEqualTo(1);
            asked.acquire();
            long last = submit("SET b=1");
            hasAll.complete(null);
            assertThat(nextId(response)).isEqualTo(last);
        } finally {
            server.stop();
        }
    }

    @Test
    void a_subscription_outlasts_the_hour_after_which_a_single_watch_ends() throws Exception {
        Watches often = new Watches(
                node.node().served(), node.machine().history(), this::read, new WatchBudget(100_000), 1_000);
        BlockingQueue<ServerSentEventStream> streams = new LinkedBlockingQueue<>();
        Undertow server = serve(streams::add);
        try (Socket first = request(server);
                Socket second = request(server)) {
            assertThat(List.of(first, second)).allMatch(Socket::isConnected);
            ServerSentEventStream subscription = aged(streams.take());
            ServerSentEventStream single = aged(streams.take());

            often.open(subscription, /* isSubscription= */ true);
            often.open(single, /* isSubscription= */ false);

            Awaitility.await().atMost(60, TimeUnit.SECONDS).until(single::isOver);
            assertThat(subscription).hasFieldOrPropertyWithValue("isLast", false);
        } finally {
            server.stop();
        }
    }

    private static ServerSentEventStream aged(ServerSentEventStream stream) throws ReflectiveOperationException {
        Field begun = ServerSentEventStream.class.getDeclaredField("begunNanos");
        begun.setAccessible(true);
        begun.setLong(stream, System.nanoTime() - TimeUnit.HOURS.toNanos(2));
        return stream;
    }

    private static long nextId(BufferedReader response) throws IOException {
        String line = response.readLine();
        while (!line.startsWith("id: ")) {
            line = response.readLine();
        }
        return Long.parseLong(line.substring("id: ".length()));
    }

    /** Starts a server that responds to every request with the changes of a key. */
    private static Undertow serve(Watches watches, String key) {
        return serve(client -> watches.add(client, new WatchScope(key, false), 1, false));
    }

    private static Undertow serve(Consumer<ServerSentEventStream> begin) {
        ApiResponse response = ServerSentEventStream.response(begin);
        ApiResponse.Endless body = (ApiResponse.Endless) response.stream().orElseThrow();
        Undertow server = Undertow.builder()
                .addHttpListener(0, "localhost")
                .setHandler(exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> body.begin(exchange)))
                .build();
        server.start();
        return server;
    }

    private static Socket request(Undertow server) throws IOException {
        Socket client = new Socket();
        client.setReceiveBufferSize(4_096);
        client.connect(server.getListenerInfo().get(0).getAddress());
        client.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return client;
    }

    @Test
    void clients_that_do_not_read_are_disconnected_when_too_much_waits_for_them() throws Exception {
        Undertow server = serve(watches, "a");
        String value = "x".repeat(500_000);
        try (Socket client = request(server)) {
            assertThat(client.getInputStream().read()).isEqualTo('H');

            // More than the system buffers for a connection.
            int sent = 0;
            while (watches.count() > 0 && sent < 200) {
                submit("SET a=" + value);
                sent++;
            }

            assertThat(watches.count()).isZero();
        } finally {
            server.stop();
        }
    }

    @Test
    void a_long_poll_learns_how_long_its_key_was_quiet() throws Exception {
        long set = submit("SET a=1");
        CompletableFuture<Long> quiet =
                watches.waits().whenChanged(new WatchScope("a", false), set, Duration.ofHours(1));
        long other = submit("SET b=1");

        assertThat(watches.waits()
                        .whenChanged(new WatchScope("a", false), set, Duration.ZERO)
                        .get())
                .isEqualTo(other);
        long changed = submit("SET a=2");
        assertThat(quiet.get()).isEqualTo(changed - 1);
        assertThat(watches.waits()
                        .whenChanged(new WatchScope("a", false), set, Duration.ZERO)
                        .get())
                .isEqualTo(set);
    }
}
