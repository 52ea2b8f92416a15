package io.raftlite.client.text;

import io.raftlite.common.ShellWord;
import java.util.List;

/** Formats numbers and lists for people. */
public final class DisplayText {

    /** How many groups a sentence names. */
    public static final int NAMED_GROUPS = 5;

    private static final int MAX_LISTED = 5;

    private DisplayText() {}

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
