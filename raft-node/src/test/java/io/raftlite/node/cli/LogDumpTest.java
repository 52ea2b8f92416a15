package io.raftlite.node.cli;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.typed.TypedMachine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The descriptions of commands in {@code raft-node data dump}. */
class LogDumpTest {
    record Split(String bill, int parts) {}

    private static final class Shares extends TypedMachine<Split, Integer, Integer> {
        @Override
        protected Integer apply(Split split) {
            return 100 / split.parts();
        }

        @Override
        protected Integer state() {
            return 0;
        }

        @Override
        protected void restore(Integer state) {}
    }

    @TempDir
    Path data;

    private NodeConfig config() {
        return NodeConfig.builder("shares", "A", Map.of("A", URI.create("http://127.0.0.1:" + FreePorts.next())))
                .data(data)
                .build();
    }

    private void submit(Split split) throws Exception {
        Shares shares = new Shares();
        try (RaftNode node = RaftNode.start(config(), shares)) {
            node.ready().get(1, MINUTES);
            node.submit(shares, split).get(1, MINUTES);
        }
    }

    private static String lastCommand(String... words) {
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        assertThat(NodeProgram.run(writer, writer, words)).as("%s", out).isZero();
        return out.toString().lines().filter(line -> line.contains("base64")).reduce("", (earlier, later) -> later);
    }

    private static List<String> columns(Path directory) {
        return List.of(lastCommand("data", "dump", directory.toString()).split("\t", -1));
    }

    @Test
    void the_command_at_which_apply_threw_is_described_after_its_bytes() {
        assertThatThrownBy(() -> submit(new Split("lunch", 0))).hasMessageContaining("by zero");

        assertThat(columns(data)).hasSize(5).endsWith("Split[bill=\"lunch\", parts=0]");
    }

    @Test
    void control_characters_stay_within_their_column_and_are_kept_in_json() throws Exception {
        submit(new Split("a\tb\nc\u001b", 2));

        JsonObject json = JsonParser.parseString(lastCommand("data", "dump", "--json", data.toString()))
                .getAsJsonObject();

        assertThat(columns(data))
                .hasSize(5)
                .last()
                .asString()
                .endsWith("parts=2]")
                .doesNotContain("\u001b");
        assertThat(json.get("description").getAsString()).isEqualTo("Split[bill=\"a\tb\nc\u001b\", parts=2]");
    }

    @Test
    void a_damaged_schema_costs_only_the_description() throws Exception {
        submit(new Split("lunch", 2));
        List<String> described = columns(data);

        Files.writeString(data.resolve("program"), "damaged");

        assertThat(described).hasSize(5);
        assertThat(columns(data)).isEqualTo(described.subList(0, 4));
    }

    @Test
    void the_commands_of_each_group_are_described_by_its_own_kind() throws Exception {
        try (RaftGroups groups = RaftGroups.start(config())) {
            Shares shares = new Shares();
            groups.group("shares", shares).submit(shares, new Split("lunch", 2)).get(1, MINUTES);
            groups.store("keys")
                    .submit(new StoreTransaction(List.of(), List.of(StoreTransaction.Step.set("a", "1"))).encoded())
                    .get(1, MINUTES);
        }

        assertThat(columns(data.resolve("groups/shares"))).endsWith("Split[bill=\"lunch\", parts=2]");
        assertThat(columns(data.resolve("groups/keys"))).endsWith("TXN SET a=\"1\"");
    }
}
