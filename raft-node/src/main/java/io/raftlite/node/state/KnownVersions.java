package io.raftlite.node.state;

import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import io.raftlite.version.UnknownVersionException;
import io.raftlite.version.VersionEntry;
import java.io.IOException;
import java.util.Optional;

/** Compares the versions of a program with that of stored data, which names its version only after a rise. */
public record KnownVersions(Optional<Versions> declared) {
    public static KnownVersions of(StateMachine machine) {
        return new KnownVersions(machine.declaredVersions());
    }

    /** Returns the version of data that names none. */
    public int existing() {
        return declared.map(Versions::existing).orElse(1);
    }

    /** Returns what data of a version names: that version, or {@link VersionEntry#NONE} before the first rise. */
    public int riseOf(int version) {
        return version > existing() ? version : VersionEntry.NONE;
    }

    /**
     * Returns the version of data, if the program knows it.
     *
     * @param subject names the data in the exception
     * @param risenTo the version that the data names, or {@link VersionEntry#NONE}
     * @throws IOException caused by an {@link UnknownVersionException}, if it does not
     */
    public int require(String subject, int risenTo) throws IOException {
        if (risenTo == VersionEntry.NONE) {
            return existing();
        }
        if (declared.isEmpty()
                || risenTo < existing()
                || risenTo > declared.get().latest()) {
            String known = declared.map(own -> "knows the versions " + own.existing() + " to " + own.latest())
                    .orElse("declares no versions");
            String reason = subject + " has version " + risenTo + ", and this program " + known
                    + "; the data is intact: use a release that knows version " + risenTo;
            throw new IOException(reason, new UnknownVersionException(reason));
        }
        return risenTo;
    }
}
