package io.raftlite.typed;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;

/** The text of {@link Instant#toString}. The JDK's formatter would be half the cost of a command, so it gets only the unusual cases. */
final class InstantText {
    private static final String SHAPE = "0000-00-00T00:00:00.000000000";
    private static final byte[] ZEROS = SHAPE.getBytes(StandardCharsets.US_ASCII);
    private static final int POINT = SHAPE.indexOf('.');
    private static final long YEAR_10000 = 253_402_300_800L;

    private InstantText() {}

    static byte[] format(Instant at) {
        if (at.getEpochSecond() < 0 || at.getEpochSecond() >= YEAR_10000) {
            return at.toString().getBytes(StandardCharsets.US_ASCII);
        }
        int nanos = at.getNano();
        LocalDateTime time = LocalDateTime.ofEpochSecond(at.getEpochSecond(), 0, ZoneOffset.UTC);
        int end = POINT + (nanos == 0 ? 0 : nanos % 1_000_000 == 0 ? 4 : nanos % 1_000 == 0 ? 7 : 10);
        byte[] text = Arrays.copyOf(ZEROS, end + 1);
        put(text, 4, time.getYear());
        put(text, 7, time.getMonthValue());
        put(text, 10, time.getDayOfMonth());
        put(text, 13, time.getHour());
        put(text, 16, time.getMinute());
        put(text, 19, time.getSecond());
        put(text, SHAPE.length(), nanos);
        text[end] = 'Z';
        return text;
    }

    /** Writes the digits before a position, but not the zeros that a short fraction lacks. */
    private static void put(byte[] text, int to, int value) {
        for (int i = to - 1, rest = value; rest > 0; i--, rest /= 10) {
            if (i < text.length) {
                text[i] = (byte) ('0' + rest % 10);
            }
        }
    }

    static Instant parse(String text) {
        // The formatter also takes 24:00:00, and a leap second.
        if (!hasShape(text) || number(text, 11, 13) > 23 || number(text, 17, 19) > 59) {
            return Instant.parse(text);
        }
        return LocalDateTime.of(
                        number(text, 0, 4),
                        number(text, 5, 7),
                        number(text, 8, 10),
                        number(text, 11, 13),
                        number(text, 14, 16),
                        number(text, 17, 19),
                        number(text, POINT + 1, SHAPE.length()))
                .toInstant(ZoneOffset.UTC);
    }

    private static boolean hasShape(String text) {
        int end = text.length() - 1;
        if (end < POINT || end == POINT + 1 || end > SHAPE.length() || text.charAt(end) != 'Z') {
            return false;
        }
        for (int i = 0; i < end; i++) {
            char one = text.charAt(i);
            if (SHAPE.charAt(i) != (one >= '0' && one <= '9' ? '0' : one)) {
                return false;
            }
        }
        return true;
    }

    /** The digits that a short fraction lacks are zeros. */
    private static int number(String text, int from, int to) {
        int value = 0;
        for (int i = from; i < to; i++) {
            value = value * 10 + (i < text.length() - 1 ? text.charAt(i) - '0' : 0);
        }
        return value;
    }
}
