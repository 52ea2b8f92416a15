package io.raftlite.protocol;

/**
 * The replicated version of a group at one member, and the versions that its program declares.
 *
 * @param inForce the version after the last entry that the member has applied
 * @param existing the version of a group that has never risen
 * @param latest the highest version that the member knows
 * @param risen whether the group has ever risen
 * @param neededByTimer the higher version for which the next timer waits; 0 if none does, or the member does not lead
 * @param beginning whether the group is new, and may still rise by itself before its first command
 */
public record VersionInfo(
        long inForce,
        long existing,
        long latest,
        boolean risen,
        @Omitted long neededByTimer,
        @Omitted boolean beginning) {
    /** Stands for a program that declares no versions. */
    public static final VersionInfo NONE = new VersionInfo(0, 0, 0, false, 0, false);

    /** Returns whether the member can run a group that has risen to a version. */
    public boolean knows(long version) {
        return existing <= version && version <= latest;
    }

    /** Says why the member does not know some version, as the rest of a sentence that begins with its name. */
    public String describeLimit() {
        if (latest == 0) {
            return "runs a release without versions";
        }
        return existing == latest
                ? "knows only version " + latest
                : "knows only the versions " + existing + " to " + latest;
    }
}
