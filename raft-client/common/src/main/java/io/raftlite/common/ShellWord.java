package io.raftlite.common;

import java.util.regex.Pattern;

/** Quotes an argument of a command that people copy into a shell. */
public final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[\\w.:/@%+=,-]+", Pattern.UNICODE_CHARACTER_CLASS);

    private ShellWord() {}

    /** Returns a word, such as a path, in quotes if it has characters that are special to the shell. */
    public static String of(Object word) {
        String text = word.toString();
        if (Platform.IS_WINDOWS) {
            return PLAIN.matcher(text.replace('\\', '/')).matches() ? text : '"' + text + '"';
        }
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
