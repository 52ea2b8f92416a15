package io.raftlite.replica;

import io.raftlite.SnapshotMeta;
import io.raftlite.version.UnknownVersionException;
import io.raftlite.version.VersionEntry;
import java.util.Optional;

/** The {@linkplain Versions version} of the applied state. The applier changes it; any thread may read it. */
final class AppliedVersion {
    private final Optional<Versions> declared;
    private final int existing;

    private volatile int risenTo = VersionEntry.NONE;
    private volatile boolean hasCommands;

    AppliedVersion(Optional<Versions> declared) {
        this.declared = declared;
        this.existing = declared.map(Versions::existing).orElse(1);
    }

    Optional<Versions> declared() {
        return declared;
    }

    int inForce() {
        return Math.max(existing, risenTo);
    }

    /** Returns the version of the last rise, or {@link VersionEntry#NONE}. */
    int risenTo() {
        return risenTo;
    }

    /** Returns whether the log may have had a command so far. */
    boolean hasCommands() {
        return hasCommands;
    }

    void appliedCommand() {
        if (!hasCommands) {
            hasCommands = true;
        }
    }

    /**
     * Returns whether the entry of this version raises it; one that is repeated does not.
     *
     * @throws IllegalArgumentException saying what to do, if this program must not continue
     */
    boolean risesWith(int version) {
        if (version <= risenTo) {
            return false;
        }
        requireKnown(version);
        if (version != inForce() + 1) {
            throw new IllegalArgumentException(
                    "the group had version " + (version - 1) + " up to here, but this program declares " + existing
                            + " as the version of existing data; correct its declaredVersions");
        }
        return true;
    }

    void rose(int version) {
        risenTo = version;
    }

    /**
     * Takes the version in the head of a snapshot; throws like {@link #risesWith}.
     *
     * @param isInitial whether a new group is known to begin with this snapshot
     */
    void restored(SnapshotMeta snapshot, int version, boolean isInitial) {
        if (version != VersionEntry.NONE) {
            requireKnown(version);
        }
        risenTo = version;
        // The first snapshot of an empty log has no time, its index as its term, and the initial configuration.
        hasCommands = (snapshot.timeMillis() > 0 && !isInitial)
                || snapshot.index() != snapshot.last().term()
                || snapshot.configurationIndex() > 0
                || snapshot.configuration().recoveries() > 0;
    }

    /** Takes the version of a state that no entry of this log has led to, such as that of a backup. */
    void beginAt(int version) {
        if (version != existing) {
            requireKnown(version);
        }
        risenTo = riseOf(version);
    }

    /** Returns what {@link #risenTo} is for a state of this version. */
    int riseOf(int version) {
        return version > existing ? version : VersionEntry.NONE;
    }

    int existing() {
        return existing;
    }

    void requireKnown(int version) {
        if (declared.isEmpty() || version > declared.get().latest() || version < existing) {
            String known = declared.map(own -> "knows the versions " + existing + " to " + own.latest())
                    .orElse("declares no versions");
            throw new UnknownVersionException("the group has version " + version + ", and this program " + known
                    + "; its data is intact: start it with a release that knows version " + version);
        }
    }
}
