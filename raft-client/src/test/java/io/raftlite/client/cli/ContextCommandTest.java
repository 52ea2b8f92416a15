package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContextCommandTest {
    private final FakeNode test = new FakeNode();
    private final FakeNode live = new FakeNode();
    private final StringWriter out = new StringWriter();

    @TempDir
    Path home;

    ContextCommandTest() {
        test.on("/submit", value("of the test"));
        live.on("/submit", value("of the live cluster"));
    }

    private static FakeNode.Response value(String text) {
        return new FakeNode.Response(200, "{\"success\":true,\"result\":\"" + text + "\",\"index\":1,\"term\":1}");
    }

    @AfterEach
    void close() {
        test.close();
        live.close();
    }

    private String run(Map<String, String> variables, String... arguments) {
        out.getBuffer().setLength(0);
        Map<String, String> environment = new TreeMap<>(variables);
        environment.put("HOME", home.toString());
        PrintWriter writer = new PrintWriter(out, true);
        CliRunner.run(new Terminal(
                List.of(arguments),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                writer,
                writer,
                environment,
                false,
                false,
                () -> false));
        return out.toString();
    }

    /** Returns the paths at which the live node was asked. */
    private List<String> paths() {
        return Stream.of("/groups/accounts/submit", "/groups/orders/submit")
                .filter(path -> !live.received(path).isEmpty())
                .toList();
    }

    private void write(String name, String text, Charset charset) throws IOException {
        Path directory = Files.createDirectories(home.resolve(".config/raft-lite/contexts"));
        Files.writeString(directory.resolve(name), text, charset);
    }

    @ParameterizedTest
    @CsvSource({
        "'', set x 1, accounts",
        "orders, set x 1, orders",
        "'', set x 1 --group orders, orders",
        "accounts, set x 1 --group orders, orders",
        "'', set x 1 --context old, accounts",
        "'', set x 1 --context old --group orders, orders",
        "orders, set x 1 --context live --group accounts, accounts",
        "orders, set x 1 --context live, it is not clear which group is meant: accounts or orders",
        "orders, set x 1 --context old, it is not clear which group is meant: accounts or orders",
        "orders, set x 1 -e URL/groups/accounts/, it is not clear which group is meant: accounts or orders",
        "orders, -eURL set x 1, orders",
        "'', set x 1 -e URL/groups/orders --group orders, orders",
        "'', set x 1 --context=, is not a name"
    })
    void a_write_goes_to_the_group_that_is_meant_or_is_refused(String variable, String line, String expected)
            throws IOException {
        live.on("/groups/accounts/submit", value("accounts")).on("/groups/orders/submit", value("orders"));
        // Release 1.1 saves the group as a part of the addresses.
        write("old", "RAFT_ENDPOINTS=" + live.url() + "/groups/accounts\n", StandardCharsets.UTF_8);
        run(Map.of(), "context", "save", "live", "-e", live.url().toString(), "--group", "accounts");

        String said = run(
                Map.of("RAFT_GROUP", variable),
                line.replace("URL", live.url().toString()).split(" "));

        assertThat(said).contains(expected);
        assertThat(paths()).isEqualTo(expected.contains(" ") ? List.of() : List.of("/groups/" + expected + "/submit"));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void the_password_of_a_proxy_is_not_printed_and_only_its_owner_can_read_it() throws IOException {
        String address = live.url().toString().replace("://", "://me:hunter2@");

        String printed = run(Map.of(), "context", "save", "live", "-e", address)
                + run(Map.of("RAFT_ENDPOINTS", address), "context")
                + run(Map.of(), "status", address);

        assertThat(printed).contains(live.url().toString()).doesNotContain("hunter2");
        try (Stream<Path> files = Files.walk(home)) {
            Path saved = files.filter(file -> file.endsWith("live")).findFirst().orElseThrow();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(saved)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void the_token_of_a_context_goes_to_no_other_address() throws IOException {
        Path token = Files.writeString(home.resolve("token"), "raft_live\n");
        run(Map.of(), "context", "save", "live", "-e", live.url().toString(), "--token-file", token.toString());

        assertThat(run(Map.of(), "-e" + test.url(), "set", "x", "1")).isEqualTo("of the test\n");

        assertThat(test.authorizations()).isEmpty();
    }

    @Test
    @Tag("jvm")
    void the_command_under_a_lock_uses_the_cluster_of_the_lock() throws IOException {
        test.on(
                        "/groups/orders/api/v1/leases",
                        new FakeNode.Response(200, "{\"lease\":\"x\",\"ttlMillis\":15000,\"index\":4}"))
                .on("/groups/orders/api/v1/cluster", new FakeNode.Response(200, "{\"members\":[]}"))
                .on(
                        "/groups/orders/api/v1/locks",
                        new FakeNode.Response(200, "{\"held\":true,\"token\":41,\"key\":\"j/41\"}"));
        run(Map.of(), "context", "save", "test", "-e", test.url().toString(), "--group", "orders");
        run(Map.of(), "context", "save", "live", "-e", live.url().toString());
        Path seen = home.resolve("seen");

        run(Map.of(), "--context", "test", "lock", "j", "--", "sh", "-c", "echo $RAFT_ENDPOINTS $RAFT_GROUP >" + seen);

        // With RAFT_GROUP, a command for the context live would go to a group of the context test.
        assertThat(seen).hasContent(test.url() + "/groups/orders");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\ufeffRAFT_ENDPOINTS=URL\r\n",
                "# the test\n\n RAFT_ENDPOINTS\u00a0= URL  # one node",
                "export RAFT_ENDPOINTS=\"URL\"\n",
                "raft_endpoints: 'URL'"
            })
    void a_context_is_read_however_it_was_saved(String text) throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            String mark = charset.equals(StandardCharsets.UTF_8) || text.startsWith("\uFEFF") ? "" : "\uFEFF";
            write("test", mark + text.replace("URL", test.url().toString()), charset);

            assertThat(run(Map.of(), "set", "x", "1", "--context", "test")).isEqualTo("of the test\n");
        }
    }

    @Test
    void a_context_that_is_not_understood_is_refused_and_can_be_removed() throws IOException {
        run(Map.of(), "context", "save", "test", "-e", test.url().toString());

        write("test", "RAFT_ENDPOINTS=" + test.url() + "\nRAFT_GROPU=orders\n", StandardCharsets.UTF_8);
        assertThat(run(Map.of(), "context", "save", "copy")).contains("line 2 of ", "sets none of");
        write("test", "RAFT_GROUP=orders\n", StandardCharsets.UTF_8);
        assertThat(run(Map.of(), "context", "save", "copy")).contains("has no RAFT_ENDPOINTS");

        assertThat(run(Map.of(), "context")).startsWith("* test  cannot be used: ");
        assertThat(run(Map.of(), "context", "remove", "test")).isEmpty();
    }

    @Test
    void a_command_goes_to_the_cluster_in_use_unless_it_names_another() {
        run(Map.of(), "context", "save", "test", "-e", test.url().toString());
        run(Map.of(), "context", "save", "live", "-e", live.url().toString());

        assertThat(run(Map.of(), "get", "x")).isEqualTo("of the live cluster\n");
        assertThat(run(Map.of(), "get", "x", "--context", "test")).isEqualTo("of the test\n");
        assertThat(run(Map.of(), "get", "x", "-e", test.url().toString())).isEqualTo("of the test\n");
        assertThat(run(Map.of("RAFT_ENDPOINTS", test.url().toString()), "get", "x"))
                .isEqualTo("of the test\n");
        run(Map.of(), "context", "use", "test");
        assertThat(run(Map.of(), "get", "x")).isEqualTo("of the test\n");
        assertThat(run(Map.of(), "context")).isEqualTo("  live  " + live.url() + "\n* test  " + test.url() + "\n");
        assertThat(run(Map.of("RAFT_ENDPOINTS", live.url().toString()), "context", "use", "test"))
                .contains("but RAFT_ENDPOINTS is set, and wins: " + live.url());
        run(Map.of(), "context", "remove", "live");
        assertThat(run(Map.of(), "get", "x", "--context", "live"))
                .contains("there is no context 'live'", "raft-client context");
    }
}
