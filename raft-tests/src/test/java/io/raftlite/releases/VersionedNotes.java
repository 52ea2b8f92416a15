package io.raftlite.releases;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Versions;
import java.util.Optional;

/** The second release of {@link Notes}, which must compile with every release since 1.6. Its migration adds a note. */
final class VersionedNotes extends Notes {
    @Override
    public Optional<Versions> declaredVersions() {
        return Optional.of(new Versions(1, 2));
    }

    @Override
    protected void migrateTo(ApplyContext entry) {
        notes.add(Note.of("version " + entry.version()));
    }

    public static void main(String[] directoryAndText) throws Exception {
        new VersionedNotes().run(directoryAndText[0], directoryAndText[1]);
    }
}
