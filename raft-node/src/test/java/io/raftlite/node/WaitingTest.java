package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.RaftException;
import io.raftlite.client.Answer;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.backup.NodeStateMachine;
import io.raftlite.node.port.WaitBudget;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.ResultTag;
import io.raftlite.protocol.StreamFrames;
import io.raftlite.replica.Applied;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Waiting for a condition on the state: in the process, over HTTP, and with the Java client. */
@Execution(ExecutionMode.CONCURRENT)
class WaitingTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration FOREVER = Duration.ofDays(1);
    private static final ByteBuffer QUERY = Sum.number(0);

    private final List<AutoCloseable> open = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        open.add(0, resource);
        return resource;
    }

    private static <T> T done(CompletableFuture<T> future) throws Exception {
        return future.get(1, MINUTES);
    }

    private RaftNode alone(StateMachine machine) throws Exception {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        RaftNode node = closing(RaftNode.start(
                NodeConfig.builder("sums", "A", Map.of("A", address))
                        .data(directory.resolve("A"))
                        .electionTimeout(StableLeader.ELECTION_TIMEOUT)
                        .build(),
                machine));
        StableLeader.elect(node);
        done(node.ready());
        return node;
    }

    private static void awaitWaiters(RaftNode node, int count) {
        await().atMost(LIMIT).until(() -> node.served().waiters().count() == count);
    }

    private static CompletableFuture<Applied> awaitSum(RaftNode node, long sum) {
        return node.awaitState(QUERY, found -> found.result().getLong() == sum, FOREVER);
    }

    private static RaftNode member(EmbeddedCluster cluster, boolean leads) throws Exception {
        for (RaftNode node : cluster.nodes().values()) {
            done(node.ready());
        }
        return await().atMost(LIMIT)
                .until(
                        () -> cluster.nodes().values().stream()
                                .filter(node -> node.status().isLeader() == leads)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private Socket query(RaftNode node, String parameters) throws IOException {
        return post(node, "/api/v1/machine/read?" + parameters);
    }

    private Socket post(RaftNode node, String target) throws IOException {
        Socket socket = closing(new Socket("localhost", node.config().port()));
        socket.setSoTimeout(50_000);
        socket.getOutputStream()
                .write(("POST " + target
                                + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
                        .getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static String response(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void only_commands_repeat_the_query() throws Exception {
        EmbeddedCluster.Numbers numbers = new EmbeddedCluster.Numbers();
        RaftNode node = alone(numbers);
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Integer> wait = node.awaitState(
                () -> {
                    runs.incrementAndGet();
                    return numbers.applied.size();
                },
                size -> size > 0,
                FOREVER);
        awaitWaiters(node, 1);

        done(node.register());
        done(node.submit(Sum.number(1)));

        assertThat(done(wait)).isOne();
        assertThat(runs).hasValue(2);
    }

    @Test
    void a_condition_that_is_not_met_fails_at_the_timeout() throws Exception {
        RaftNode node = alone(new Sum());
        RaftClient client = closing(RaftClient.connect(List.of(node.config().advertise())));

        for (Duration timeout : List.of(Duration.ZERO, Duration.ofMillis(50))) {
            assertThatThrownBy(() -> done(node.awaitState(() -> 0, paid -> paid >= 100, timeout)))
                    .cause()
                    .isInstanceOfSatisfying(
                            RaftException.Rejected.class,
                            unmet -> assertThat(unmet.isConditionUnmet()).isTrue());
            assertThatThrownBy(() -> done(client.awaitState(QUERY, _ -> false, timeout)))
                    .cause()
                    .isInstanceOfSatisfying(
                            RaftClientException.Unavailable.class,
                            unmet -> assertThat(unmet.code()).isEqualTo("condition-unmet"));
        }
    }

    @Test
    void a_failing_condition_and_a_large_query_are_rejected() throws Exception {
        RaftNode node = alone(new Sum());

        assertThatThrownBy(() -> done(node.awaitState(() -> "x", text -> Integer.parseInt(text) > 0, FOREVER)))
                .hasCauseInstanceOf(RaftException.Rejected.class);
        assertThatThrownBy(() -> done(node.awaitState(ByteBuffer.allocate(65_537), found -> true, FOREVER)))
                .hasCauseInstanceOf(RaftException.Rejected.class);
    }

    @Test
    void a_reader_sees_log_time_pass_without_commands() throws Exception {
        RaftNode node = alone(new Sum());
        long before = done(node.readWithTime(now -> now));

        await().atMost(LIMIT).until(() -> done(node.readWithTime(now -> now)) > before);
    }

    @Test
    void commands_and_restores_wake_the_waiters_of_a_database() throws Exception {
        RaftNode node = alone(new DurableSum(true));
        CompletableFuture<Applied> three = awaitSum(node, 3);
        awaitWaiters(node, 1);
        done(node.submit(Sum.number(3)));
        assertThat(done(three).result().getLong()).isEqualTo(3);
        node.backup(directory.resolve("backup"));
        done(node.submit(Sum.number(1)));
        CompletableFuture<Applied> again = awaitSum(node, 3);
        awaitWaiters(node, 1);

        node.restore(directory.resolve("backup"));

        assertThat(done(again).result().getLong()).isEqualTo(3);
    }

    @Test
    void a_snapshot_is_a_change() throws Exception {
        NodeStateMachine machine = new NodeStateMachine("A", new Sum(), directory, true, () -> false);
        List<Long> changes = new ArrayList<>();
        machine.onChange(() -> changes.add(machine.changedIndex()));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.snapshot().writeTo(snapshot);

        machine.restore(new ApplyContext(7, 0, 1), new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(changes).containsExactly(7L);
    }

    @Test
    void waiters_are_bounded_and_canceling_one_frees_its_memory() throws Exception {
        RaftNode node = alone(new Sum());
        CompletableFuture<Applied> first = awaitSum(node, 1);
        awaitWaiters(node, 1);
        ByteBudget.Share rest = node.group().engine().budgets().waiters().open();
        rest.charge(rest.maxBytes() - 1_500);
        assertThatThrownBy(() -> done(awaitSum(node, 0))).hasCauseInstanceOf(RaftException.Overloaded.class);
        assertThat(response(query(node, "index=1"))).startsWith("HTTP/1.1 503").contains("overloaded");

        first.cancel(false);

        awaitWaiters(node, 0);
        assertThat(done(awaitSum(node, 0)).result().getLong()).isZero();
    }

    @Test
    void a_client_polls_a_node_that_has_too_many_waiters() throws Exception {
        RaftNode node = alone(new Sum());
        ByteBudget.Share all = node.group().engine().budgets().waiters().open();
        all.charge(all.maxBytes());
        RaftClient client = closing(RaftClient.builder()
                .endpoints(List.of(node.config().advertise()))
                .timeout(Duration.ofHours(1))
                .build());
        AtomicInteger results = new AtomicInteger();
        long begunNanos = System.nanoTime();

        // Each result differs from the one before.
        assertThat(client.awaitState(
                        QUERY,
                        _ -> node.submit(Sum.number(1)).join() != null && results.incrementAndGet() == 5,
                        Duration.ofHours(1)))
                .succeedsWithin(LIMIT);

        assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    @Tag("jvm")
    void waiters_leave_connections_for_other_requests() throws Exception {
        RaftNode node = alone(new Sum());
        WaitBudget budget = WaitBudget.ofProcess();
        while (budget.usedRatio() < 1) {
            closing(budget.admit(""));
        }

        assertThat(response(query(node, "index=1&wait=10ms")))
                .startsWith("HTTP/1.1 503")
                .contains("overloaded");
        HttpRequest disguised = HttpRequest.newBuilder(
                        node.config().advertise().resolve("/api/v1/machine/read?index=1&wait=10ms"))
                .header("Accept", StreamFrames.PROTOCOL)
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(closing(HttpClient.newHttpClient())
                        .send(disguised, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("overloaded");
        assertThat(response(query(node, "index=0"))).startsWith("HTTP/1.1 200");
    }

    @Test
    @Tag("jvm")
    void forwarded_waiters_leave_slots_for_other_requests() throws Exception {
        RaftNode node = alone(new Sum());
        String path = "/api/v1/forward/localhost:" + node.config().port() + "/api/v1/machine/read";
        long index = done(node.read(QUERY)).index();
        Socket last;
        do {
            int before = node.served().waiters().count();
            Socket next = post(node, path + "?wait=1m&index=" + index);
            await().atMost(LIMIT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> node.served().waiters().count() > before
                            || next.getInputStream().available() > 0);
            last = next;
        } while (last.getInputStream().available() == 0);
        assertThat(response(last)).contains("overloaded");
        String lock = path.replace("machine/read", "locks/l?lease=1&wait=1m");
        assertThat(response(post(node, lock))).as("any other wait").contains("overloaded");
        assertThat(WaitBudget.ofProcess().recentRefusal(System.nanoTime()))
                .hasValueSatisfying(reason -> assertThat(reason).contains("forwards too many"));

        assertThat(response(post(node, path))).startsWith("HTTP/1.1 200");
    }

    @Test
    @Tag("long")
    void a_forwarded_query_that_gets_no_response_has_no_unknown_outcome() throws Exception {
        RaftNode node = alone(new Sum());
        String path = "/api/v1/forward/localhost:" + node.config().port() + "/api/v1/machine/read";
        Socket waiter =
                post(node, path + "?wait=1m&index=" + done(node.read(QUERY)).index());
        awaitWaiters(node, 1);

        waiter.shutdownOutput();

        assertThat(response(waiter)).contains("not-forwarded");
    }

    @Test
    void a_canceled_wait_is_not_measured_as_a_failure() throws Exception {
        RaftNode node = alone(new Sum());
        List<String> outcomes = new CopyOnWriteArrayList<>();
        RaftClient client = closing(RaftClient.builder()
                .endpoints(List.of(node.config().advertise()))
                .executor(Runnable::run)
                .onCall((took, outcome) -> outcomes.add(outcome))
                .build());

        client.awaitState(QUERY, found -> false, FOREVER).cancel(false);

        assertThat(outcomes).isEmpty();
    }

    @Test
    void one_command_wakes_a_thousand_waiters() throws Exception {
        RaftNode node = alone(new Sum());
        CompletableFuture<?>[] waits = new CompletableFuture<?>[1_000];
        Arrays.setAll(waits, i -> awaitSum(node, 1));
        awaitWaiters(node, waits.length);

        done(node.submit(Sum.number(1)));

        done(CompletableFuture.allOf(waits));
        awaitWaiters(node, 0);
    }

    @Test
    void a_stopping_node_releases_its_waiters() throws Exception {
        RaftNode node = alone(new Sum());
        Socket socket = query(node, "wait=1m&index=" + done(node.read(QUERY)).index());
        CompletableFuture<Applied> wait = awaitSum(node, 1);
        awaitWaiters(node, 2);

        node.close();

        assertThatThrownBy(() -> done(wait)).hasCauseInstanceOf(RaftException.NodeStopped.class);
        assertThat(response(socket)).contains("node-stopping");
    }

    @Test
    void a_blocking_query_responds_with_the_next_change() throws Exception {
        RaftNode node = alone(new Sum());
        Socket socket = query(node, "wait=1m&index=" + done(node.read(QUERY)).index());
        awaitWaiters(node, 1);

        long index = done(node.submit(Sum.number('x'))).index();

        assertThat(response(socket)).contains("X-Raft-Index: " + index).endsWith("x");
    }

    @Test
    void a_blocking_query_waits_only_with_a_current_index() throws Exception {
        RaftNode node = alone(new Sum());
        long index = done(node.submit(Sum.number('x'))).index();

        for (String parameters :
                List.of("wait=1m", "wait=1m&index=1", "wait=1m&index=999999999999", "wait=10ms&index=" + index)) {
            assertThat(response(query(node, parameters)))
                    .as(parameters)
                    .startsWith("HTTP/1.1 200")
                    .endsWith("x");
        }
        assertThat(response(query(node, "wait=1m&consistency=any&index=" + index)))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    @Tag("long")
    void a_client_that_leaves_is_released_before_its_wait_is_over() throws Exception {
        RaftNode node = alone(new Sum());
        Socket socket = query(node, "wait=1m&index=" + done(node.read(QUERY)).index());
        awaitWaiters(node, 1);

        socket.shutdownOutput();

        assertThat(response(socket)).startsWith("HTTP/1.1 200");
        awaitWaiters(node, 0);
    }

    @Test
    @Tag("long")
    void waits_survive_the_end_of_the_leader_at_which_a_client_waits() throws Exception {
        EmbeddedCluster cluster = closing(new EmbeddedCluster());
        RaftNode leader = member(cluster, true);
        RaftNode follower = member(cluster, false);
        RaftClient client = closing(RaftClient.connect(
                List.of(leader.config().advertise(), follower.config().advertise())));
        CompletableFuture<Long> remote =
                client.<Long, Long>typed(Sum::number, ByteBuffer::getLong).awaitState(0L, size -> size == 1, FOREVER);
        CompletableFuture<Applied> local = awaitSum(follower, 1);
        await().atMost(LIMIT)
                .until(() -> leader.served().waiters().count()
                                + follower.served().waiters().count()
                        == 2);

        leader.close();
        done(follower.submit(Sum.number(5)));

        assertThat(done(remote)).isOne();
        assertThat(done(local).result().getLong()).isOne();
    }

    @Test
    @Tag("long")
    void a_member_that_is_cut_off_releases_its_waiters() throws Exception {
        EmbeddedCluster cluster = closing(new EmbeddedCluster());
        RaftNode leader = member(cluster, true);
        Socket socket =
                query(leader, "wait=1m&index=" + done(leader.read(QUERY)).index());
        awaitWaiters(leader, 1);

        cluster.cutOff(leader.status().self().value());

        assertThat(response(socket)).contains("no-leader");
    }

    @Test
    @Tag("long")
    void a_member_without_a_quorum_does_not_confirm_that_a_result_is_unchanged() throws Exception {
        EmbeddedCluster cluster = closing(new EmbeddedCluster());
        RaftNode follower = member(cluster, false);
        Applied last = done(follower.read(QUERY));
        cluster.nodes().values().stream().filter(node -> !node.equals(follower)).forEach(RaftNode::close);
        await().atMost(LIMIT).until(() -> !follower.served().obstacle().isEmpty());
        URI poll = URI.create("http://localhost:" + follower.config().port() + "/api/v1/machine/read?wait=1ms&unless="
                + ResultTag.of(last.result()));
        byte[] frame = CommandFrames.withMinIndex(CommandFrames.command(QUERY), last.index());

        HttpResponse<String> response = closing(HttpClient.newHttpClient())
                .send(
                        HttpRequest.newBuilder(poll)
                                .version(HttpClient.Version.HTTP_1_1)
                                .header("Content-Type", CommandFrames.CONTENT_TYPE)
                                .POST(HttpRequest.BodyPublishers.ofByteArray(frame))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());

        assertThat(response.body()).contains("no-leader");
    }

    @Tag("long")
    @Test
    void a_removed_member_fails_its_waiters() throws Exception {
        EmbeddedCluster cluster = closing(new EmbeddedCluster());
        RaftNode follower = member(cluster, false);
        CompletableFuture<Applied> wait = awaitSum(follower, 1);
        awaitWaiters(follower, 1);

        RaftNode leader = member(cluster, true);
        await().atMost(LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> done(leader.change(ConfigurationChange.of(
                        new ConfigurationChange.Remove(follower.status().self())))));

        assertThatThrownBy(() -> done(wait)).hasCauseInstanceOf(RaftException.class);
    }

    @Test
    @Tag("long")
    void a_wait_ends_when_its_token_is_removed() throws Exception {
        String token = TokenLine.newToken();
        AccessRights reader = new AccessRights("reader", TokenRole.READ, "");
        Path tokens = Files.writeString(
                directory.resolve("tokens"),
                TokenLine.of(reader, token, Optional.empty()).text() + "\n");
        URI address = URI.create("http://localhost:" + FreePorts.next());
        RaftNode node = closing(RaftNode.start(
                NodeConfig.builder("sums", "A", Map.of("A", address))
                        .inMemory()
                        .tokens(tokens)
                        .build(),
                new Sum()));
        RaftClient client = closing(
                RaftClient.builder().endpoints(List.of(address)).token(token).build());
        CompletableFuture<Answer> wait = client.awaitState(QUERY, found -> false, FOREVER);
        awaitWaiters(node, 1);

        Files.writeString(
                tokens,
                TokenLine.of(reader, TokenLine.newToken(), Optional.empty()).text() + "\n");

        assertThatThrownBy(() -> done(wait)).hasMessageContaining("token");
        awaitWaiters(node, 0);
    }

    @Test
    void a_client_polls_a_node_that_cannot_wait() throws Exception {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        AtomicInteger polls = new AtomicInteger();
        RaftNode node = closing(RaftNode.start(
                NodeConfig.builder("sums", "A", Map.of("A", address)).inMemory().build(),
                new Sum(),
                (own, api) -> exchange -> {
                    // A proxy that drops the parameters.
                    polls.addAndGet(exchange.getQueryString().contains("wait=") ? 1 : 0);
                    exchange.setQueryString("");
                    api.handleRequest(exchange);
                }));
        RaftClient client = closing(RaftClient.connect(List.of(address)));
        CompletableFuture<Answer> wait =
                client.awaitState(QUERY, found -> found.result().getLong() == 2, FOREVER);
        await().atMost(LIMIT).until(() -> polls.get() > 1);

        done(node.submit(Sum.number(2)));

        assertThat(done(wait).result().getLong()).isEqualTo(2);
    }
}
