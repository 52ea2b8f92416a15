package io.raftlite.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads text files in UTF-8 or UTF-16, with or without a byte order mark, and with any line ends. */
public final class TextFiles {
    /** A pattern for a space, a tab, or a no-break or zero-width space, as pasted from web pages. */
    static final String BLANK = "[\\h\\u200b\\ufeff]";

    private static final String BYTE_ORDER_MARK = "\ufeff";
    /** Replaces malformed bytes. It is a lone surrogate, which no valid text contains. */
    private static final String MALFORMED = "\ud800";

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
            String text = charset(bytes)
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .onUnmappableCharacter(CodingErrorAction.REPLACE)
                    .replaceWith(MALFORMED)
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            // Concatenated files have byte order marks in the middle.
            return text.lines()
                    .map(line -> line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line)
                    .toList();
        } catch (CharacterCodingException impossible) {
            throw new IllegalStateException("the decoder replaces what is not text", impossible);
        }
    }

    /** Detects UTF-16 by its byte order mark, or by the zero byte of a leading ASCII character. */
    private static Charset charset(byte[] start) {
        if (start.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if (start[0] == 0 || (start[0] == (byte) 0xfe && start[1] == (byte) 0xff)) {
            return StandardCharsets.UTF_16BE;
        }
        return start[1] == 0 || (start[0] == (byte) 0xff && start[1] == (byte) 0xfe)
                ? StandardCharsets.UTF_16LE
                : StandardCharsets.UTF_8;
    }

    /** Returns whether the whole line could be decoded, and has no binary data. */
    public static boolean isText(String line) {
        return line.codePoints()
                .noneMatch(character -> character == 0 || Character.getType(character) == Character.SURROGATE);
    }
}
