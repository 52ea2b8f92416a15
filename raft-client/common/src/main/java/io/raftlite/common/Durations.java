package io.raftlite.common;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations like {@code 100ms}, {@code 2s}, {@code 5m}, {@code 3h} or {@code 7d}. */
public final class Durations {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");

    private Durations() {}

    /**
     * Parses a duration, which may be zero.
     *
     * @param name the flag or parameter that has this value, for the error
     * @throws IllegalArgumentException if the text is no duration
     */
    public static Duration parse(String name, String text) {
        return tryParse(text).orElseThrow(() -> new IllegalArgumentException(name + ": " + refusal(text)));
    }

    /**
     * Parses a duration above zero.
     *
     * @throws IllegalArgumentException if the text is no such duration
     */
    public static Duration parsePositive(String text) {
        return tryParse(text)
                .filter(duration -> !duration.isZero())
                .orElseThrow(() -> new IllegalArgumentException(refusal(text)));
    }

    private static Optional<Duration> tryParse(String text) {
        return Optional.of(FORM.matcher(text.strip())).filter(Matcher::matches).map(Durations::of);
    }

    private static String refusal(String text) {
        return "'" + text + "' is not a duration like 100ms or 2s";
    }

    private static Duration of(Matcher form) {
        long count = Long.parseLong(form.group(1));
        return switch (form.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
    }

    public static String format(Duration duration) {
        long millis = duration.toMillis();
        if (millis > 0 && duration.equals(Duration.ofDays(duration.toDays()))) {
            return duration.toDays() + " d";
        }
        return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
    }

    public static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Returns a duration in days, hours or minutes, rounded down to the largest unit of which it has at least two. */
    public static String inWholeUnits(Duration duration) {
        if (duration.toDays() >= 2) {
            return duration.toDays() + " days";
        }
        return duration.toHours() >= 2 ? duration.toHours() + " hours" : duration.toMinutes() + " minutes";
    }
}
