package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.raftlite.client.FakeNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands without {@code --group} at a node with groups. */
class AllGroupsTest {
    private static final List<String> FOR_ONE = List.of(
            "machine submit {}",
            "machine read {}",
            "SET x=1",
            "submit SET x=1",
            "submit -f -",
            "get x",
            "get x --watch",
            "set x 1",
            "del x",
            "scan",
            "export --prefix a",
            "import --file - --dry-run",
            "status --watch",
            "leader",
            "transfer",
            "bench",
            "check perf",
            "lock job -- true",
            "elect job -- true",
            "backup -",
            "restore -");

    /** These subcommands work on all groups or nodes, or ask no node. */
    private static final Set<String> FOR_ALL = Set.of(
            "health",
            "recover",
            "members",
            "snapshot",
            "doctor",
            "usage",
            "logs",
            "groups",
            "drain",
            "context",
            "completion",
            "help");

    private final FakeNode node = new FakeNode();
    private final CliRunner cli = new CliRunner(node.url());

    @BeforeEach
    void host() {
        FakeNode.Response refusal = FakeNode.problem(400, "group-required", "not-applied", false);
        for (String path : List.of("/", "/submit", "/api/v1/submit-batch")) {
            node.on(path, refusal);
        }
        node.on("/groups", new FakeNode.Response(200, "{\"groups\":[{\"name\":\"accounts\"},{\"name\":\"orders\"}]}"));
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup DIR", "usage", "snapshot", "check data"})
    void a_token_for_one_group_is_asked_to_name_it(String line, @TempDir Path directory) {
        node.on("/groups", FakeNode.problem(403, "forbidden", "not-applied", false));

        assertThat(cli.run(
                        line.replace("DIR", directory.resolve("new").toString()).split(" ")))
                .isEqualTo(5);

        assertThat(cli.err()).contains("forbidden");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "leader", "health", "doctor", "logs", "usage", "check data"})
    void an_unknown_group_is_named(String line) {
        node.on("/groups/nope", new FakeNode.Response(503, """
                {"code":"no-group","detail":"this node has not started the group nope","presence":"unlisted",
                "outcome":"not-applied","retryable":true}"""));

        assertThat(cli.run(("--group nope " + line).split(" "))).isNotZero();

        assertThat(cli.out() + cli.err()).contains("no group nope").doesNotContain("no node responds");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "set x 1"})
    void a_group_at_nodes_without_groups_is_explained(String line) {
        FakeNode.Response unknown = FakeNode.problem(404, "no-such-path", "not-applied", false);
        node.on("/groups/orders", unknown);

        assertThat(cli.run(("--group orders " + line).split(" "))).isNotZero();

        assertThat(cli.out() + cli.err()).contains("it has no groups");
    }

    @Test
    void every_subcommand_is_for_all_groups_or_for_one() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        Terminal help = new Terminal(
                List.of("help"),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                nowhere,
                nowhere,
                Map.of(),
                false,
                false,
                () -> false);
        Set<String> known = new HashSet<>(FOR_ALL);
        FOR_ONE.forEach(line -> known.add(line.split(" ", -1)[0]));

        assertThat(RaftClientCommand.commandLine(help, new FastPath(), client -> {})
                        .getSubcommands()
                        .keySet())
                .isSubsetOf(known);
    }

    @ParameterizedTest
    @FieldSource("FOR_ONE")
    void a_command_for_one_group_names_the_groups(String line) {
        int exitCode = cli.with("SET x=1\n").run(line.split(" ", -1));

        assertThat(cli.err()).contains("needs --group", "the groups are accounts, orders");
        assertThat(exitCode).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void a_group_that_fails_does_not_stop_the_others() {
        node.on("/groups/accounts/api/v1/snapshot", FakeNode.problem(403, "forbidden", "not-applied", false));
        node.on("/groups/orders/api/v1/snapshot", new FakeNode.Response(200, "{\"index\":7,\"term\":2,\"bytes\":90}"));

        assertThat(cli.run("snapshot", "-o", "json")).isEqualTo(ExitCode.REFUSED);

        assertThat(cli.out().lines().map(JsonParser::parseString))
                .containsExactly(
                        JsonParser.parseString("{group:accounts,exitCode:5,result:null}"),
                        JsonParser.parseString("{group:orders,exitCode:0,result:{index:7,term:2,bytes:90}}"));
        assertThat(cli.err()).contains("accounts: error: ", "1 of 2 groups failed: accounts");
    }

    @Test
    void the_earlier_file_of_a_group_whose_backup_fails_is_kept_but_not_restored(@TempDir Path directory)
            throws IOException {
        Files.writeString(directory.resolve("orders.raft"), "last week");
        for (String group : List.of("accounts", "orders")) {
            node.on("/groups/" + group + "/api/v1/backup", FakeNode.problem(403, "forbidden", "not-applied", false));
        }

        assertThat(cli.run("backup", directory.toString(), "--force")).isNotZero();
        assertThat(cli.run("restore", directory.toString())).isNotZero();

        assertThat(cli.err()).contains("its backup has failed; to use the earlier one");
        assertThat(directory.resolve("orders.raft.old")).hasContent("last week");
    }
}
