package io.raftlite.client.cli;

import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.RaftClient;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.Scan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadGeneratorTest {
    private final FakeNode node = new FakeNode().on("/submit", ok("OK", 7, 2));

    private final CliRunner cli = new CliRunner(node.url());
    private final List<String> notes = new ArrayList<>();

    @AfterEach
    void close() {
        node.close();
    }

    /** What completes after the warm-up is measured. So a measurement has some results, even if the machine stalls all through it. */
    private LoadGenerator.Measurement run(Workload load) throws InterruptedException {
        try (RaftClient client = FakeNode.connect(node.url())) {
            return new LoadGenerator(client, load, notes::add)
                    .run(warm -> awaitCommands(2 * load.clients()), second -> {});
        }
    }

    private void awaitCommands(int more) {
        int before = node.received("/submit").size();
        await().atMost(FakeNode.LONG).until(() -> node.received("/submit").size() > before + more);
    }

    private static Workload load(int clients, int reads, int rate) {
        return new Workload(clients, Duration.ofMillis(500), Duration.ofMillis(50), 16, 10, reads, rate);
    }

    @Test
    void a_closed_loop_sends_the_next_command_when_it_has_a_response() throws InterruptedException {
        LoadGenerator.Measurement measured = run(load(4, 0, 0));

        assertThat(measured.micros().getTotalCount()).isPositive();
        assertThat(measured.failures()).isZero();
        assertThat(node.received("/submit"))
                .allSatisfy(asked -> assertThat(asked.body())
                        .matches("\\{\"command\":\"SET bench-\\w+-\\d{12}=v{16}\",\"session\":12,.*"));
    }

    @Test
    void what_is_warmed_up_does_not_count() throws InterruptedException {
        List<LoadGenerator.Measurement> warm = new ArrayList<>();
        List<LoadGenerator.Measurement> counted = new ArrayList<>();
        try (RaftClient client = FakeNode.connect(node.url())) {
            Workload load = new Workload(2, Duration.ofMillis(100), Duration.ofMillis(100), 16, 10, 0, 0);

            LoadGenerator.Measurement measured =
                    new LoadGenerator(client, load, notes::add).run(warm::add, counted::add);

            assertThat(warm).hasSize(1);
            assertThat(counted).hasSize(1);
            assertThat(measured.micros().getTotalCount())
                    .isEqualTo(counted.get(0).micros().getTotalCount())
                    .isLessThanOrEqualTo(node.received("/submit").size()
                            - warm.get(0).micros().getTotalCount());
        }
    }

    @Test
    void reads_are_reads() throws InterruptedException {
        run(load(2, 100, 0));

        assertThat(node.received("/submit"))
                .isNotEmpty()
                .allSatisfy(asked -> assertThat(asked.body()).matches("\\{\"command\":\"GET bench-\\w+-\\d{12}\"}"));
    }

    @Test
    void at_a_fixed_rate_no_more_commands_begin_however_fast_the_responses_come() throws InterruptedException {
        long begunNanos = System.nanoTime();
        LoadGenerator.Measurement measured = run(load(4, 0, 100));

        assertThat(measured.micros().getTotalCount()).isPositive();
        // 100 a second, and one at the very beginning.
        assertThat(node.received("/submit").size())
                .isLessThanOrEqualTo((int) ((System.nanoTime() - begunNanos) / 10_000_000) + 1);
    }

    @Test
    void commands_that_fail_are_counted_and_do_not_end_the_load() throws InterruptedException {
        node.on("/submit", problem(400, "invalid-command", "not-applied", false));

        LoadGenerator.Measurement measured = run(load(2, 0, 0));

        assertThat(measured.failures()).isPositive();
        assertThat(measured.micros().getTotalCount()).isZero();
    }

    @Test
    void signal_during_the_removal_of_the_keys_does_not_end_it() throws InterruptedException {
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses)
                .on(
                        "/api/v1/kv",
                        new FakeNode.Response(200, "{\"items\":[{\"key\":\"bench-1\",\"value\":\"v\",\"version\":3}]}"),
                        new FakeNode.Response(200, "{\"items\":[]}"));
        try (RaftClient client = FakeNode.connect(node.url())) {
            try (LoadGenerator generator = new LoadGenerator(client, load(4, 0, 0), notes::add)) {
                generator.run(warm -> {}, second -> {});
                Thread.currentThread().interrupt();
                responses.countDown();
            }

            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(node.received("/submit")).hasSize(5).last().asString().contains("DEL bench-1");
        assertThat(node.frames())
                .filteredOn(frame -> frame.kind() == CommandFrames.Kind.SCAN)
                .as("a page with values might hold only one key")
                .isNotEmpty()
                .allMatch(frame -> Scan.decode(frame.bytes()).has(Scan.Option.KEYS));
        assertThat(notes).isEmpty();
    }

    @Test
    void the_removal_waits_for_the_last_write() throws InterruptedException {
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses).serving("/api/v1/kv", request -> new FakeNode.Response(200, "{\"items\":[]}"));
        try (RaftClient client = FakeNode.connect(node.url())) {
            LoadGenerator generator = new LoadGenerator(client, load(1, 0, 0), notes::add);
            generator.run(warm -> {}, second -> {});

            Thread removal = Thread.ofPlatform().start(generator::close);

            await().atMost(FakeNode.LONG).until(() -> removal.getState() != Thread.State.RUNNABLE);
            // If the removal had begun, its scan would have been sent before this one.
            var _ = client.scan("later", "", 1);
            await().atMost(FakeNode.LONG)
                    .until(() -> node.received("/api/v1/kv").toString().contains("later"));
            assertThat(node.received("/api/v1/kv")).hasSize(1);
            responses.countDown();
            assertThat(removal.join(FakeNode.LONG)).isTrue();
            assertThat(node.received("/api/v1/kv")).hasSize(2);
        }
    }

    @Test
    void a_write_that_still_waits_for_its_turn_at_the_end_is_not_sent() throws InterruptedException {
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses).on("/api/v1/kv", new FakeNode.Response(200, "{\"items\":[]}"));

        try (RaftClient client = FakeNode.connect(node.url());
                LoadGenerator generator = new LoadGenerator(client, load(1, 0, 100), notes::add)) {
            generator.run(warm -> {}, second -> {});
            await().atMost(FakeNode.LONG).until(() -> !isPacing());
            responses.countDown();
        }

        assertThat(node.received("/submit")).hasSizeLessThanOrEqualTo(1);
    }

    private static boolean isPacing() {
        return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).anyMatch("bench-pace"::equals);
    }

    @Test
    void signal_names_the_keys_at_once_and_again_if_they_stay() {
        node.on("/api/v1/kv", problem(403, "forbidden", "not-applied", false));

        try (RaftClient client = FakeNode.connect(node.url());
                LoadGenerator generator = new LoadGenerator(client, load(1, 0, 0), notes::add)) {
            assertThatThrownBy(
                            () -> generator.run(warm -> Thread.currentThread().interrupt(), second -> {}))
                    .isInstanceOf(InterruptedException.class);
            assertThat(notes).singleElement().asString().startsWith("note: removes the keys that begin with bench-");
        }

        assertThat(notes).last().asString().contains("may be left");
    }

    @Test
    void bench_prints_a_row_for_each_number_of_clients_and_keeps_each_second(@TempDir Path directory)
            throws IOException {
        Path csv = directory.resolve("seconds.csv");

        int code = cli.run(
                "bench", "--clients", "2,3", "--warmup", "400ms", "--duration", "400ms", "--csv", csv.toString());

        assertThat(code).as(cli.out() + "\n" + cli.err()).isZero();
        assertThat(cli.out().lines())
                .satisfiesExactly(
                        titles -> assertThat(titles).contains("clients", "p50", "p99.9", "max", "failed"),
                        two -> assertThat(two).matches(" +2 .* 0"),
                        three -> assertThat(three).matches(" +3 .* 0"));
        assertThat(Files.readAllLines(csv))
                .satisfiesExactly(
                        titles ->
                                assertThat(titles).isEqualTo("clients,second,per_second,p50_ms,p99_ms,max_ms,failures"),
                        two -> assertThat(two).startsWith("2,1,"),
                        three -> assertThat(three).startsWith("3,1,"));
    }

    @Test
    void bench_prints_a_document_for_each_number_of_clients() {
        cli.run("-o", "json", "bench", "--clients", "2,3", "--warmup", "10ms", "--duration", "100ms");

        assertThat(cli.out().lines())
                .extracting(line -> Json.number(Json.object(line).orElseThrow(), "clients"))
                .containsExactly(2L, 3L);
    }

    @Test
    void bench_refuses_what_makes_no_sense() {
        assertThat(cli.run("bench", "--clients", "64,0")).isEqualTo(2);
        assertThat(cli.run("bench", "--clients", "64,many")).isEqualTo(2);
        assertThat(cli.run("bench", "--reads", "101")).isEqualTo(2);
        assertThat(cli.run("check", "speed")).isEqualTo(2);
    }

    @Test
    void a_verdict_names_each_fault() {
        Histogram slow = new Histogram(3);
        slow.recordValueWithCount(200_000, 100);
        Histogram fast = new Histogram(3);
        fast.recordValueWithCount(2_000, 50_000);

        assertThat(CheckCommand.faults(new LoadGenerator.Measurement(Duration.ofSeconds(10), fast, 0)))
                .isEmpty();
        assertThat(CheckCommand.faults(new LoadGenerator.Measurement(Duration.ofSeconds(10), slow, 3)))
                .hasSize(3);
    }
}
