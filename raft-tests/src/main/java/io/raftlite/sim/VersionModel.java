package io.raftlite.sim;

import io.raftlite.Entry;
import io.raftlite.NodeId;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Decides which version of the group each committed entry has, independently of the replica. */
final class VersionModel {
    /** The version that begins at each index; that of existing data at 0. */
    private final TreeMap<Long, Integer> versions = new TreeMap<>();

    VersionModel(StateMachine model) {
        var _ = ReleaseChecks.schemaOf(model);
        versions.put(0L, knownTo(model).existing());
    }

    /** Returns the versions of a machine; only 1 if it declares none. */
    static Versions knownTo(StateMachine machine) {
        return machine.declaredVersions().orElse(new Versions(1, 1));
    }

    /** Takes the next committed entry, and returns whether the version rises with it. */
    boolean next(Entry entry) {
        ByteBuffer payload = entry.payload();
        if (entry.type() != Entry.Type.SESSION_COMMAND || payload.getLong() != 0) {
            return false;
        }
        int version = (int) payload.getLong();
        SafetyChecker.require(
                version <= inForce() + 1,
                () -> "the version rises one by one: " + entry.id() + " takes it from " + inForce() + " to " + version);
        if (version <= inForce()) {
            return false;
        }
        versions.put(entry.index(), version);
        return true;
    }

    int inForce() {
        return versions.lastEntry().getValue();
    }

    int at(long index) {
        return versions.floorEntry(index).getValue();
    }

    boolean risesAt(long index) {
        return index > 0 && versions.containsKey(index);
    }

    boolean risesAfter(long index) {
        return versions.lastKey() > index;
    }

    ApplyContext contextOf(Entry entry) {
        return new ApplyContext(entry.index(), entry.timeMillis(), at(entry.index()));
    }

    /** Returns the index of the first rise that a release does not know; {@link Long#MAX_VALUE} if there is none yet. */
    long firstUnknownTo(Optional<Versions> release) {
        for (Map.Entry<Long, Integer> rise : versions.tailMap(1L).entrySet()) {
            if (rise.getValue() > release.map(Versions::latest).orElse(0)) {
                return rise.getKey();
            }
        }
        return Long.MAX_VALUE;
    }

    void requireAt(NodeId server, ApplyContext entry, Optional<Versions> release) {
        long index = entry.index();
        SafetyChecker.require(
                index < firstUnknownTo(release),
                () -> "an older release halts at a rise: " + server + " continues at index " + index + " of version "
                        + at(index));
        SafetyChecker.require(
                entry.version() == (release.isPresent() ? at(index) : 1),
                () -> "an entry has one version everywhere: index " + index + " has " + at(index) + ", and "
                        + entry.version() + " at " + server);
    }
}
