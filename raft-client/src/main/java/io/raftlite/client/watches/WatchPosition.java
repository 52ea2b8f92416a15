package io.raftlite.client.watches;

import io.raftlite.client.http.KnownIncarnation;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The progress of a watch: a log index, and the cluster incarnation of that log.
 *
 * <p>As a text that programs keep, it is the index, and the disks of the cluster if they are known: {@code
 * 24-5d9c68c6-0f3ec1c5}.
 */
record WatchPosition(long index, KnownIncarnation incarnation) {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18})(?:-(.+))?");

    /** @throws IllegalArgumentException if it is not the text of a position */
    static WatchPosition parse(String text) {
        Matcher parts = TEXT.matcher(Objects.requireNonNull(text, "position"));
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a position of a watch, such as 24-5d9c68c6");
        }
        String disks = Objects.requireNonNullElse(parts.group(2), "");
        return new WatchPosition(Long.parseLong(parts.group(1)), new KnownIncarnation(disks.replace('-', ' ')));
    }

    @Override
    public String toString() {
        return incarnation.isKnown() ? index + "-" + incarnation.disks().replace(' ', '-') : String.valueOf(index);
    }
}
