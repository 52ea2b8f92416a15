package io.raftlite.common;

import com.google.gson.stream.MalformedJsonException;
import java.io.IOException;
import java.io.Reader;
import java.util.HexFormat;

/**
 * Refuses what Gson before 2.11 accepts beyond standard JSON, even if it is not lenient: keywords with capitals, control characters
 * in strings, and unknown escapes. It also refuses wrong digits in an escape, for which that Gson throws an unchecked exception.
 */
final class StrictJsonText extends Reader {
    private final Reader text;
    private boolean isInString;
    private boolean isEscaped;
    private int missingHexDigits;
    private char previous;
    private long position;

    StrictJsonText(Reader text) {
        this.text = text;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        int count = text.read(into, offset, length);
        for (int i = offset; i < offset + count; i++) {
            position++;
            if (!accept(into[i])) {
                throw new MalformedJsonException("unexpected text at character " + position);
            }
            previous = into[i];
        }
        return count;
    }

    private boolean accept(char next) {
        if (!isInString) {
            isInString = next == '"';
            boolean isExponent = next == 'E' && Character.isDigit(previous);
            return isExponent || !Character.isUpperCase(next);
        }
        if (missingHexDigits > 0) {
            missingHexDigits--;
            return HexFormat.isHexDigit(next);
        }
        if (isEscaped) {
            isEscaped = false;
            missingHexDigits = next == 'u' ? 4 : 0;
            return "\"\\/bfnrtu".indexOf(next) >= 0;
        }
        isEscaped = next == '\\';
        isInString = next != '"';
        return next >= ' ';
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
