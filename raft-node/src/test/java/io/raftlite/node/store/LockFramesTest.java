package io.raftlite.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.cli.Flags;
import io.raftlite.node.port.WaitBudget;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.node.store.FrameConnection.Response;
import io.raftlite.node.store.FrameConnection.Wire;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.CommandFrames.Kind;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.QueueQuery.Question;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StreamFrames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Waits for a lock by a {@link QueueQuery}, on a stream and in an HTTP request. */
@ParameterizedClass
@EnumSource(Wire.class)
class LockFramesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String BATCH = "/api/v1/submit-batch";
    private static final String NAME = "jobs/a";
    private static final AtomicInteger CLIENTS = new AtomicInteger();

    @Parameter
    Wire wire;

    @TempDir
    Path directory;

    /** The name of the waiter's token. All tests of the JVM share the budget for waits, which counts each name. */
    private final String client = "lock-frames-" + CLIENTS.incrementAndGet();

    private final String waiterToken = TokenLine.newToken();
    private final String readerToken = TokenLine.newToken();
    private final String adminToken = TokenLine.newToken();
    private final List<AutoCloseable> open = new ArrayList<>();
    private OneNode node;
    private RaftClient admin;
    private Lease lease;

    @BeforeEach
    void start() throws Exception {
        writeTokens("jobs/");
        node = closing(OneNode.start(Flags.config(
                "id", "A",
                "port", String.valueOf(FreePorts.next()),
                "in-memory", "true",
                "tokens", directory.resolve("tokens").toString(),
                "heartbeat", "20ms",
                "election-timeout", "100ms")));
        admin = closing(clientWith(adminToken));
        lease = admin.lease(Duration.ofHours(1));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        open.add(resource);
        return resource;
    }

    private RaftClient clientWith(String token) {
        return RaftClient.builder()
                .endpoints(List.of(node.node().config().advertise()))
                .token(token)
                .timeout(LIMIT)
                .build();
    }

    private void writeTokens(String prefixOfWaiter) throws IOException {
        Files.write(
                directory.resolve("tokens"),
                List.of(
                        line(new AccessRights("admin", TokenRole.ADMIN, ""), adminToken),
                        line(new AccessRights("reader", TokenRole.READ, ""), readerToken),
                        line(new AccessRights(client, TokenRole.WRITE, prefixOfWaiter), waiterToken)));
    }

    private static String line(AccessRights rights, String token) {
        return TokenLine.of(rights, token, Optional.empty()).text();
    }

    /** Appends a waiter, and returns its token. */
    private long join(Lease own) {
        return admin.transaction()
                .append(NAME + "/", "ann", own)
                .submit()
                .join()
                .index();
    }

    private void leave(long token) {
        admin.delete(StoreTransaction.appendedKey(NAME + "/", token)).join();
    }

    private FrameConnection connect(String token) throws IOException {
        return closing(new FrameConnection(node.node(), wire, token));
    }

    private static byte[] frame(QueueQuery query) {
        return CommandFrames.command(Kind.QUEUE, query.encoded());
    }

    private static byte[] rankOf(long token) {
        return frame(new QueueQuery(Question.WAITERS_AHEAD, NAME, token, 0, ""));
    }

    /** Returns once the node has admitted the wait. */
    private FrameConnection beginWait(long token) throws IOException {
        FrameConnection connection = connect(waiterToken);
        // A stream takes its slot after the upgrade, and before it responds to a batch.
        assertThat(ahead(connection.send(BATCH, rankOf(token)))).isPositive();
        int expected = slots() + 1;
        connection.send(BATCH + "?wait=1m", rankOf(token));
        await().atMost(LIMIT).until(() -> slots() == expected);
        return connection;
    }

    /** Returns how many streams and waits the waiter's token has. */
    private int slots() {
        WaitBudget budget = WaitBudget.ofProcess();
        String probe = client + "-probe";
        try (var _ = budget.admit(probe)) {
            return (int) Math.round(budget.usedRatio(client) / budget.usedRatio(probe));
        }
    }

    private static long ahead(FrameConnection connection) throws IOException {
        return connection.receive().done().bytes().getLong(0);
    }

    private void awaitNoWait(int streams) {
        await().atMost(Duration.ofSeconds(50)).untilAsserted(() -> {
            assertThat(slots()).isEqualTo(wire == Wire.STREAM ? streams : 0);
            LockWaitsTest.assertEmpty(node.machine().locks());
        });
    }

    /** A stream declines a wrong batch, which its client then repeats as an HTTP request. */
    private void assertRefused(Response response, String problem) {
        if (wire == Wire.STREAM) {
            assertThat(response.status()).isEqualTo(StreamFrames.DECLINED);
        } else {
            assertThat(response.problem()).isEqualTo(problem);
        }
    }

    @Test
    void a_release_ends_the_wait_of_the_next_waiter_only() throws Exception {
        long holder = join(lease);
        long second = join(lease);
        FrameConnection ofSecond = beginWait(second);
        FrameConnection ofThird = beginWait(join(lease));

        leave(holder);

        assertThat(ahead(ofSecond)).isZero();
        leave(second);
        assertThat(ahead(ofThird)).isZero();
        awaitNoWait(2);
    }

    @Test
    void the_end_of_the_lease_of_the_holder_ends_the_wait() throws Exception {
        Lease ofHolder = admin.lease(Duration.ofHours(1));
        join(ofHolder);
        FrameConnection waiter = beginWait(join(lease));

        ofHolder.close();

        assertThat(ahead(waiter)).isZero();
    }

    @Test
    void a_wait_whose_time_is_over_gets_the_current_rank() throws Exception {
        join(lease);
        join(lease);
        long third = join(lease);

        assertThat(ahead(connect(waiterToken).send(BATCH + "?wait=50ms", rankOf(third))))
                .isEqualTo(2);
        awaitNoWait(1);
    }

    @Test
    void a_wait_outlasts_a_restore_and_ends_at_the_release() throws Exception {
        Path backup = directory.resolve("backup.raft");
        admin.admin().backup(backup);
        long holder = join(lease);
        FrameConnection waiter = beginWait(join(lease));

        admin.admin().forced().restore(backup);
        leave(holder);

        assertThat(ahead(waiter)).isZero();
    }

    @Test
    void a_wait_ends_when_its_own_key_is_deleted() throws Exception {
        join(lease);
        long own = join(lease);
        FrameConnection waiter = beginWait(own);

        leave(own);

        assertThat(waiter.receive().problem()).isEqualTo("410 lease-expired");
        awaitNoWait(1);
    }

    @Test
    void a_wait_ends_when_its_client_leaves_and_its_waiter_stays_in_the_queue() throws Exception {
        join(lease);
        long own = join(lease);
        FrameConnection waiter = beginWait(own);

        waiter.close();

        awaitNoWait(0);
        assertThat(ahead(connect(waiterToken).send(BATCH, rankOf(own)))).isOne();
    }

    @Test
    void a_wait_behind_large_batches_ends_although_its_stream_was_closed_before_it_began() throws Exception {
        assumeTrue(wire == Wire.STREAM, "only a stream keeps batches in order");
        join(lease);
        long own = join(lease);
        byte[][] large = new byte[1_000][];
        Arrays.fill(large, CommandFrames.command(UTF_8.encode("SET jobs/x=" + "x".repeat(100))));
        FrameConnection waiter = connect(waiterToken);

        waiter.send(BATCH, large)
                .send(BATCH + "?wait=1m", rankOf(own))
                .send(BATCH, CommandFrames.command(UTF_8.encode("SET jobs/after=1")))
                .close();

        await().atMost(LIMIT).until(() -> admin.get("jobs/after").join().isPresent());
        awaitNoWait(0);
    }

    @Test
    void a_wait_gets_a_response_when_the_node_stops() throws Exception {
        join(lease);
        FrameConnection waiter = beginWait(join(lease));

        node.close();

        // The node reads the last rank while it stops, and may be too late for that.
        Response response = waiter.receive();
        if (response.status() == 200) {
            assertThat(response.done().bytes().getLong(0)).isOne();
        } else {
            assertThat(response.status()).isEqualTo(503);
        }
        awaitNoWait(0);
    }

    @Test
    void a_waiter_whose_token_has_lost_its_rights_does_not_learn_that_it_is_first() throws Exception {
        long holder = join(lease);
        long own = join(lease);
        FrameConnection waiter = beginWait(own);
        FrameConnection probe = closing(new FrameConnection(node.node(), Wire.HTTP, waiterToken));
        writeTokens("other/");
        await().atMost(LIMIT)
                .until(() -> probe.send(BATCH, rankOf(own)).receive().status() == 403);

        leave(holder);

        assertThat(waiter.receive().problem()).isEqualTo("403 forbidden");
    }

    @Test
    @Tag("jvm")
    void a_full_budget_refuses_a_wait_but_no_query_that_need_not_wait() throws Exception {
        long holder = join(lease);
        long own = join(lease);
        FrameConnection waiter = connect(waiterToken);
        assertThat(ahead(waiter.send(BATCH, rankOf(own)))).isOne();
        WaitBudget budget = WaitBudget.ofProcess();
        // The budget would close an idle stream to get its slot. An earlier wait keeps this stream busy.
        if (wire == Wire.STREAM) {
            waiter.send(BATCH + "?wait=1m", rankOf(own));
            await().atMost(LIMIT).until(() -> slots() == 2);
        }
        while (budget.usedRatio(client) < 1) {
            closing(budget.admit(client));
        }

        assertThat(waiter.send(BATCH + "?wait=1m", rankOf(own)).receive().problem())
                .isEqualTo("503 overloaded");
        assertThat(ahead(waiter.send(BATCH + "?wait=1m", rankOf(holder)))).isZero();
        assertThat(ahead(waiter.send(BATCH, rankOf(own)))).isOne();
    }

    @Test
    void only_a_token_that_may_write_the_name_learns_about_its_queue() throws Exception {
        long token = join(lease);
        long id = HexFormat.fromHexDigitsToLong(lease.id());

        for (Question question : Question.values()) {
            byte[] ofLock = frame(new QueueQuery(question, NAME, token, id, "ann"));
            byte[] ofOtherName = frame(new QueueQuery(question, "other", token, id, "ann"));

            assertRefused(connect(readerToken).send(BATCH, ofLock).receive(), "403 forbidden");
            assertRefused(connect(waiterToken).send(BATCH, ofOtherName).receive(), "403 forbidden");
        }
        byte[] own = frame(new QueueQuery(Question.OWN_TOKENS, NAME, 0, id, "ann"));
        assertThat(connect(waiterToken).send(BATCH, own).receive().done().bytes())
                .isEqualTo(QueueQuery.result(token));
    }

    @Test
    void a_query_for_a_lock_among_other_frames_is_refused_alone() throws Exception {
        byte[] query = rankOf(join(lease));
        byte[] write = CommandFrames.command(UTF_8.encode("SET jobs/x=1"));
        FrameConnection connection = connect(waiterToken);

        assertThat(connection.send(BATCH, query, write).receive().codes()).containsExactly("malformed", "done");
        assertThat(connection.send(BATCH, write, query).receive().codes()).containsExactly("done", "malformed");
        assertThat(connection.send(BATCH, query, query).receive().codes()).containsExactly("malformed", "malformed");
    }

    @Test
    void a_damaged_query_is_refused_and_the_connection_stays_usable() throws Exception {
        long token = join(lease);
        ByteBuffer encoded = new QueueQuery(Question.WAITERS_AHEAD, NAME, token, 0, "").encoded();
        byte[] whole = new byte[encoded.remaining()];
        encoded.get(whole);
        List<ByteBuffer> damaged = new ArrayList<>(List.of(
                ByteBuffer.wrap(Arrays.copyOf(whole, whole.length + 1)),
                ByteBuffer.wrap(whole.clone()).put(0, (byte) '?'),
                ByteBuffer.wrap(whole.clone()).putInt(1, Integer.MAX_VALUE),
                ByteBuffer.wrap(whole.clone()).putInt(1, -1),
                new QueueQuery(Question.WAITERS_AHEAD, NAME, -1, 0, "").encoded(),
                new QueueQuery(Question.WAITERS_AHEAD, "", token, 0, "").encoded()));
        for (int length = 0; length < whole.length; length++) {
            damaged.add(ByteBuffer.wrap(whole, 0, length));
        }
        FrameConnection connection = connect(adminToken);

        for (ByteBuffer query : damaged) {
            assertRefused(
                    connection
                            .send(BATCH + "?wait=1m", CommandFrames.command(Kind.QUEUE, query))
                            .receive(),
                    "400 malformed");
        }
        assertRefused(
                connection
                        .send(BATCH, CommandFrames.withMinIndex(rankOf(token), -1))
                        .receive(),
                "400 malformed");

        assertThat(ahead(connection.send(BATCH, rankOf(token)))).isZero();
        LockWaitsTest.assertEmpty(node.machine().locks());
    }
}
