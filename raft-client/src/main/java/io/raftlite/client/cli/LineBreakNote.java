package io.raftlite.client.cli;

/** Warns once if a listing has a value of several lines, because a script would take the further lines for keys. */
final class LineBreakNote {
    private final CommandContext context;
    private final String options;
    private boolean isNoted;

    /** @param options the options that give an unambiguous output */
    LineBreakNote(CommandContext context, String options) {
        this.context = context;
        this.options = options;
    }

    static boolean isNeeded(String line) {
        return line.contains("\n") || line.contains("\r");
    }

    /** Checks the line of a key, and returns it unchanged. */
    String check(String key, String line) {
        if (!isNoted && !context.isJson() && isNeeded(line)) {
            isNoted = true;
            context.note("note: the value of " + KeyLines.key(key)
                    + " has several lines, which look like keys in a pipe; in a script, use " + options);
        }
        return line;
    }
}
