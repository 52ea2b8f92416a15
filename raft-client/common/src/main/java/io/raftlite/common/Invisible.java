package io.raftlite.common;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Escapes the characters of untrusted text that are invisible, change the text direction, or control a terminal. */
public final class Invisible {
    private static final String CHARACTER = "[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\p{Cs}]";
    private static final Pattern ANY = Pattern.compile(CHARACTER);
    private static final Pattern BUT_LAYOUT = Pattern.compile("(?![\\n\\t])" + CHARACTER);

    private Invisible() {}

    /** Escapes all of them, so that the text stays on one line, and in one column. */
    public static String inLine(String text) {
        return escape(ANY, text.replace('\n', '↵'));
    }

    /** Keeps line feeds and tabs. */
    public static String inText(String text) {
        return escape(BUT_LAYOUT, text);
    }

    /** Returns equivalent JSON. */
    public static String inJson(String json) {
        return BUT_LAYOUT
                .matcher(json)
                .replaceAll(found -> found.group()
                        .chars()
                        .mapToObj(unit -> String.format(Locale.ROOT, "\\\\u%04x", unit))
                        .collect(Collectors.joining()));
    }

    private static String escape(Pattern characters, String text) {
        return characters
                .matcher(text)
                .replaceAll(found ->
                        String.format(Locale.ROOT, "‹%02X›", found.group().codePointAt(0)));
    }
}
