package io.raftlite.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.node.DurableSum;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.VersionedSum;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output and the errors of {@code raft-node data} and {@code raft-node recover} on a recorded directory. */
class DataCommandTest {
    private static final Path RECORDED = Path.of("storage", "src", "test", "resources", "directories", "format-1");
    private static final String A = "http://localhost:5000";
    private static final String B = "http://localhost:5001";
    private static final String C = "http://localhost:5002";

    @TempDir
    Path directory;

    private StringWriter out = new StringWriter();
    private StringWriter err = new StringWriter();

    @BeforeEach
    void copy() throws IOException {
        try (Stream<Path> files = Files.list(RECORDED)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(String.valueOf(file.getFileName())));
            }
        }
    }

    private int run(String... words) {
        out = new StringWriter();
        err = new StringWriter();
        return NodeProgram.run(new PrintWriter(out, true), new PrintWriter(err, true), words);
    }

    @Test
    void an_inspection_lists_identity_vote_log_members_and_files() {
        assertThat(run("data", "inspect", directory.toString())).isZero();

        assertThat(out.toString().lines())
                .contains(
                        "term       7, vote for http://localhost:5002",
                        "entries    31..36, commit hint 35",
                        "base       snapshot of (index 33, term 5)",
                        "members    voters=[" + A + ", " + B + "] learners=[http://localhost:5002]",
                        "snapshot   snapshot-0000000000000033-0000000000000005.snap, (index 33, term 5), 286 bytes,"
                                + " sound");
    }

    @Test
    void an_inspection_for_programs_is_one_object() {
        assertThat(run("data", "inspect", "--json", directory.toString())).isZero();

        JsonObject json = JsonParser.parseString(out.toString()).getAsJsonObject();
        assertThat(json.get("lastIndex").getAsLong()).isEqualTo(36);
        assertThat(json.get("votedFor").getAsString()).isEqualTo("http://localhost:5002");
        JsonArray segments = json.getAsJsonArray("segments");
        assertThat(segments).hasSize(3);
        assertThat(json.getAsJsonArray("damage")).isEmpty();
    }

    @Test
    void a_verification_ends_with_1_and_names_file_and_offset_of_the_damage() throws IOException {
        assertThat(run("data", "verify", directory.toString())).isZero();
        assertThat(out.toString()).startsWith("OK: 3 segments and 2 snapshots");

        Path file = directory.resolve("wal-0000000000000001.log");
        byte[] bytes = Files.readAllBytes(file);
        bytes[100] ^= 1;
        Files.write(file, bytes);
        assertThat(run("data", "verify", directory.toString())).isEqualTo(1);
        assertThat(out.toString()).contains("wal-0000000000000001.log is corrupt at offset 64");
        assertThat(run("data", "verify", directory.toString(), "--json")).isEqualTo(1);
        assertThat(JsonParser.parseString(out.toString())
                        .getAsJsonObject()
                        .get("sound")
                        .getAsBoolean())
                .isFalse();
        assertThat(run("data", "dump", directory.toString())).isEqualTo(1);
        assertThat(err.toString()).contains("corrupt at offset 64");
    }

    @Test
    void a_torn_tail_is_reported_and_is_no_damage() throws IOException {
        assertThat(run("data", "verify", "--json", directory.toString())).isZero();
        assertThat(out.toString()).contains("\"sound\":true,\"clean\":true");
        List<String> segments;
        try (Stream<Path> files = Files.list(directory)) {
            segments = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith("wal-"))
                    .sorted()
                    .toList();
        }
        Path last = directory.resolve(segments.get(segments.size() - 1));
        byte[] recorded = Files.readAllBytes(last);
        // The recorded file is smaller than those of a node, and a torn write in a short file is damage.
        byte[] bytes = Arrays.copyOf(recorded, 16 << 20);
        bytes[recorded.length - 1] = 1;
        Files.write(last, bytes);

        assertThat(run("data", "verify", directory.toString())).isZero();
        assertThat(out.toString())
                .contains("torn       " + last.getFileName(), "the next start cuts them")
                .contains("are sound; an incomplete last write is normal after a crash");
        assertThat(run("data", "verify", "--json", directory.toString())).isZero();
        assertThat(out.toString()).contains("\"sound\":true,\"clean\":false,\"torn\":[{\"file\":");
    }

    @Test
    void a_database_is_listed_as_not_checked_and_a_missing_one_is_damage(@TempDir Path data) throws Exception {
        NodeConfig config = NodeConfig.builder("sum", "A", Map.of("A", URI.create("http://localhost:5000")))
                .data(data)
                .mounted()
                .build();
        try (RaftNode node = RaftNode.start(config, new DurableSum(true))) {
            node.submit(ByteBuffer.allocate(Long.BYTES)).get(1, TimeUnit.MINUTES);
            node.takeSnapshot().get(1, TimeUnit.MINUTES);
        }

        assertThat(run("data", "verify", data.toString())).isZero();
        assertThat(out.toString()).contains("database   state, 1 files, ", "not checked");

        Files.delete(data.resolve("state/database/sum"));

        assertThat(run("data", "verify", data.toString())).isEqualTo(1);
        assertThat(out.toString()).contains("the snapshot refers to a database");
    }

    @Test
    void a_rise_is_shown_as_a_version(@TempDir Path data) throws Exception {
        NodeConfig config = NodeConfig.builder(
                        "sum", "A", Map.of("A", URI.create("http://127.0.0.1:" + FreePorts.next())))
                .data(data)
                .build();
        try (RaftNode node = RaftNode.start(config, new VersionedSum(true, 2))) {
            node.raiseVersion(2).get(1, TimeUnit.MINUTES);
        }

        assertThat(run("data", "inspect", data.toString())).isZero();
        assertThat(out.toString().lines()).contains("version    2");
        assertThat(run("data", "dump", data.toString())).isZero();
        assertThat(out.toString()).contains("\tversion\t2");
    }

    @Test
    void a_dump_lists_the_entries_a_line_each() {
        assertThat(run("data", "dump", directory.toString())).isZero();
        List<String> lines = out.toString().lines().toList();
        assertThat(lines)
                .hasSize(6)
                .startsWith("31\t4\tcommand\tSET x=31.4")
                .contains("33\t5\tno-op")
                .endsWith("36\t6\tconfiguration\tvoters=[" + A + ", " + B + "] learners=[http://localhost:5002]");

        assertThat(run("data", "dump", "--json", directory.toString())).isZero();
        assertThat(out.toString().lines().findFirst())
                .contains("{\"index\":31,\"term\":4,\"timeMillis\":1031,\"type\":\"command\",\"text\":\"SET x=31.4\"}");
    }

    @Test
    void what_is_no_directory_of_a_node_is_refused_with_a_sentence() {
        assertThat(run("data", "inspect", directory.resolve("none").toString())).isEqualTo(1);
        assertThat(err.toString()).contains("no file 'identity'");
        assertThat(run("data")).isEqualTo(2);
        assertThat(err.toString()).contains("inspect, verify, dump and backup");
        assertThat(run("data", "inspekt")).isEqualTo(2);
        assertThat(err.toString()).contains("did you mean inspect?");
    }

    @Test
    void a_recovery_shows_its_plan_and_is_executed_only_with_yes() throws IOException {
        String before = Files.readString(directory.resolve("identity"));

        assertThat(run("recover", "--members", A + "/," + B, "--data", directory.toString()))
                .isZero();
        assertThat(out.toString())
                .contains(
                        "last entry   index 36, term 6", "members      [" + A + ", " + B + "]", "Nothing was changed");
        assertThat(Files.readString(directory.resolve("identity"))).isEqualTo(before);

        assertThat(run("recover", "--members", A, "--data", directory.toString(), "--yes"))
                .isZero();
        assertThat(out.toString()).contains("Done: the cluster is ");
        assertThat(Files.readString(directory.resolve("identity")))
                .contains("format=2", "recoveries=1", "voter.1=" + A, "recovery.1=time=");
        assertThat(run("data", "inspect", directory.toString())).isZero();
        assertThat(out.toString()).contains("members    voters=[" + A + "]").contains("recovered  time=");
    }

    @Test
    void a_member_of_a_recovery_may_be_named_as_its_directory_is() {
        String own = String.valueOf(directory.getFileName());

        assertThat(run("recover", "--members", own, "--data", directory.toString()))
                .isZero();
        assertThat(out.toString()).contains("members      [" + A + "]");
        assertThat(run("recover", "--members", "nobody", "--data", directory.toString()))
                .isEqualTo(2);
    }

    @Test
    void names_are_known_after_another_directory_was_recovered() throws IOException {
        Configuration members = Configuration.ofVoters(List.of(NodeId.of(A), NodeId.of(B), NodeId.of(C)));
        for (String name : List.of("A", "B")) {
            Birth birth = new Birth("raft", "c1", NodeId.of(name.equals("A") ? A : B), members);
            DataDirectory.open(directory.resolve(name), birth, name, 1 << 20).close();
        }

        for (String name : List.of("A", "B")) {
            String data = directory.resolve(name).toString();
            assertThat(run("recover", "--members", "A,B", "--data", data, "--yes"))
                    .as(err.toString())
                    .isZero();
            assertThat(out.toString()).contains("members      [" + A + ", " + B + "]");
        }
    }

    @Test
    void a_recovery_of_non_members_or_without_this_node_is_refused() {
        assertThat(run("recover", "--members", A + ",Z", "--data", directory.toString()))
                .isEqualTo(2);
        assertThat(err.toString()).contains("'Z' is not a member");
        assertThat(run("recover", "--members", B, "--data", directory.toString()))
                .isEqualTo(2);
        assertThat(err.toString()).contains("is not among");
        assertThat(run("recover", "--members", ",", "--data", directory.toString()))
                .isEqualTo(2);
        assertThat(err.toString()).contains("is not a list like A,B");
    }
}
