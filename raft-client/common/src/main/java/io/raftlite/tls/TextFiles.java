package io.raftlite.tls;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import okio.BufferedSource;
import okio.ByteString;
import okio.Okio;
import okio.Options;

/** Reads text in UTF-8, or in UTF-16 with a byte order mark, as Windows and PowerShell save it. */
public final class TextFiles {
    /** A pattern for a space, a tab, or a no-break or zero-width space, as pasted from web pages. */
    static final String BLANK = "[\\h\\u200b\\ufeff]";

    private static final String BYTE_ORDER_MARK = "\ufeff";
    /** Replaces malformed bytes. It is a lone surrogate, which no valid text contains. */
    public static final String MALFORMED = "\ud800";

    private static final Options UTF_16_MARKS = Options.of(ByteString.decodeHex("feff"), ByteString.decodeHex("fffe"));

    private static final int MAX_BYTES = 1 << 20;

    private TextFiles() {}

    /** Returns the lines of a small file, such as one with settings or a token; see {@link #reason} for a failure. */
    public static List<String> lines(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            if (bytes.length == MAX_BYTES) {
                throw new IOException("it is too large for a configuration file");
            }
            return lines(bytes);
        }
    }

    /** Returns the first non-blank line, trimmed. A comment line is returned only if there is no other. */
    public static Optional<String> firstLine(Path file) throws IOException {
        return lines(file).stream()
                .map(line -> line.replaceAll("^" + BLANK + "+|" + BLANK + "+$", ""))
                .filter(line -> !line.isEmpty())
                .min(Comparator.comparing(line -> line.startsWith("#")));
    }

    /** Returns why a file could not be read, in words for its operator. */
    public static String reason(Path file, IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return "the file does not exist";
        }
        if (failure instanceof AccessDeniedException) {
            return "this user has no permission to read it";
        }
        return Files.isDirectory(file) ? "it is a directory" : String.valueOf(failure.getMessage());
    }

    /** Returns the lines of a text; {@link #isText} finds those that could not be decoded. */
    public static List<String> lines(byte[] bytes) {
        try {
            // Concatenated files have byte order marks in the middle.
            return new BufferedReader(reader(new ByteArrayInputStream(bytes)))
                    .lines()
                    .map(line -> line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line)
                    .toList();
        } catch (IOException impossible) {
            throw new UncheckedIOException("an array can always be read", impossible);
        }
    }

    /**
     * Decodes a stream. Bytes that are not text become a lone surrogate, unlike in OkHttp's {@code charStream}, which would hide them in a
     * valid character. The caller skips the byte order mark of UTF-8, which a concatenated file has in other places too.
     */
    public static InputStreamReader reader(InputStream bytes) throws IOException {
        BufferedSource source = Okio.buffer(Okio.source(bytes));
        Charset charset = List.of(UTF_8, UTF_16BE, UTF_16LE).get(source.select(UTF_16_MARKS) + 1);
        return new InputStreamReader(
                source.inputStream(),
                charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(MALFORMED));
    }

    /** Returns whether the whole line could be decoded, and has no binary data. */
    public static boolean isText(String line) {
        return line.codePoints()
                .noneMatch(character -> character == 0 || Character.getType(character) == Character.SURROGATE);
    }
}
