package io.raftlite.replica;

/**
 * The versions of its rules that a program knows; see {@link StateMachine#declaredVersions}.
 *
 * <p>Each group has one version in force. It rises by an entry of the log, and never falls, so every member applies each command under
 * the same version, also in a replay. It rises when the operator or the program asks, or when a client's command first needs it. Until the
 * first rise, the data stays as the previous release reads it. After a rise, an older program halts with its data intact.
 *
 * <p>A group counts as new until its first command, snapshot or recovery. When a new group of nodes chooses its version, it ignores a
 * member that stays unreachable for 2.5 seconds. A new group of drivers cannot ask its members, and rises straight to {@code latest}, so
 * start all its founders with the same release.
 *
 * @param existing the version of a group that has never risen: 1, unless the last release without this declaration has numbered its
 *     commands in another way. Keep it in later releases. A new state machine has the empty state of this version
 * @param latest the highest version that this release knows; at most 1,000 above {@code existing}
 * @param raisesNewGroups whether a new group rises before its first command, as far as its members know the versions
 */
public record Versions(int existing, int latest, boolean raisesNewGroups) {
    private static final int MAX_STEPS = 1_000;

    public Versions {
        if (existing < 1 || latest < existing || latest - existing > MAX_STEPS) {
            throw new IllegalArgumentException(
                    "the existing version " + existing + " must be 1 or more, and the latest version " + latest
                            + " must be 0 to " + MAX_STEPS + " above it");
        }
    }

    /** The versions of a program whose new groups begin with the latest one. */
    public Versions(int existing, int latest) {
        this(existing, latest, true);
    }
}
