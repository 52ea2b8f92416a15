package io.raftlite.client.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Text input in UTF-8, or in UTF-16 with a byte order mark, with any line ends.
 *
 * <p>Other encodings are refused with file and line, because a wrong guess would replicate a wrong text. Each line is
 * returned as soon as it has arrived, so that commands from a pipe do not wait for its end.
 */
final class TextInput implements AutoCloseable {
    private static final int MAX_LENGTH = 16 << 20;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** Replaces malformed bytes. It is a lone surrogate, which no valid text contains. */
    private static final String MALFORMED = "\ud800";

    private final PushbackInputStream in;
    private final String name;
    private final Queue<String> pendingLines = new ArrayDeque<>();
    private @Nullable InputStreamReader reader;
    private int lines;

    private TextInput(InputStream in, String name) {
        this.in = new PushbackInputStream(in);
        this.name = name;
    }

    /**
     * Opens a file, or standard input if the path is {@code -}.
     *
     * @throws UsageException if there is no such file
     */
    static TextInput open(Path file, InputStream standardInput) throws IOException {
        return file.toString().equals("-") ? standard(standardInput) : new TextInput(openFile(file), file.toString());
    }

    /** Returns the unchanged bytes of a file, or of standard input; throws like {@link #open}. */
    static byte[] bytes(Path file, InputStream standardInput) throws IOException {
        try (TextInput input = open(file, standardInput)) {
            byte[] bytes = input.in.readNBytes(MAX_LENGTH + 1);
            if (bytes.length > MAX_LENGTH) {
                throw new UsageException(
                        input.name + " has more than " + MAX_LENGTH + " bytes", "a value has 1 MiB at most");
            }
            return bytes;
        }
    }

    private static InputStream openFile(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new UsageException("'" + file + "' is a directory", "give the path of a text file");
        }
        try {
            return Files.newInputStream(file);
        } catch (NoSuchFileException missing) {
            throw new UsageException("there is no file " + file, "give the path of a text file");
        }
    }

    static TextInput standard(InputStream standardInput) {
        return new TextInput(standardInput, "standard input");
    }

    /** Returns the number of lines read. */
    int lines() {
        return lines;
    }

    /** Returns the next line without its end; empty if there is none. */
    Optional<String> line() throws IOException {
        if (pendingLines.isEmpty()) {
            lines++;
            Optional<String> whole = untilLineFeed();
            if (whole.isEmpty()) {
                lines--;
                return whole;
            }
            // Some old files have only carriage returns.
            pendingLines.addAll(List.of(withoutEnd(whole.get()).split("\r", -1)));
        } else {
            lines++;
        }
        return Optional.of(pendingLines.remove());
    }

    /** Returns the whole text, without the end of the last line. */
    String all() throws IOException {
        StringBuilder text = new StringBuilder();
        lines = 1;
        for (Optional<String> line = untilLineFeed(); line.isPresent(); line = untilLineFeed()) {
            text.append(line.get());
            requireSize(text.length());
            lines++;
        }
        return withoutEnd(text.toString());
    }

    private static String withoutEnd(String text) {
        int end = text.endsWith("\n") ? text.length() - 1 : text.length();
        return text.substring(0, end < text.length() && end > 0 && text.charAt(end - 1) == '\r' ? end - 1 : end);
    }

    /** Returns the text up to and including the next line feed; empty at the end. */
    private Optional<String> untilLineFeed() throws IOException {
        InputStreamReader source = reader == null ? begin() : reader;
        StringBuilder line = new StringBuilder();
        for (int unit = source.read(); unit >= 0; unit = unit == '\n' ? -1 : source.read()) {
            requireSize(line.append((char) unit).length());
        }
        if (line.codePoints().anyMatch(character -> character == MALFORMED.charAt(0))) {
            throw refusal("is not text in " + Charset.forName(source.getEncoding()), "save it as UTF-8");
        }
        if (line.indexOf("\0") >= 0) {
            throw refusal(
                    "has a NUL character: it is not text, or is UTF-16 without a byte order mark", "save it as UTF-8");
        }
        // Concatenated files have byte order marks in the middle.
        return Optional.of(line.substring(line.indexOf(BYTE_ORDER_MARK) == 0 ? 1 : 0))
                .filter(text -> !text.isEmpty());
    }

    /** Reads only one byte to choose the encoding, because a pipe may not have more yet. */
    private InputStreamReader begin() throws IOException {
        int first = in.read();
        if (first >= 0) {
            in.unread(first);
        }
        // Both byte order marks of UTF-16 begin with a byte that UTF-8 never has.
        Charset charset = first == 0xFF
                ? StandardCharsets.UTF_16LE
                : first == 0xFE ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
        reader = new InputStreamReader(
                in,
                charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(MALFORMED));
        return reader;
    }

    private void requireSize(int length) {
        if (length > MAX_LENGTH) {
            throw refusal("is more than " + MAX_LENGTH + " bytes long", "split it: no command can be that long");
        }
    }

    private UsageException refusal(String fault, String hint) {
        return new UsageException(name + ", line " + lines + " " + fault, hint);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
