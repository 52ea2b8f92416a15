package io.raftlite.client;

import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a program learns from a call that failed. */
class ErrorsTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void close() {
        node.close();
    }

    private RaftClient client(boolean sessions) {
        return FakeNode.settings(node.url()).sessions(sessions).build();
    }

    @SuppressWarnings("deprecation") // Old calls keep working.
    private static Stream<CompletableFuture<?>> everyCall(RaftClient client) {
        return Stream.of(
                client.submit("SET x=1"),
                client.submit("SET x=1", "key"),
                client.submit(ByteBuffer.allocate(1)),
                client.read(ByteBuffer.allocate(1)),
                client.set("x", "1"),
                client.delete("x"),
                client.compareAndSet("x", "1", "2"),
                client.compareAndSet("x", "1", "two words"),
                client.setIfAbsent("x", "1"),
                client.increment("x", 1),
                client.get("x"),
                client.scan("", "", 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void every_call_gives_the_error_itself_to_what_depends_on_it(boolean sessions) {
        node.on("/submit", problem(413, "too-large", "not-applied", false));
        node.on("/api/v1", problem(413, "too-large", "not-applied", false));

        try (RaftClient client = client(sessions)) {
            assertThat(everyCall(client)
                            .map(call -> call.handle((done, failure) -> failure).join()))
                    .hasOnlyElementsOfType(Refused.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void every_call_of_a_closed_client_says_closed(boolean sessions) {
        RaftClient client = client(sessions);
        client.close();

        assertThat(Stream.concat(everyCall(client), Stream.of(client.status()))
                        .map(call -> call.handle((done, failure) -> failure).join()))
                .allSatisfy(failure -> assertThat(failure).isInstanceOfSatisfying(Unavailable.class, closed -> {
                    assertThat(closed.code()).isEqualTo("closed");
                    assertThat(closed.isRetryable()).isFalse();
                }));
        assertThat(node.received("/")).isEmpty();
    }

    @Test
    void every_call_of_the_admin_of_a_closed_client_says_closed(@TempDir Path directory) throws IOException {
        node.on("/", new FakeNode.Response(200, "a backup"));
        RaftClient client = client(true);
        ClusterAdmin admin = client.admin();
        Path backup = Files.writeString(directory.resolve("backup"), "a backup");
        client.close();

        List<ThrowingCallable> calls = List.of(
                admin::status,
                admin::examine,
                admin::members,
                () -> admin.remove("A"),
                () -> admin.transfer("A"),
                admin::snapshot,
                () -> admin.snapshot("A"),
                () -> admin.backup(directory.resolve("other")),
                () -> admin.backup(OutputStream.nullOutputStream()),
                () -> admin.restore(backup));

        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(call)
                        .isInstanceOfSatisfying(
                                Unavailable.class,
                                closed -> assertThat(closed.code()).isEqualTo("closed")));
        assertThat(node.received("/")).isEmpty();
    }

    @Test
    @SuppressWarnings({"NullAway", "deprecation"})
    void null_is_named_at_once() {
        try (RaftClient client = client(true)) {
            Map<String, ThrowingCallable> calls = Map.of(
                    "command", () -> client.submit((String) null),
                    "bytes", () -> client.submit((ByteBuffer) null),
                    "idempotencyKey", () -> client.submit("SET x=1", null),
                    "options", () -> client.get("x", null),
                    "prefix", () -> client.scan(null, "", 1),
                    "key", () -> client.set(null, "1"),
                    "value", () -> client.set("x", null),
                    "addresses", () -> RaftClient.builder().endpoints(null),
                    "timeout", () -> RaftClient.builder().timeout(null),
                    "attemptTimeout", () -> RaftClient.builder().attemptTimeout(null));

            assertThat(calls)
                    .allSatisfy((name, call) -> assertThatThrownBy(call)
                            .isInstanceOf(NullPointerException.class)
                            .hasMessage(name));
        }
    }

    @Test
    void setting_that_is_too_short_is_named() {
        assertThatThrownBy(() -> RaftClient.builder().waitForRoom(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("waitForRoom is PT0S, and must be at least 1 ms");
    }

    @Test
    void errors_say_whether_a_later_attempt_makes_sense() {
        assertThat(new Unavailable("no leader", "no-leader", "").isRetryable()).isTrue();
        assertThat(new Refused("too many", "overloaded", "").isRetryable()).isTrue();
        assertThat(new Refused("too large", "too-large", "").isRetryable()).isFalse();
        assertThat(new OutcomeUnknown("perhaps", "outcome-unknown", "").isRetryable())
                .isFalse();
        assertThat(new InvalidCommand("no key", "invalid-command", "").isRetryable())
                .isFalse();
        assertThat(new No("NO 5", "compare-failed", "").isRetryable()).isFalse();
    }
}
