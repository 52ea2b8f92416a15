package io.raftlite.sim;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Versions;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A later release of {@link Journal}, which keeps each migration as its negative version. Some commands need the latest one. */
final class VersionedJournal extends Journal {
    static final int LATEST = 3;

    static boolean isNew(long command) {
        return command % 16 == 15;
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return Optional.of(new Versions(1, LATEST));
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        return isNew(commands().decode(command)) ? LATEST : 1;
    }

    @Override
    protected void migrateTo(ApplyContext entry) {
        commands.add((long) -entry.version());
    }
}
