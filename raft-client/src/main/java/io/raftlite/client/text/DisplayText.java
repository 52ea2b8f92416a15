package io.raftlite.client.text;

import io.raftlite.common.ShellWord;
import java.util.List;
import java.util.Locale;

/**
 * Formats untrusted text for display. It escapes characters that are invisible, change the text direction, or control
 * the terminal; the dashboard escapes them in the same way.
 */
public final class DisplayText {

    /** How many groups a sentence names. */
    public static final int NAMED_GROUPS = 5;

    private static final int MAX_LISTED = 5;

    private DisplayText() {}

    /** Escapes invisible and control characters, except for line feeds and tabs. */
    public static String text(String text) {
        return escape(text, true);
    }

    /** Escapes invisible and control characters, including line feeds and tabs. */
    public static String line(String text) {
        return escape(text, false);
    }

    /** Returns equivalent JSON in which invisible and control characters are escaped. */
    public static String json(String json) {
        StringBuilder shown = new StringBuilder(json.length());
        json.codePoints().forEach(character -> {
            if (isInvisible(character) && character != '\n') {
                shown.append(String.format(Locale.ROOT, "\\u%04x", character));
            } else {
                shown.appendCodePoint(character);
            }
        });
        return shown.toString();
    }

    private static String escape(String text, boolean hasLines) {
        StringBuilder shown = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            int character = text.codePointAt(i);
            if (!isInvisible(character) || (hasLines && (character == '\n' || character == '\t'))) {
                shown.appendCodePoint(character);
            } else if (character == '\n') {
                shown.append('↵');
            } else {
                String code = Integer.toHexString(character).toUpperCase(Locale.ROOT);
                shown.append('‹')
                        .append(code.length() < 2 ? "0" : "")
                        .append(code)
                        .append('›');
            }
        }
        return shown.toString();
    }

    /** Returns whether it is a control character, a direction mark, a zero-width character, or a lone surrogate. */
    private static boolean isInvisible(int character) {
        return character < ' '
                || (character >= 0x7f && character <= 0x9f)
                || character == 0xad
                || character == 0x61c
                || (character >= 0x200b && character <= 0x200f)
                || (character >= 0x2028 && character <= 0x202e)
                || (character >= 0x2060 && character <= 0x2069)
                || character == 0xfeff
                || (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE);
    }

    /** Returns a word for a command that people copy into a shell: in quotes, if it has characters of the shell. */
    public static String shellQuoted(String word) {
        return ShellWord.of(word);
    }

    /** Returns a number with its noun, in the plural unless it is 1. */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Returns a number of bytes with a unit, rounded down. */
    public static String size(long bytes) {
        return bytes < 10 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
    }

    /** Joins the first names, and counts the others. */
    public static String abbreviate(List<String> names) {
        return String.join(", ", names.subList(0, Math.min(MAX_LISTED, names.size())))
                + (names.size() > MAX_LISTED ? " and " + (names.size() - MAX_LISTED) + " more" : "");
    }

    /** Names the first few groups, and counts the others. */
    public static String listed(List<String> groups) {
        String first = String.join(", ", groups.subList(0, Math.min(groups.size(), NAMED_GROUPS)));
        return groups.size() > NAMED_GROUPS ? first + " and " + (groups.size() - NAMED_GROUPS) + " more" : first;
    }

    /** Returns a phrase such as {@code " in orders"}; nothing for a cluster without groups, which has the empty name. */
    public static String inGroups(List<String> groups) {
        return listed(groups).isEmpty() ? "" : " in " + listed(groups);
    }
}
