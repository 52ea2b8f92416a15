package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Consistency;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.ReadOptions;
import io.raftlite.client.TypedAnswer;
import io.raftlite.client.TypedClient;
import io.raftlite.client.Watch;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.testing.StoreExtension;
import io.raftlite.typed.ReadOnlyQuery;
import io.raftlite.typed.TypedMachine;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A typed machine from other processes: watches, JSON and indexes. */
class ControlPlaneTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    sealed interface Command {}

    record Assign(String worker, long shard) implements Command {
        Assign {
            if (worker.isEmpty()) {
                throw new IllegalStateException("a worker has a name");
            }
        }
    }

    @ReadOnlyQuery
    record ShardOf(String worker) implements Command {}

    static final class Plane extends TypedMachine<Command, Long, TreeMap<String, Long>> {
        private final AtomicInteger queries;
        private TreeMap<String, Long> shards = new TreeMap<>();

        Plane(AtomicInteger queries) {
            this.queries = queries;
        }

        @Override
        protected Long apply(Command command) {
            Assign assign = (Assign) command;
            return shards.merge(assign.worker, assign.shard, Long::sum);
        }

        @Override
        protected Long query(Command query) {
            queries.incrementAndGet();
            long shard = shards.getOrDefault(((ShardOf) query).worker, 0L);
            if (shard < 0) {
                throw new IllegalArgumentException("the worker is retired");
            }
            return shard;
        }

        @Override
        protected TreeMap<String, Long> state() {
            return shards;
        }

        @Override
        protected void restore(TreeMap<String, Long> state) {
            shards = state;
        }
    }

    private final AtomicInteger queries = new AtomicInteger();

    @RegisterExtension
    final StoreExtension node = new StoreExtension(() -> new Plane(queries));

    private final RaftClient client = node.client().build();
    private final TypedClient<Command, Long> plane = typed(client);
    private final BlockingQueue<Long> results = new LinkedBlockingQueue<>();
    private final HttpClient http = HttpClient.newHttpClient();

    @AfterEach
    void close() {
        client.close();
        http.shutdownNow();
    }

    private TypedClient<Command, Long> typed(RaftClient through) {
        Plane codecs = new Plane(queries);
        return through.typed(codecs.commands()::encode, codecs.results()::decode);
    }

    private Long next() throws InterruptedException {
        return results.poll(WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    private CompletableFuture<HttpResponse<String>> post(String path, String json, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        node.url().resolve("/api/v1/machine/").resolve(path))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(BodyPublishers.ofString(json.replace('\'', '"')));
        return http.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    @Test
    void a_watch_reports_the_present_result_and_then_only_new_ones() throws Exception {
        try (Watch watch = plane.watch(new ShardOf("ann"), results::add)) {
            assertThat(next()).isZero();
            for (long shard = 1; shard <= 3; shard++) {
                plane.submit(new Assign("bob", 1)).join();
                long index = plane.submitIndexed(new Assign("ann", 1)).join().index();

                assertThat(next()).isEqualTo(shard);
                watch.await(index, WAIT);
            }

            watch.await(plane.submitIndexed(new Assign("bob", 1)).join().index(), WAIT);
            assertThat(results).isEmpty();
        }
    }

    @Test
    void unrelated_commands_reach_no_waiting_client() {
        AtomicInteger tests = new AtomicInteger();
        CompletableFuture<Long> wait =
                plane.awaitState(new ShardOf("ann"), shard -> tests.incrementAndGet() > 0 && shard == 1, WAIT);
        await().atMost(WAIT).until(() -> tests.get() == 1);
        long begunNanos = System.nanoTime();

        for (int i = 0; i < 50; i++) {
            int before = queries.get();
            plane.submit(new Assign("bob", 1)).join();
            await().atMost(WAIT).pollInterval(Duration.ofMillis(1)).until(() -> queries.get() > before);
        }
        plane.submit(new Assign("ann", 1)).join();

        assertThat(wait).succeedsWithin(WAIT).isEqualTo(1L);
        long timeouts = Duration.ofNanos(System.nanoTime() - begunNanos).toSeconds() / 3 + 1;
        assertThat(tests.get()).isLessThanOrEqualTo(2 + (int) timeouts);
    }

    @Test
    void a_node_runs_a_bounded_number_of_waiting_queries() {
        List<Watch> watches = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            watches.add(plane.watch(new ShardOf("worker " + i), _ -> {}));
        }
        long begunNanos = System.nanoTime();
        queries.set(0);

        for (int i = 0; i < 500; i++) {
            plane.submit(new Assign("bob", 1)).join();
        }

        assertThat((long) queries.get())
                .isLessThanOrEqualTo(400
                        + 2 * Duration.ofNanos(System.nanoTime() - begunNanos).toMillis());
        watches.forEach(Watch::close);
    }

    @Test
    @Tag("long")
    void a_watch_outlives_an_outage_and_a_refusal_and_ends_with_its_client() throws Exception {
        RaftClient hasty = node.client().timeout(Duration.ofSeconds(2)).build();
        Watch watch = typed(hasty).watch(new ShardOf("ann"), results::add);
        assertThat(next()).isZero();

        node.cutOff(hasty);
        plane.submit(new Assign("ann", 1)).join();
        await().atMost(WAIT).until(() -> watch.age().toSeconds() >= 7);
        node.heal();
        assertThat(next()).isOne();

        int before = queries.get();
        plane.submit(new Assign("ann", -2)).join();
        await().atMost(WAIT).until(() -> queries.get() >= before + 4);
        plane.submit(new Assign("ann", 3)).join();
        assertThat(next()).isEqualTo(2);

        assertThat(watch.failure()).isNotDone();
        hasty.close();
        assertThat(watch.failure())
                .succeedsWithin(WAIT)
                .extracting(RaftClientException::code)
                .isEqualTo("closed");
    }

    @Test
    void a_watch_of_a_query_that_the_machine_refuses_does_not_begin() {
        plane.submit(new Assign("ann", -1)).join();

        assertThatThrownBy(() -> plane.watch(new ShardOf("ann"), results::add))
                .isInstanceOf(RaftClientException.InvalidCommand.class)
                .hasMessageContaining("retired");
    }

    @Test
    void a_wait_reads_once_more_before_it_fails() {
        assertThat(plane.awaitState(new ShardOf("ann"), _ -> false, Duration.ofSeconds(1)))
                .failsWithin(WAIT);

        assertThat(queries).hasValueGreaterThanOrEqualTo(2);
    }

    @Test
    @Tag("long")
    void a_wait_reads_once_more_if_its_timeout_passes_while_a_confirmation_is_on_the_way() {
        try (RaftClient distant = node.client().build()) {
            node.slowDown(Duration.ofMillis(500));
            typed(distant).read(new ShardOf("ann")).join();
            queries.set(0);

            // The read takes half a second, and the first poll three and a half.
            assertThat(typed(distant).awaitState(new ShardOf("ann"), _ -> false, Duration.ofMillis(3_750)))
                    .failsWithin(WAIT);

            assertThat(queries).hasValueGreaterThanOrEqualTo(2);
        }
    }

    @Test
    @Tag("long")
    void a_watch_reaches_an_index_that_is_no_command() {
        try (Watch watch = plane.watch(new ShardOf("ann"), results::add)) {
            assertThat(post("../sessions", "").join().statusCode()).isLessThan(300);
            long index = plane.readIndexed(new ShardOf("ann"), new ReadOptions(Consistency.LINEARIZABLE, 0))
                    .join()
                    .index();

            watch.await(index, WAIT);
        }
    }

    @Test
    void a_typed_result_has_its_index() {
        TypedAnswer<Long> first =
                plane.submitIndexed(new Assign("ann", 5), "once").join();

        assertThat(plane.submitIndexed(new Assign("ann", 5), "once").join()).isEqualTo(first);
        assertThat(plane.readIndexed(new ShardOf("ann"), new ReadOptions(Consistency.STALE, first.index()))
                        .join())
                .isEqualTo(new TypedAnswer<>(5L, first.index()));
    }

    @Test
    void json_and_bytes_share_idempotency_keys() {
        HttpResponse<String> done = post(
                        "submit", "{'Assign':{'shard':9007199254740993,'worker':'ann'}}", "Idempotency-Key", "k")
                .join();

        assertThat(done.body()).isEqualTo("9007199254740993");
        assertThat(done.headers().firstValue("Content-Type")).contains("application/json");
        assertThat(plane.submit(new Assign("ann", 9007199254740993L), "k").join())
                .isEqualTo(9007199254740993L);
        assertThat(post("submit", "{'Assign':{'worker':'ann'}}").join().body())
                .contains("invalid-command", "the fields of Assign are [worker, shard]");
        assertThat(post("submit", "{'Assign':{'worker':'','shard':1}}").join().body())
                .contains("invalid-command", "a worker has a name");
        assertThat(post("submit", "{'ShardOf':{'worker':'ann'}}").join().body()).contains("is a query");
    }

    @Test
    void a_closed_watch_leaves_room_for_another() {
        for (int i = 0; i <= 1_024; i++) {
            plane.watch(new ShardOf("ann"), _ -> {}).close();
        }
    }

    @Test
    void the_listener_never_runs_on_the_thread_that_begins_the_watch() {
        for (int i = 0; i < 500; i++) {
            CompletableFuture<Thread> listening = new CompletableFuture<>();
            try (Watch _ = plane.watch(new ShardOf("ann"), _ -> listening.complete(Thread.currentThread()))) {
                assertThat(listening.join()).isNotSameAs(Thread.currentThread());
            }
        }
    }

    @Test
    void wrong_json_in_a_batch_fails_only_its_own_frame() throws Exception {
        List<byte[]> frames = Stream.of("{}", "{\"Assign\":{\"worker\":\"ann\",\"shard\":2}}")
                .map(json -> CommandFrames.command(StandardCharsets.UTF_8.encode(json)))
                .toList();
        HttpRequest batch = HttpRequest.newBuilder(node.url().resolve("/api/v1/machine/submit"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", CommandFrames.CONTENT_TYPE)
                .timeout(WAIT)
                .POST(BodyPublishers.ofByteArrays(frames))
                .build();

        HttpResponse<byte[]> response = http.send(batch, BodyHandlers.ofByteArray());

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(CommandFrames.split(ByteBuffer.wrap(response.body())))
                .map(CommandFrames::readResult)
                .satisfiesExactly(
                        wrong -> assertThat(wrong).isInstanceOf(CommandFrames.Failed.class),
                        right -> assertThat(((CommandFrames.Done) right).bytes())
                                .isEqualTo(StandardCharsets.UTF_8.encode("2")));
    }

    @Test
    void curl_can_wait_for_another_result() {
        String query = "{'ShardOf':{'worker':'ann'}}";
        HttpResponse<String> first = post("read", query).join();
        CompletableFuture<HttpResponse<String>> changed = post(
                "read?wait=1m&index="
                        + first.headers().firstValue("X-Raft-Index").orElseThrow() + "&unless="
                        + first.headers().firstValue("X-Raft-Result-Tag").orElseThrow(),
                query);

        plane.submit(new Assign("bob", 1)).join();
        await().atMost(WAIT).until(() -> queries.get() == 2);
        plane.submit(new Assign("ann", 7)).join();

        assertThat(changed.join().body()).isEqualTo("7");
    }

    @Test
    void the_command_line_submits_and_reads(@TempDir Path directory) throws Exception {
        String assign = "{\"Assign\":{\"worker\":\"ann\",\"shard\":2}}";

        assertThat(run(directory, "submit", assign, "--idempotency-key", "k").lines())
                .containsExactly("2");
        assertThat(run(directory, "submit", assign, "--idempotency-key", "k").lines())
                .containsExactly("2");
        assertThat(run(directory, "submit", assign).lines()).containsExactly("4");
        assertThat(run(directory, "read", "{\"ShardOf\":{\"worker\":\"ann\"}}", "--consistency", "stale")
                        .lines())
                .containsExactly("4");
        ClientRun wrong = run(directory, "read", "{\"ShardOf\":{}}");
        assertThat(wrong.exitCode()).isEqualTo(6);
        assertThat(wrong.text()).contains("the field 'worker' is missing");
    }

    private ClientRun run(Path directory, String... arguments) throws InterruptedException {
        return ClientRun.of(
                directory,
                Stream.concat(Stream.of("machine"), Stream.of(arguments)).toList(),
                Map.of("RAFT_ENDPOINTS", node.url().toString()));
    }
}
