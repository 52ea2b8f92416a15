package io.raftlite.protocol;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Turns JSON in UTF-8 into the same JSON in ASCII, with escapes. Windows PowerShell reads the output of a program in the code page of
 * the console, which only ASCII survives. A write may end within a character.
 */
public final class AsciiJsonOutput extends FilterOutputStream {
    private final ByteArrayOutputStream escaped = new ByteArrayOutputStream();
    private int codePoint;
    private int missingBytes;

    public AsciiJsonOutput(OutputStream target) {
        super(target);
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        escaped.reset();
        int from = offset;
        for (int i = offset; i < offset + length; i++) {
            if (bytes[i] < 0) {
                escaped.write(bytes, from, i - from);
                decode(Byte.toUnsignedInt(bytes[i]));
                from = i + 1;
            }
        }
        escaped.write(bytes, from, offset + length - from);
        escaped.writeTo(out);
    }

    private void decode(int next) throws IOException {
        boolean isFirst = next >= 0xC0;
        if (isFirst) {
            missingBytes = next >= 0xF0 ? 3 : next >= 0xE0 ? 2 : 1;
            codePoint = next & (0x3F >> missingBytes);
            return;
        }
        codePoint = (codePoint << 6) | (next & 0x3F);
        if (--missingBytes < 0 || !Character.isValidCodePoint(codePoint)) {
            throw new IOException("the JSON is not UTF-8");
        }
        if (missingBytes == 0) {
            for (char unit : Character.toChars(codePoint)) {
                escaped.write('\\');
                escaped.write('u');
                for (int shift = 12; shift >= 0; shift -= 4) {
                    escaped.write(Character.forDigit((unit >> shift) & 0xF, 16));
                }
            }
        }
    }
}
