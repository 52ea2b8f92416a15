package io.raftlite.client.cli;

import io.raftlite.tls.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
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

    /** Enough for the largest transaction, also in UTF-16. */
    private static final int PREVIEW_BYTES = 4 << 20;

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final String name;
    private final @Nullable Path file;
    private final Queue<String> pendingLines = new ArrayDeque<>();
    private InputStream in;
    private @Nullable InputStreamReader reader;
    private int lines;

    private TextInput(InputStream in, String name, @Nullable Path file) {
        this.file = file;
        this.in = in;
        this.name = name;
    }

    /**
     * Opens a file, or standard input if the path is {@code -}.
     *
     * @throws UsageException if there is no such file
     */
    static TextInput open(Path file, InputStream standardInput) throws IOException {
        return file.toString().equals("-")
                ? standard(standardInput)
                : new TextInput(openFile(file), file.toString(), file);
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
        return new TextInput(standardInput, "standard input", null);
    }

    /** Returns a copy, before any line is read: all of a regular file, and else the whole lines that arrive first. */
    TextInput preview() throws IOException {
        if (file != null && Files.isRegularFile(file)) {
            return new TextInput(openFile(file), name, file);
        }
        byte[] head = new byte[PREVIEW_BYTES];
        int length = in.read(head);
        if (length < 0) {
            // A terminal would wait again after its Ctrl-D.
            in.close();
            in = InputStream.nullInputStream();
        } else {
            in = new SequenceInputStream(new ByteArrayInputStream(Arrays.copyOf(head, length)), in);
        }
        int end = Math.max(0, length);
        while (end > 0 && head[end - 1] != '\n') {
            end--;
        }
        // In UTF-16 with its low byte first, a zero completes the line feed.
        boolean isLittleEndian = end > 0 && head[0] == (byte) 0xFF;
        return new TextInput(
                new ByteArrayInputStream(head, 0, isLittleEndian ? Math.min(end + 1, length) & ~1 : end), name, null);
    }

    /** Returns the number of lines read. */
    int lines() {
        return lines;
    }

    /** Returns whether the text has been read as UTF-16. */
    boolean isUtf16() {
        return reader != null && !Charset.forName(reader.getEncoding()).equals(StandardCharsets.UTF_8);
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

    /** Returns the whole text, with its line ends. */
    String all() throws IOException {
        StringBuilder text = new StringBuilder();
        lines = 1;
        for (Optional<String> line = untilLineFeed(); line.isPresent(); line = untilLineFeed()) {
            text.append(line.get());
            requireSize(text.length());
            lines++;
        }
        return text.toString();
    }

    /** Returns a text without the end of its last line. */
    static String withoutEnd(String text) {
        int end = text.endsWith("\n") ? text.length() - 1 : text.length();
        return text.substring(0, end < text.length() && end > 0 && text.charAt(end - 1) == '\r' ? end - 1 : end);
    }

    /** Returns the text up to and including the next line feed; empty at the end. */
    private Optional<String> untilLineFeed() throws IOException {
        if (reader == null) {
            reader = TextFiles.reader(in);
        }
        StringBuilder line = new StringBuilder();
        for (int unit = reader.read(); unit >= 0; unit = unit == '\n' ? -1 : reader.read()) {
            requireSize(line.append((char) unit).length());
        }
        if (!TextFiles.isText(line.toString())) {
            throw refusal("is not text in UTF-8, or in UTF-16 with a byte order mark", "save it as UTF-8");
        }
        // Concatenated files have byte order marks in the middle.
        return Optional.of(line.substring(line.indexOf(BYTE_ORDER_MARK) == 0 ? 1 : 0))
                .filter(text -> !text.isEmpty());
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
