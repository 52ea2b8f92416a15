package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the command that checks a history file, and the example in its guide. */
class CheckHistoryTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int check(String content) throws IOException {
        Path file = Files.writeString(directory.resolve("history"), content);
        return check(List.of(file.toString()));
    }

    private int check(List<String> arguments) {
        return CheckHistory.run(
                arguments,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    /** Returns the code block of the guide that begins with this text. */
    private static String block(String beginning) throws IOException {
        Path here = Path.of("").toAbsolutePath();
        Path module = Files.exists(here.resolve("raft-tests")) ? here.resolve("raft-tests") : here;
        String guide = Files.readString(module.resolve("../raft-node/docs/internals/histories.md"));
        Matcher block = Pattern.compile("```(json)?\\n(" + Pattern.quote(beginning) + ".*?)```", Pattern.DOTALL)
                .matcher(guide);
        assertThat(block.find()).as("a block that begins with " + beginning).isTrue();
        return block.group(2);
    }

    @Test
    void the_example_of_the_guide_is_explained_as_the_guide_says() throws IOException {
        int exit = check(block("{\"client\""));

        assertThat(exit).isEqualTo(CheckHistory.VIOLATED);
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualToNormalizingNewlines(block("linearizability:"));
        assertThat(err.size()).isZero();
    }

    @Test
    void a_linearizable_history_is_counted() throws IOException {
        String example = block("{\"client\"");

        int exit = check(example.replace("\"output\":\"5\"", "\"output\":\"6\""));

        assertThat(exit).isEqualTo(CheckHistory.LINEARIZABLE);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .isEqualToIgnoringNewLines("linearizable: 5 operations of 3 clients on 2 keys");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_history_is_read_however_it_was_saved(String encoding) throws IOException {
        String history =
                "{\"client\":1,\"operation\":\"delete\",\"key\":\"größe\",\"call\":1,\"outcome\":\"unknown\"} \r\n\r\n";
        Path file = directory.resolve("history");
        for (String beginning : encoding.equals("UTF-8") ? List.of("", "\ufeff") : List.of("\ufeff")) {
            Files.write(file, (beginning + history).getBytes(Charset.forName(encoding)));

            assertThat(check(List.of(file.toString())))
                    .as(err.toString(StandardCharsets.UTF_8))
                    .isEqualTo(CheckHistory.LINEARIZABLE);
        }
    }

    @Test
    void letters_of_another_encoding_are_refused_by_their_line() throws IOException {
        Path file = directory.resolve("history");
        Files.write(file, "\n{\"client\":\"Jörg\"}".getBytes(StandardCharsets.ISO_8859_1));

        assertThat(check(List.of(file.toString()))).isEqualTo(CheckHistory.BAD_INPUT);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("history: line 2: it is no text in UTF-8; save the file in UTF-8");
    }

    @Test
    void a_file_that_is_no_history_is_refused() throws IOException {
        assertThat(check("\nnonsense")).isEqualTo(CheckHistory.BAD_INPUT);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("history: line 2: ", "{ is expected");
    }

    /**
     * The search must try every subset of 21 increments: each sum of powers of two is different, and none is the odd
     * value that was read.
     */
    @Test
    @Tag("long")
    void a_history_with_too_much_open_at_once_is_left_undecided() throws IOException {
        StringBuilder file = new StringBuilder();
        for (int i = 1; i <= 21; i++) {
            file.append("{\"client\":" + i + ",\"operation\":\"increment\",\"key\":\"x\",\"value\":" + (1L << i)
                    + ",\"call\":0,\"outcome\":\"unknown\"}\n");
        }
        file.append(
                "{\"client\":0,\"operation\":\"read\",\"key\":\"x\",\"output\":1,\"call\":1,\"return\":2,\"outcome\":\"ok\"}");

        assertThat(check(file.toString())).isEqualTo(CheckHistory.UNDECIDED);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("22 operations on one key is too tangled");
    }

    @Test
    void a_file_that_is_not_there_and_a_call_without_one_are_refused() {
        assertThat(check(List.of("no-such-file"))).isEqualTo(CheckHistory.BAD_INPUT);
        assertThat(check(List.of())).isEqualTo(CheckHistory.BAD_INPUT);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("no-such-file", "usage: ");
        assertThat(out.size()).isZero();
    }
}
