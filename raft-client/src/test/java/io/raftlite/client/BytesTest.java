package io.raftlite.client;

import static io.raftlite.client.FakeNode.each;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.FakeNode.Command;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Commands and queries for a state machine that is not the key-value store. */
class BytesTest {
    private static final String SUBMIT = "/api/v1/machine/submit";
    private static final String READ = "/api/v1/machine/read";

    private final CountDownLatch gate = new CountDownLatch(1);
    private final FakeNode node = new FakeNode();

    @AfterEach
    void close() {
        gate.countDown();
        node.close();
    }

    private RaftClient client(boolean sessions) {
        return FakeNode.settings(node.url()).sessions(sessions).build();
    }

    private static ByteBuffer bytes(String text) {
        return StandardCharsets.UTF_8.encode(text);
    }

    private List<Command> asked(String path, int request) {
        return FakeNode.commands(node.received(path).get(request));
    }

    @Test
    void a_command_is_numbered_and_its_buffer_stays_as_it_is() {
        node.on(SUBMIT, each(ok("done", 7, 2)));
        ByteBuffer command = bytes("-add 5-").position(1).limit(6);

        try (RaftClient client = client(true)) {
            assertThat(client.submit(command).join()).isEqualTo(new Answer(bytes("done"), 7, 2, false));
        }

        assertThat(command).isEqualTo(bytes("add 5"));
        Command sent = asked(SUBMIT, 0).get(0);
        assertThat(sent).isEqualTo(new Command("add 5", 12, sent.seen() + 1, sent.seen()));
    }

    @Test
    void commands_travel_together_but_not_with_questions_or_with_commands_of_the_store() {
        node.heldBy(gate)
                .on(SUBMIT, each(ok("1", 1, 1)), each(ok("2", 2, 1), ok("3", 3, 1)))
                .on(READ, each(ok("3", 3, 1)))
                .on("/submit", ok("OK", 4, 1));

        try (RaftClient client = client(false)) {
            List<CompletableFuture<Answer>> responses =
                    List.of(client.submit(bytes("a")), client.submit(bytes("b")), client.submit(bytes("c")));
            CompletableFuture<Answer> read = client.read(bytes("?"));
            CompletableFuture<Applied> text = client.submit("SET x=1");
            gate.countDown();

            assertThat(responses).extracting(answer -> answer.join().index()).containsExactly(1L, 2L, 3L);
            assertThat(read.join().result()).isEqualTo(bytes("3"));
            assertThat(text.join().result()).isEqualTo("OK");
        }

        assertThat(asked(SUBMIT, 1)).containsExactly(Command.of("b"), Command.of("c"));
        assertThat(asked(READ, 0)).containsExactly(Command.of("?"));
    }

    @Test
    void a_read_names_its_index_in_its_frame() {
        node.on(READ, each(ok("first", 9, 1)));

        try (RaftClient client = client(true)) {
            ReadOptions options = new ReadOptions(Consistency.STALE, 9);

            assertThat(client.read(bytes("?"), options).join().result()).isEqualTo(bytes("first"));
        }

        assertThat(node.received(READ)).singleElement().satisfies(batch -> {
            assertThat(batch.pathAndQuery()).isEqualTo(READ + "?consistency=stale&forward=false");
            assertThat(FakeNode.frames(batch).getFirst().minIndex()).isEqualTo(9);
        });
    }

    @Test
    void a_request_for_another_state_machine_is_refused_with_that_reason() {
        FakeNode.Response nothing = problem(404, "no-such-path", "not-applied", false);
        node.on(SUBMIT, nothing).on(READ, nothing).on("/submit", nothing);

        try (RaftClient client = client(true)) {
            for (CompletableFuture<Answer> bytes : List.of(client.submit(bytes("a")), client.read(bytes("?")))) {
                assertThatThrownBy(bytes::join)
                        .hasCauseInstanceOf(Refused.class)
                        .hasMessageContaining("it runs the key-value store");
            }
            assertThatThrownBy(client.submit("SET x=1")::join)
                    .hasCauseInstanceOf(Refused.class)
                    .hasMessageContaining("it runs another state machine than the key-value store");
        }
    }

    @Test
    void a_response_without_a_result_is_none() {
        node.on(SUBMIT, ok("text", 7, 2), new FakeNode.Response(200, "{\"index\":7}"));

        try (RaftClient client = client(false)) {
            assertThat(client.submit(bytes("a")).join().result()).isEqualTo(bytes("text"));
            assertThatThrownBy(client.submit(bytes("a"))::join).hasCauseInstanceOf(OutcomeUnknown.class);
        }
    }
}
