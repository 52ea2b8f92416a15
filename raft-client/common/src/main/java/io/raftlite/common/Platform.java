package io.raftlite.common;

import java.util.regex.Pattern;

/** Detects Windows, and adapts the names of files to it. */
public final class Platform {
    /** Whether this process runs on Windows. */
    public static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    /** Windows takes these names for devices in every directory, with any extension. */
    private static final Pattern DEVICE = Pattern.compile("(?i)(con|prn|aux|nul|com\\d|lpt\\d)(\\..*)?");

    private static final Pattern FORBIDDEN = Pattern.compile("[<>:\"|?*\\p{Cntrl}]|[. ]$");

    /** The prefix for a file name that Windows reserves for a device. */
    public static final String ESCAPE = "~";

    private Platform() {}

    /**
     * Returns the name of the file for an id or a group. Two ids may get one directory, as they do where case is ignored:
     * its identity then refuses the second node. Two groups never do.
     */
    public static String fileName(String name) {
        return IS_WINDOWS ? onWindows(name) : name;
    }

    /** Returns whether this system takes a file name for a device. */
    public static boolean isDevice(String name) {
        return IS_WINDOWS && DEVICE.matcher(name).matches();
    }

    /** Returns what {@link #fileName} returns on Windows. */
    public static String onWindows(String name) {
        String allowed = FORBIDDEN.matcher(name).replaceAll("_");
        return DEVICE.matcher(allowed).matches() ? ESCAPE + allowed : allowed;
    }

    /** Returns the group that has a directory of this name. */
    public static String groupOf(String fileName) {
        return IS_WINDOWS && fileName.startsWith(ESCAPE) ? fileName.substring(ESCAPE.length()) : fileName;
    }
}
