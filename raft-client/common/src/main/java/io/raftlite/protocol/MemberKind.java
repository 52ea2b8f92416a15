package io.raftlite.protocol;

import java.util.Locale;

/** The values of {@link MemberInfo#kind} for a member that is no plain voter. */
public enum MemberKind {
    LEARNER,
    /** It gets its vote once it has caught up. */
    JOINING,
    /** It votes until the change of members is complete. */
    LEAVING;

    /** Returns whether the kind in a response is this one. */
    public boolean is(String kind) {
        return name().toLowerCase(Locale.ROOT).equals(kind);
    }
}
