package io.raftlite.typed;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** The text of {@link Instant#toString}. The JDK's formatter would be half the cost of a command, so it gets only the unusual cases. */
final class InstantText {
    private static final String SHAPE = "0000-00-00T00:00:00.000000000";
    private static final int POINT = SHAPE.indexOf('.');
    private static final long YEAR_10000 = 253_402_300_800L;

    private InstantText() {}

    static String format(Instant at) {
        // LocalDateTime leaves out the seconds of a full minute.
        boolean isFullMinute = at.getEpochSecond() % 60 == 0 && at.getNano() == 0;
        return at.getEpochSecond() < 0 || at.getEpochSecond() >= YEAR_10000
                ? at.toString()
                : LocalDateTime.ofEpochSecond(at.getEpochSecond(), at.getNano(), ZoneOffset.UTC)
                        + (isFullMinute ? ":00Z" : "Z");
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
