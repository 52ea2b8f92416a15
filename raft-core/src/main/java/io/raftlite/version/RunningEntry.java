package io.raftlite.version;

/**
 * The command or the migration on which a state machine works.
 *
 * @param text as in its {@code [COMMIT]} line
 * @hidden
 */
public record RunningEntry(long index, String text) {
    /** Precedes the command at the end of the reason of a halt. */
    public static final String WAS_APPLYING = "; it was applying ";

    /** Precedes the command at the end of the line about a slow state machine. */
    public static final String IS_APPLYING = "; it is applying ";

    /** Returns a message without its command, for the status and for bug reports. */
    public static String withoutCommand(String message) {
        return message.split(WAS_APPLYING + "|" + IS_APPLYING, 2)[0];
    }
}
