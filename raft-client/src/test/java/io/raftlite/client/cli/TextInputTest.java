package io.raftlite.client.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class TextInputTest {
    private static final String TEXT = "SET name=Jürgen 🐑\nSET b=2\n";

    private static TextInput input(byte[] bytes) {
        return TextInput.standard(new ByteArrayInputStream(bytes));
    }

    private static List<String> lines(byte[] bytes) throws IOException {
        TextInput input = input(bytes);
        List<String> lines = new ArrayList<>();
        for (Optional<String> line = input.line(); line.isPresent(); line = input.line()) {
            lines.add(line.get());
        }
        assertThat(input.lines()).isEqualTo(lines.size());
        return lines;
    }

    private static Stream<Arguments> forms() {
        return Stream.of(
                Arguments.of("clean", TEXT, UTF_8),
                Arguments.of("with a mark", "\uFEFF" + TEXT, UTF_8),
                Arguments.of("of Windows", "\uFEFF" + TEXT.replace("\n", "\r\n"), UTF_8),
                Arguments.of("UTF-16", "\uFEFF" + TEXT.replace("\n", "\r\n"), UTF_16LE),
                Arguments.of("UTF-16, big end first", "\uFEFF" + TEXT, UTF_16BE),
                Arguments.of("of an old Mac", TEXT.strip().replace("\n", "\r"), UTF_8),
                Arguments.of("without an end", TEXT.strip(), UTF_8),
                Arguments.of(
                        "put together",
                        "\uFEFF" + TEXT.replace("\n", "\n\uFEFF").substring(0, TEXT.length()),
                        UTF_8));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("forms")
    void lines_are_the_same_in_every_form(String form, String text, Charset charset) throws IOException {
        assertThat(lines(text.getBytes(charset))).containsExactly("SET name=Jürgen 🐑", "SET b=2");
    }

    @Test
    void text_that_cannot_be_decoded_is_refused_with_its_line() {
        assertThatThrownBy(() -> lines("SET a=1\nSET b=Jürgen\n".getBytes(ISO_8859_1)))
                .isInstanceOf(UsageException.class)
                .hasMessage("standard input, line 2 is not text in UTF-8, or in UTF-16 with a byte order mark");
        assertThatThrownBy(() -> lines("SET a=1\n".getBytes(UTF_16LE)))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("line 1 is not text");
        assertThatThrownBy(() -> input("a\nb\n\u00fc".getBytes(ISO_8859_1)).all())
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("line 3 is not text");
    }

    @Test
    void whole_text_keeps_its_line_ends() throws IOException {
        assertThat(input("\uFEFFa\r\n\r\nb \r\n".getBytes(UTF_8)).all()).isEqualTo("a\r\n\r\nb \r\n");
        assertThat(input("\n".getBytes(UTF_8)).all()).isEqualTo("\n");
        assertThat(input(new byte[0]).all()).isEmpty();
    }

    @Test
    void line_is_read_before_the_next_one_has_come() throws IOException {
        try (PipedOutputStream typed = new PipedOutputStream();
                PipedInputStream in = new PipedInputStream(typed)) {
            typed.write("a\r\n".getBytes(UTF_8));
            typed.flush();

            assertThat(TextInput.standard(in).line()).contains("a");
        }
    }
}
