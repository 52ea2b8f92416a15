package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code doctor --bundle} collects from nodes that respond, refuse, are old, or time out. */
class BugReportTest {
    private static final String DIAGNOSIS = "{\"name\":\"A\",\"disk\":null,\"settings\":[{\"name\":\"port\","
            + "\"value\":\"5000\",\"origin\":\"flag\"}],\"log\":[\"one\",\"two\"],\"threads\":[\"main\\n    at x\"]}";

    @TempDir
    Path directory;

    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode();
    private final CliRunner cli = new CliRunner(first.url());

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    private void serve(String firstName, String secondName) {
        List<URI> members = List.of(first.url(), second.url(), FakeNode.dead());
        first.status(firstName, "leader", 3, 9, members)
                .on("/api/v1/members", new FakeNode.Response(200, "{}"))
                .on("/metrics", new FakeNode.Response(200, "raft_term 3\n"))
                .on("/api/v1/diagnosis", new FakeNode.Response(200, DIAGNOSIS));
        second.status(secondName, "follower", 3, 9, members)
                .on("/api/v1/members", new FakeNode.Response(200, "{}"))
                .on("/metrics", FakeNode.problem(404, "no-such-path", "not-applied", false))
                .on("/api/v1/diagnosis", FakeNode.problem(403, "forbidden", "not-applied", false));
    }

    private static Map<String, String> unzipped(Path file) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                texts.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return texts;
    }

    @Test
    void zip_has_what_nodes_report_and_what_is_missing() throws Exception {
        serve("A", "B");
        Path file = directory.resolve("report");

        assertThat(cli.run("doctor", "--bundle", file.toString())).isZero();

        Map<String, String> texts = unzipped(file);
        assertThat(texts)
                .containsEntry("raft-report/A/log.txt", "one\ntwo\n")
                .containsEntry("raft-report/A/metrics.txt", "raft_term 3\n")
                .containsEntry("raft-report/A/threads.txt", "main\n    at x\n")
                .containsEntry("raft-report/A/node.json", "{\n  \"name\": \"A\",\n  \"disk\": null\n}\n")
                .containsKeys("raft-report/A/status.json", "raft-report/B/status.json")
                .doesNotContainKeys("raft-report/B/metrics.txt", "raft-report/B/log.txt");
        assertThat(texts.get("raft-report/A/settings.txt")).matches("port=5000 +# flag\n");
        assertThat(texts.get("raft-report/summary.txt"))
                .contains(
                        "does not respond: ",
                        "B did not give metrics.txt: ",
                        "B did not give settings, log and threads: it is forbidden");
        assertThat(cli.out()).contains("raft-report/A/  ", "missing: B did not give", "It has no keys, values");
    }

    @Test
    void unresponsive_node_does_not_block_the_others() throws Exception {
        serve("A", "B");
        second.silentFor("/metrics");
        Path file = directory.resolve("report.zip");

        assertThat(cli.run("doctor", "--bundle", file.toString(), "--timeout", "1s"))
                .isZero();

        assertThat(unzipped(file)).containsKeys("raft-report/A/metrics.txt", "raft-report/B/status.json");
        assertThat(cli.out()).contains("missing: B did not give metrics.txt: no response");
    }

    @Test
    void node_that_gave_no_status_is_asked_for_the_rest() throws Exception {
        serve("A", "B");
        second.on("/api/v1/status", FakeNode.broken()).on("/metrics", new FakeNode.Response(200, "raft_term 3\n"));
        Path file = directory.resolve("report.zip");

        assertThat(cli.run("doctor", "--bundle", file.toString())).isZero();

        assertThat(unzipped(file))
                .containsEntry(
                        "raft-report/http_localhost_" + second.url().getPort() + "/metrics.txt", "raft_term 3\n");
        assertThat(cli.out()).contains("did not give status.json");
    }

    @Test
    void node_with_groups_that_gave_no_status_is_asked_for_its_groups() throws Exception {
        String groups = """
            {"id":"A","name":"A","groups":[{"name":"orders","url":"URL/groups/orders","members":[{"id":"A","name":"A","url":"URL"}]}]}""";
        first.on("/api/v1/status", FakeNode.broken())
                .on("/api/v1/members", FakeNode.problem(400, "group-required", "not-applied", false))
                .on(
                        "/groups",
                        new FakeNode.Response(
                                200, groups.replace("URL", first.url().toString())))
                .on("/groups/orders/api/v1/status", new FakeNode.Response(200, "{}"));
        Path file = directory.resolve("report.zip");

        assertThat(cli.run("doctor", "--bundle", file.toString())).as(cli::err).isZero();

        assertThat(unzipped(file)).containsKey("raft-report/A/status/orders.json");
    }

    @Test
    void names_of_nodes_lead_nowhere_else_and_do_not_clash() throws Exception {
        serve("../../x", "../../x");
        Path file = directory.resolve("report.zip");

        assertThat(cli.run("doctor", "--bundle", file.toString())).isZero();

        assertThat(unzipped(file))
                .containsKeys("raft-report/__.._x/status.json", "raft-report/__.._x-2/status.json")
                .allSatisfy((name, text) -> assertThat(name).doesNotContain("/../"));
    }

    @Test
    void existing_file_is_replaced_only_if_asked_for() throws Exception {
        serve("A", "B");
        Path file = Files.writeString(directory.resolve("report.zip"), "old");

        assertThat(cli.run("doctor", "--bundle", file.toString())).isEqualTo(2);
        assertThat(file).hasContent("old");
        assertThat(cli.err()).contains("exists; nothing was done");

        assertThat(cli.run("doctor", "--bundle", file.toString(), "--force")).isZero();
        assertThat(unzipped(file)).isNotEmpty();
    }

    @Test
    void no_file_is_written_if_no_node_responds() {
        CliRunner lost = new CliRunner(FakeNode.dead());

        assertThat(lost.run(
                        "doctor", "--bundle", directory.resolve("report.zip").toString()))
                .isEqualTo(3);

        assertThat(lost.err()).contains("no file was written", "--endpoints");
        assertThat(directory).isEmptyDirectory();
    }
}
