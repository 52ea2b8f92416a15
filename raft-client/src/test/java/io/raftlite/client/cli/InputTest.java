package io.raftlite.client.cli;

import static io.raftlite.client.FakeNode.ok;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.text.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands read from files and from standard input. */
class InputTest {
    private static final String SUBMIT = "/submit";

    @TempDir
    Path directory;

    private final FakeNode node = new FakeNode().on(SUBMIT, ok("OK", 7, 2));
    private final CliRunner cli = new CliRunner(node.url());

    @AfterEach
    void close() {
        node.close();
    }

    private List<String> submitted() {
        return node.received(SUBMIT).stream()
                .map(request -> Json.string(Json.object(request.body()).orElseThrow(), "command"))
                .toList();
    }

    @Test
    void comments_blank_lines_and_trailing_spaces_are_skipped() throws IOException {
        Path file = Files.writeString(
                directory.resolve("commands"), "\uFEFF# the first\r\nSET a=1 \t\r\n  \r\n  # later\r\nSET b=#2\r\n");

        assertThat(cli.run("submit", "-f", file.toString())).isZero();

        assertThat(submitted()).containsExactly("SET a=1", "SET b=#2");
    }

    @Test
    void standard_input_is_read_without_a_command_too() {
        assertThat(cli.with("# both\nSET a=1\nSET b=2").run()).isZero();
        assertThat(cli.with("SET c=3").run("submit", "--file", "-")).isZero();

        assertThat(submitted()).containsExactly("SET a=1", "SET b=2", "SET c=3");
    }

    @Test
    void file_in_another_encoding_is_refused_by_name_and_line() throws IOException {
        Path file = Files.write(directory.resolve("old.txt"), "SET a=1\nSET b=Jürgen\n".getBytes(ISO_8859_1));

        assertThat(cli.run("submit", "-f", file.toString())).isEqualTo(2);

        assertThat(submitted()).isEmpty();
        assertThat(cli.err()).contains(file + ", line 2 is not text in UTF-8", "nothing was done", "save it as UTF-8");
    }

    @Test
    void value_comes_from_a_file_or_from_standard_input() throws IOException {
        Path file = Files.write(directory.resolve("value"), "\uFEFFone\ntwo \r\n".getBytes(UTF_16LE));

        assertThat(cli.run("set", "a", "--file", file.toString())).isZero();
        assertThat(cli.with("5\n").run("set", "b", "-")).isZero();
        assertThat(cli.with("6\n").run("set", "c", "-f", "-")).isZero();

        assertThat(submitted()).containsExactly("SET a=one\ntwo \r\n", "SET b=5", "SET c=6\n");
    }

    @Test
    void a_note_names_binary_if_the_value_differs_from_its_file() throws IOException {
        assertThat(cli.with("5\n").run("set", "a", "-")).isZero();
        assertThat(cli.err()).isEmpty();

        Path key = Files.writeString(directory.resolve("key"), "secret\n");
        assertThat(cli.run("set", "a", "--file", key.toString())).isZero();
        assertThat(cli.with("\uFEFFx".getBytes(UTF_16LE)).run("set", "a", "-")).isZero();

        assertThat(cli.err().lines()).hasSize(1).allMatch(line -> line.endsWith("--binary keeps every byte"));
    }

    @Test
    void half_a_byte_order_mark_is_not_utf_16() {
        for (String bytes : List.of("\u00ff=ab", "\u00fe=ab", "\u00ff")) {
            assertThat(cli.with(bytes.getBytes(ISO_8859_1)).run("set", "a", "-"))
                    .isEqualTo(2);
        }

        assertThat(submitted()).isEmpty();
        assertThat(cli.err()).contains("is not text in UTF-8", "--binary");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete cart", "set balance = 90", "set balance= 90", "a=1"})
    void a_line_that_is_no_command_keeps_all_lines_from_being_sent(String line) throws IOException {
        String lines = "SET a=1\n" + line + "\n";
        Path file = Files.writeString(directory.resolve("steps"), "#".repeat(5 << 20) + "\n" + lines);

        assertThat(cli.run("submit", "-f", file.toString())).isEqualTo(2);
        assertThat(cli.with(lines).run()).isEqualTo(2);
        assertThat(cli.with(("\uFEFF" + lines).getBytes(UTF_16LE)).run()).isEqualTo(2);

        assertThat(submitted()).isEmpty();
        assertThat(cli.err()).contains("line 3: ", "line 2: ", "nothing was done");
    }

    @Test
    void a_transaction_is_refused_before_any_line_is_sent() throws IOException {
        Path file = Files.writeString(directory.resolve("txn"), "set a=2\nif a has version 3");

        assertThat(cli.run("submit", "-f", file.toString())).isEqualTo(2);
        assertThat(cli.with("if a is absent\nset a = 2\n").run()).isEqualTo(2);

        assertThat(submitted()).isEmpty();
        assertThat(cli.err())
                .contains("line 2: 'if' is not a command", "line 1: 'if' is not a command", "submit --txn FILE");
    }

    @Test
    void a_transaction_is_refused_although_its_write_is_no_command() {
        for (String write : List.of("for 5m set owner = ann", "delete owner", "delete prefix owner/")) {
            assertThat(cli.with("if owner is absent\n" + write + "\n").run())
                    .as(write)
                    .isEqualTo(2);
        }

        assertThat(submitted()).isEmpty();
    }

    @Test
    void a_line_that_arrives_late_is_refused_in_its_turn() {
        String text = "SET b=1\n" + "#".repeat(4 << 20) + "\nif a = 1\nSET a=2\n";

        assertThat(cli.with(text).run()).isEqualTo(2);

        assertThat(submitted()).containsExactly("SET b=1");
        assertThat(cli.err()).contains("the lines before it are done");
    }

    @Test
    void value_and_file_together_or_no_file_are_refused() {
        assertThat(cli.run("set", "a", "1", "--file", "x")).isEqualTo(2);
        assertThat(cli.run("set", "a", "--file", directory.resolve("none").toString()))
                .isEqualTo(2);
        assertThat(cli.run("submit", "--file", directory.toString())).isEqualTo(2);

        assertThat(submitted()).isEmpty();
        assertThat(cli.err()).contains("there is no file ").contains("'" + directory + "' is a directory");
    }
}
