package io.raftlite.client.imports;

import io.raftlite.client.admin.BadPathException;
import io.raftlite.tls.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;

/**
 * Presents the JSON objects and arrays of a file, one after the other, as one array, and keeps the numbers of the lines. Gson reads
 * several values only in its lenient mode, which also takes words without quotes. This class limits strings and depth too, which Gson does not.
 *
 * <p>The file is UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it.
 */
final class JsonSequence extends Reader {
    private static final int MAX_STRING_LENGTH = 16 << 20;
    private static final int MAX_DEPTH = 16;
    private static final char GZIP = 0x1F;
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final Reader text;
    private final String name;
    private final char[] buffer = new char[1 << 13];
    private int next;
    private int end;
    private long line = 1;
    private int depth;
    private int stringLength;
    private boolean isInString;
    private boolean isEscaped;
    private boolean isInPair;
    private boolean isOpened;
    private boolean needsComma;
    private boolean isEnded;

    JsonSequence(InputStream bytes, String name) throws IOException {
        this.name = name;
        this.text = TextFiles.reader(bytes);
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        if (isEnded) {
            return -1;
        }
        int count = 0;
        while (count < length && !isEnded) {
            into[offset + count++] = nextCharacter();
        }
        return count;
    }

    private char nextCharacter() throws IOException {
        if (!isOpened) {
            isOpened = true;
            return '[';
        }
        if (next == end && !fill()) {
            if (depth > 0) {
                throw refusal("ends in the middle: the file was cut off", "export the keys again");
            }
            isEnded = true;
            return ']';
        }
        char one = buffer[next];
        if (needsComma && (one == '{' || one == '[')) {
            needsComma = false;
            return ',';
        }
        next++;
        boolean isPairBroken = isInPair != Character.isLowSurrogate(one);
        isInPair = Character.isHighSurrogate(one);
        if (one == 0 || isPairBroken || (!isInString && one == TextFiles.MALFORMED.charAt(0))) {
            throw refusal("is not text in UTF-8, or in UTF-16 with a byte order mark", ImportReader.FORMATS);
        }
        return isInString ? inString(one) : outsideString(one);
    }

    private boolean fill() throws IOException {
        next = 0;
        end = Math.max(0, text.read(buffer));
        return end > 0;
    }

    private char inString(char one) throws BadPathException {
        if (one < ' ') {
            throw refusal("has a line break or a control character within a string", "export the keys again");
        }
        if (++stringLength > MAX_STRING_LENGTH) {
            throw refusal("has a string of more than " + MAX_STRING_LENGTH + " characters", "remove that key");
        }
        isInString = isEscaped || one != '"';
        isEscaped = !isEscaped && one == '\\';
        return one;
    }

    private char outsideString(char one) throws BadPathException {
        if (one == '{' || one == '[') {
            if (++depth > MAX_DEPTH) {
                throw refusal("is nested more than " + MAX_DEPTH + " levels deep", ImportReader.FORMATS);
            }
        } else if (one == '\n') {
            line++;
        } else if (depth > 0) {
            depth -= one == '}' || one == ']' ? 1 : 0;
            needsComma = depth == 0;
            isInString = one == '"';
            stringLength = 0;
        } else if (one == BYTE_ORDER_MARK) {
            // Concatenated files have byte order marks in the middle.
            return ' ';
        } else if (one == GZIP) {
            throw new BadPathException(
                    name + " is compressed; nothing was done", "gunzip -c FILE | raft-client import --file -");
        } else if (one != ' ' && one != '\t' && one != '\r') {
            throw refusal("has '" + one + "' where a JSON object or array must begin", ImportReader.FORMATS);
        }
        return one;
    }

    private BadPathException refusal(String fault, String hint) {
        return new BadPathException(name + ", line " + line + " " + fault + "; nothing was done", hint);
    }

    /** Leaves the stream open, because an import reads it twice. */
    @Override
    public void close() {}
}
