package io.raftlite.http.codec;

import io.raftlite.common.Invisible;

/** Quotes untrusted text for log and error messages: without control characters and of bounded length. */
public final class Quote {
    private static final int MAX_LENGTH = 120;

    private Quote() {}

    public static String of(String text) {
        return '"' + plain(text, MAX_LENGTH) + '"';
    }

    /**
     * Returns the text without control characters, so that it stays on one line of a log, cut after {@code maxLength}.
     */
    public static String plain(String text, int maxLength) {
        String shown = text.length() > maxLength ? text.substring(0, maxLength) + "…" : text;
        return Invisible.inLine(shown);
    }
}
