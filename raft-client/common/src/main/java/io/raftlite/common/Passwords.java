package io.raftlite.common;

import java.util.regex.Pattern;

/** Keeps the password in an address out of messages. */
public final class Passwords {
    /** A mistyped password may have any character but a blank, so the last @ before the next address ends it. */
    private static final Pattern USER =
            Pattern.compile("(?<=://)(?:(?!://)\\S)*@|(?<![^\\s,='])[^\\s,='/:]+:(?!//)(?:(?!://)\\S)*@");

    private Passwords() {}

    /** Returns a text, such as a list of addresses, without the names and passwords in them. */
    public static String hide(String text) {
        return USER.matcher(text).replaceAll("");
    }
}
