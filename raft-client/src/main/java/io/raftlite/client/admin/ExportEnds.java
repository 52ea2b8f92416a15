package io.raftlite.client.admin;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the first and the last line of an export that passes by. Its size is unknown before, so only they show that it is complete. */
final class ExportEnds extends OutputStream {
    /** The first line has the prefix, which has fitted into the head of a request. */
    private static final int MAX_LINE_BYTES = 128 << 10;

    private static final Pattern FIRST = Pattern.compile("\\{\"export\":.*\"index\":(\\d{1,18})\\b.*", Pattern.DOTALL);
    private static final Pattern LAST = Pattern.compile("\\{\"end\":true,\"keys\":(\\d{1,18})\\b.*");

    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private String first = "";
    private long lines;
    private boolean isAtLineStart = true;

    @Override
    public void write(int single) {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        int end = offset + length;
        for (int from = offset; from < end; ) {
            int to = from;
            while (to < end && bytes[to] != '\n') {
                to++;
            }
            if (isAtLineStart) {
                line.reset();
            }
            line.write(bytes, from, Math.min(to - from, MAX_LINE_BYTES - line.size()));
            isAtLineStart = to < end;
            if (isAtLineStart && lines++ == 0) {
                first = line.toString(StandardCharsets.UTF_8);
            }
            from = to + 1;
        }
    }

    /** Returns the index of the export, if it is complete. */
    long requireComplete() throws EOFException {
        Matcher begin = FIRST.matcher(first);
        Matcher end = LAST.matcher(line.toString(StandardCharsets.UTF_8));
        if (!begin.matches()) {
            throw new EOFException("the response does not begin like an export");
        }
        if (!isAtLineStart || !end.matches() || Long.parseLong(end.group(1)) != keys()) {
            throw new EOFException("the response has ended without the last line of an export");
        }
        return Long.parseLong(begin.group(1));
    }

    long keys() {
        return lines - 2;
    }
}
