package io.raftlite.client.calls;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.each;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Consistency;
import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.RaftClient;
import io.raftlite.client.ReadOptions;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.CommandFrames.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which frames get a number or a key, and which share a batch. */
class CommandSenderTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String BATCH = "/api/v1/submit-batch";
    private static final String MACHINE = "/api/v1/machine/submit";
    private static final String SESSIONS = "/api/v1/sessions";
    private static final Response OK = ok("1", 7, 2);

    private final CountDownLatch gate = new CountDownLatch(1);
    private final FakeNode node = new FakeNode().on("/submit", OK);
    private final RaftClient client = FakeNode.connect(node.url());
    private final RaftClient sessionless =
            FakeNode.settings(node.url()).sessions(false).build();

    @AfterEach
    void close() {
        gate.countDown();
        client.close();
        sessionless.close();
        node.close();
    }

    private List<Integer> batchSizes(String path) {
        return node.received(path).stream()
                .map(batch -> FakeNode.frames(batch).size())
                .toList();
    }

    private CompletableFuture<?> readAfter(long index) {
        return client.get("a", new ReadOptions(Consistency.STALE, index));
    }

    /** Sends three calls before the first has its response, and returns the sizes of their batches. */
    private List<Integer> batchesOfThree(String path, Supplier<CompletableFuture<?>> call) {
        int earlier = batchSizes(path).size();
        node.heldBy(gate);
        List<CompletableFuture<?>> calls = List.of(call.get(), call.get(), call.get());
        gate.countDown();
        calls.forEach(CompletableFuture::join);
        return batchSizes(path).stream().skip(earlier).toList();
    }

    @Test
    void a_write_without_a_session_is_repeated_with_its_key() {
        node.on("/submit", broken(), OK);

        assertThat(sessionless.increment("n", 1)).succeedsWithin(WAIT);

        assertThat(node.keys()).hasSize(2).containsOnly(node.keys().getFirst());
    }

    @Test
    void writes_and_commands_get_keys_at_the_quota_of_sessions() {
        node.on(SESSIONS, FakeNode.noSessionLeft());

        assertThat(client.increment("n", 1)).succeedsWithin(WAIT);
        assertThat(client.submit("INCR n")).succeedsWithin(WAIT);

        assertThat(node.keys()).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void a_write_gets_no_key_if_its_session_is_refused_for_another_reason() {
        node.on(SESSIONS, problem(403, "forbidden", "not-applied", false));

        assertThat(client.increment("n", 1))
                .failsWithin(WAIT)
                .withThrowableThat()
                .withMessageContaining("forbidden");
        assertThat(node.frames()).isEmpty();
    }

    @Test
    void a_command_with_a_key_of_the_program_needs_no_session() {
        client.submit("INCR n", "mine").join();

        assertThat(node.keys()).containsExactly("mine");
        assertThat(node.received(SESSIONS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a b=c"})
    void the_read_of_any_key_is_one_frame_of_the_same_kind(String key) {
        assertThat(client.get(key).join()).contains("1");

        assertThat(node.frames())
                .containsExactly(new CommandFrames.Command(
                        Kind.KEY, StandardCharsets.UTF_8.encode(key), Optional.empty(), "", 0));
    }

    @Test
    void reads_after_an_index_that_the_client_has_seen_share_a_batch() {
        client.set("a", "1").join();
        node.on("/submit", ok("1", 3, 2), OK);
        client.get("a", new ReadOptions(Consistency.STALE, 0)).join();

        assertThat(batchesOfThree(BATCH, () -> readAfter(7))).containsExactly(1, 2);
    }

    @Test
    void reads_after_an_index_that_may_never_come_travel_alone() {
        client.set("a", "1").join();

        assertThat(batchesOfThree(BATCH, () -> readAfter(8))).containsExactly(1, 1, 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 8})
    void a_read_that_waits_for_an_index_delays_no_read_without_one(long index) throws InterruptedException {
        client.set("a", "1").join();
        node.on("/submit", FakeNode.silent(), OK);
        CompletableFuture<?> waiting = readAfter(index);
        node.awaitSilenced();

        assertThat(readAfter(0)).succeedsWithin(WAIT);
        assertThat(waiting).isNotDone();
    }

    @Test
    void a_frame_that_travels_alone_waits_for_no_other() throws InterruptedException {
        node.on("/submit", FakeNode.silent(), FakeNode.silent(), OK);
        var _ = readAfter(0);
        node.awaitSilenced();
        var _ = readAfter(8);
        node.awaitSilenced();

        assertThat(readAfter(8)).succeedsWithin(WAIT);
    }

    @Test
    void a_read_after_an_index_is_only_for_the_cluster_of_that_index() {
        node.on("/submit", OK.ofDisks("a b"), OK.ofDisks("x y"));
        client.get("a").join();

        assertThat(readAfter(7)).failsWithin(WAIT).withThrowableThat().withMessageContaining("another cluster");
    }

    /** A node drops the results that are too large for their batch. */
    @ParameterizedTest
    @CsvSource({"-1, 1, false", "0, 1, true", "8192, 1, true", "8193, 1, false", "1, 8192, false"})
    void keyed_commands_of_another_machine_share_a_batch_only_if_they_and_all_earlier_results_are_small(
            int earlierResultBytes, int commandBytes, boolean isShared) {
        node.serving(
                MACHINE,
                batch -> each(FakeNode.frames(batch).stream()
                        .map(frame -> frame.key().equals("first") ? ok("x".repeat(earlierResultBytes), 7, 2) : OK)
                        .toArray(Response[]::new)));
        if (earlierResultBytes >= 0) {
            client.submit(ByteBuffer.allocate(1), "first").join();
            client.submit(ByteBuffer.allocate(1), "second").join();
        }

        List<Integer> sizes = batchesOfThree(MACHINE, () -> client.submit(ByteBuffer.allocate(commandBytes), "key"));

        assertThat(sizes.size() < 3).as("whether %s has a shared batch", sizes).isEqualTo(isShared);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_write_that_waits_for_a_session_fails_when_its_handle_or_its_client_is_closed(boolean isHandle)
            throws InterruptedException {
        node.on("/groups/g" + SESSIONS, FakeNode.silent());
        RaftClient handle = client.group("g");
        CompletableFuture<?> write = handle.set("a", "1");
        node.awaitSilenced();

        (isHandle ? handle : client).close();

        assertThat(write).failsWithin(WAIT).withThrowableThat().withMessageContaining("closed; nothing was done");
    }
}
