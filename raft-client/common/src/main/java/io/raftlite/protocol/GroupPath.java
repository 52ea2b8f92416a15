package io.raftlite.protocol;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A path that begins with {@code /groups/NAME}.
 *
 * @param group what stands in the place of the name; see {@link #isName}
 * @param rest the path within the group: empty, or from its slash on
 */
public record GroupPath(String group, String rest) {
    /** What stands before the name of a group. */
    public static final String PREFIX = "/groups/";

    private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{1,64}");

    /** Splits a path; empty if it names no group. */
    public static Optional<GroupPath> of(String path) {
        if (!path.startsWith(PREFIX)) {
            return Optional.empty();
        }
        int slash = path.indexOf('/', PREFIX.length());
        int end = slash < 0 ? path.length() : slash;
        return Optional.of(new GroupPath(path.substring(PREFIX.length(), end), path.substring(end)));
    }

    /** Returns a path without its group, if it has one. */
    public static String withoutGroup(String path) {
        return of(path).map(GroupPath::rest).orElse(path);
    }

    /** Returns what the paths of a group begin with. */
    public static String prefix(String group) {
        return PREFIX + group;
    }

    /** Returns whether a group can have this name. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns the name of a member without the slash and the group with which it ends. An address stays as it is. */
    public static String nodeOf(String member) {
        int slash = member.lastIndexOf('/');
        boolean hasGroup = slash > 0 && member.charAt(slash - 1) != '/' && isName(member.substring(slash + 1));
        return hasGroup ? member.substring(0, slash) : member;
    }

    /** Returns whether it has the name of a group, and a path within it. */
    public boolean isWithinGroup() {
        return isName(group) && !rest.isEmpty();
    }
}
