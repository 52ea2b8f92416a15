package io.raftlite.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads lines {@code key=value}, written like Java properties or like variables of a shell: with blanks, quotes,
 * comments and {@code export}.
 */
public enum SettingsFile {
    /** A backslash escapes a character or continues the line, as in Java properties. */
    ESCAPED,
    /** A backslash is a character like any other, as in a path of Windows. */
    PLAIN;

    private static final Pattern ENTRY = pattern("\\h*(?:export\\h+(?=\\w))?([^=:\\h]+)(?:\\h*[=:])?(.*)");
    private static final Pattern QUOTED = pattern("\\h*([\"'])(.*?)\\1\\h*(?:#.*)?");
    private static final Pattern AROUND_A_VALUE = pattern("\\h+(?:#.*)?$|^\\h+");
    /** An odd number of backslashes at the end, outside of a comment. */
    private static final Pattern CONTINUED = pattern("(?!.*\\h#).*(?<!\\\\)(?:\\\\{2})*\\\\");

    private static final Pattern ESCAPE = pattern("\\\\(?:u(\\p{XDigit}{4})|([^a-zA-Z0-9])|(.?))");
    /** Values that mean the same with and without quotes. */
    private static final Pattern UNAMBIGUOUS = pattern("[^\\h'\"#]([^#]*[^\\h#])?");

    /** A setting, and where it is, as in {@code line 3 of node.conf}. */
    public record Line(String key, String value, String location) {}

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex.replace("\\h", TextFiles.BLANK));
    }

    /**
     * Returns the settings in the order of the file.
     *
     * @throws IllegalArgumentException naming the invalid line, and why
     */
    public List<Line> read(Path file) throws IOException {
        Deque<String> lines = new ArrayDeque<>(TextFiles.lines(file));
        List<Line> settings = new ArrayList<>();
        int count = lines.size();
        for (String line = lines.poll(); line != null; line = lines.poll()) {
            String location = "line " + (count - lines.size()) + " of " + file;
            String whole = AROUND_A_VALUE.matcher(line).replaceAll("");
            if (whole.isEmpty() || whole.startsWith("#") || whole.startsWith("!")) {
                continue;
            }
            StringBuilder entry = new StringBuilder(line);
            while (this == ESCAPED && CONTINUED.matcher(entry).matches()) {
                String next = lines.poll();
                entry.setLength(entry.length() - 1);
                entry.append(next == null ? "" : next.stripLeading());
            }
            settings.add(parse(entry.toString(), location));
        }
        return settings;
    }

    private Line parse(String line, String location) {
        Matcher entry = ENTRY.matcher(line);
        if (!entry.matches()) {
            throw new IllegalArgumentException(location + " is not of the form key=value");
        }
        String key = entry.group(1);
        String value = unquoted(entry.group(2), location);
        if (!TextFiles.isText(key + value)) {
            throw new IllegalArgumentException(location + " is not valid UTF-8; save the file in UTF-8");
        }
        return new Line(key, this == ESCAPED ? unescaped(value, location) : value, location);
    }

    private static String unquoted(String written, String location) {
        Matcher quoted = QUOTED.matcher(written);
        if (quoted.matches()) {
            return quoted.group(2);
        }
        String bare = AROUND_A_VALUE.matcher(written).replaceAll("");
        if (bare.startsWith("\"") || bare.startsWith("'")) {
            throw new IllegalArgumentException(location + ": the value begins with a quote, but does not end with it");
        }
        return bare;
    }

    private static String unescaped(String text, String location) {
        return ESCAPE.matcher(text).replaceAll(escape -> {
            if (escape.group(3) != null) {
                throw new IllegalArgumentException(location + ": a backslash must be written twice");
            }
            String character = escape.group(1) == null
                    ? escape.group(2)
                    : String.valueOf((char) Integer.parseInt(escape.group(1), 16));
            return Matcher.quoteReplacement(character);
        });
    }

    /** Returns the line for a setting. */
    public String line(String key, String value) {
        String text = this == ESCAPED ? value.replace("\\", "\\\\").replace("\"", "\\\"") : value;
        return key + "=" + (text.isEmpty() || UNAMBIGUOUS.matcher(text).matches() ? text : "\"" + text + "\"");
    }
}
