package io.raftlite.node.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.raftlite.node.RaftNode;
import io.raftlite.node.Sum;
import io.raftlite.node.store.FrameConnection.Wire;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.CommandFrames.Done;
import io.raftlite.protocol.CommandFrames.Kind;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Frames with an idempotency key, and frames with an index to wait for. */
@ParameterizedClass
@EnumSource(Wire.class)
class FrameOptionsTest {
    private static final String BATCH = "/api/v1/submit-batch";
    private static final String STALE = "?consistency=stale";

    /** So many writes follow a read that one which does not wait for its index cannot see the last. */
    private static final int WRITES = 20;

    @Parameter
    Wire wire;

    private static byte[] append(String value, String key) {
        Step step = new Step(Action.APPEND, "mails/", value, 0, 0);
        return CommandFrames.keyed(
                CommandFrames.command(Kind.TRANSACTION, new StoreTransaction(List.of(), List.of(step)).encoded()), key);
    }

    private static byte[] text(String command) {
        return CommandFrames.command(UTF_8.encode(command));
    }

    private static byte[] value(String key) {
        return CommandFrames.command(Kind.KEY, UTF_8.encode(key));
    }

    @Test
    void a_transaction_with_an_idempotency_key_is_applied_once_also_if_it_is_repeated_as_json() throws Exception {
        try (OneNode node = OneNode.start();
                FrameConnection connection = new FrameConnection(node.node(), wire, "")) {
            Done first = connection.send(BATCH, append("hi", "k")).receive().done();

            Done again = connection.send(BATCH, append("hi", "k")).receive().done();
            JsonObject asJson = ApiResponses.good(node.sendWithKey(
                    "POST", "/api/v1/txn", "{\"then\":[{\"append\":\"mails/\",\"value\":\"hi\"}]}", "k"));

            assertThat(again).isEqualTo(new Done(first.bytes(), first.index(), first.term(), true));
            assertThat(asJson.get("index").getAsLong()).isEqualTo(first.index());
            assertThat(connection.send(BATCH, append("other", "k")).receive().codes())
                    .containsExactly("invalid-command");
            assertThat(ApiResponses.good(node.send("GET", "/api/v1/kv?prefix=mails/", ""))
                            .getAsJsonArray("items"))
                    .hasSize(1);
        }
    }

    @Test
    void a_read_of_the_store_waits_for_its_index() throws Exception {
        try (OneNode node = OneNode.start();
                FrameConnection reader = new FrameConnection(node.node(), wire, "");
                FrameConnection writer = new FrameConnection(node.node(), wire, "")) {
            long index = writer.send(BATCH, text("SET n=0")).receive().done().index() + WRITES;

            reader.send(
                    BATCH + STALE,
                    CommandFrames.withMinIndex(value("n"), index),
                    CommandFrames.withMinIndex(text("GET n"), index));
            for (int i = 0; i < WRITES; i++) {
                writer.send(BATCH, text("INCR n")).receive().done();
            }

            assertThat(reader.receive().results())
                    .map(result -> UTF_8.decode(((Done) result).bytes()).toString())
                    .containsExactly("" + WRITES, "" + WRITES);
        }
    }

    @Test
    void a_read_of_a_machine_waits_for_its_index() throws Exception {
        try (RaftNode node = RaftNode.start(OneNode.Starter.PROGRAM.config("sums"), new Sum())) {
            node.ready().get(1, TimeUnit.MINUTES);
            long index = node.submit(Sum.number(1)).join().index() + WRITES;
            try (FrameConnection reader = new FrameConnection(node, wire, "")) {
                reader.send(
                        "/api/v1/machine/read" + STALE,
                        CommandFrames.withMinIndex(CommandFrames.command(Sum.number(0)), index));
                for (int i = 0; i < WRITES; i++) {
                    node.submit(Sum.number(1)).join();
                }

                assertThat(reader.receive().done().bytes()).isEqualTo(Sum.number(1 + WRITES));
            }
        }
    }

    @Test
    void a_frame_with_a_damaged_option_is_refused_alone() throws Exception {
        byte[] twoOptions = CommandFrames.withMinIndex(CommandFrames.keyed(value("n"), "k"), 1);
        byte[] shortIndex = ByteBuffer.allocate(8).putInt(4).put((byte) 16).array();
        byte[] shortKey =
                ByteBuffer.allocate(7).putInt(3).put((byte) 8).put((byte) 2).array();
        try (OneNode node = OneNode.start();
                FrameConnection connection = new FrameConnection(node.node(), wire, "")) {
            for (byte[] damaged : List.of(
                    twoOptions,
                    shortIndex,
                    shortKey,
                    append("hi", ""),
                    append("hi", "\n"),
                    CommandFrames.withMinIndex(value("n"), -1))) {
                assertThat(connection
                                .send(BATCH, damaged, text("INCR n"))
                                .receive()
                                .codes())
                        .containsExactly("malformed", "done");
            }
        }
    }
}
