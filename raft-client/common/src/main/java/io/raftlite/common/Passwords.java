package io.raftlite.common;

import java.util.regex.Pattern;

/** Keeps the password in an address out of messages. */
public final class Passwords {
    /** A mistyped password may have any character but a blank, so the last @ before the next address ends it. */
    private static final String UP_TO_HOST = "(?:(?!://)\\S)*@";

    private static final Pattern AFTER_SCHEME = Pattern.compile("(?<=://)" + UP_TO_HOST);
    private static final Pattern WITHOUT_SCHEME = Pattern.compile("(?<![^\\s,=])[^\\s,=/:]+:(?!//)" + UP_TO_HOST);

    private Passwords() {}

    /** Returns any text without the names and passwords of the URLs in it. */
    public static String hide(String text) {
        return AFTER_SCHEME.matcher(text).replaceAll("");
    }

    /** Like {@link #hide}, for a text that has only addresses. These may lack their scheme. */
    public static String hideInAddresses(String addresses) {
        return WITHOUT_SCHEME.matcher(hide(addresses)).replaceAll("");
    }
}
