package io.raftlite.node;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A sum whose migration appends the new version as a digit, so the sum shows each step. A negative sum cannot be migrated. */
public final class VersionedSum extends DurableSum {
    /** The version of each stream that it has read. */
    public final List<Integer> restored = new ArrayList<>();

    private final int latest;

    public VersionedSum(boolean hasFiles, int latest) {
        super(hasFiles);
        this.latest = latest;
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return Optional.of(new Versions(1, latest, false));
    }

    @Override
    public void migrate(ApplyContext entry) {
        long sum = query(Sum.number(0)).getLong(0);
        if (sum < 0) {
            throw new IllegalStateException("a negative sum");
        }
        apply(entry.index(), Sum.number(9 * sum + entry.version()));
    }

    @Override
    public void restore(ApplyContext last, InputStream in) throws IOException {
        restored.add(last.version());
        restore(in);
    }

    /** Returns this machine without its database. */
    public StateMachine inMemory() {
        return new InMemory(this);
    }

    private record InMemory(VersionedSum sum) implements StateMachine {
        @Override
        public Optional<Versions> declaredVersions() {
            return sum.declaredVersions();
        }

        @Override
        public void migrate(ApplyContext entry) {
            sum.migrate(entry);
        }

        @Override
        public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
            return sum.apply(entry, command);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return sum.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return sum.snapshot();
        }

        @Override
        public void restore(ApplyContext last, InputStream in) throws IOException {
            sum.restore(last, in);
        }

        @Override
        public void restore(InputStream in) {
            throw new AssertionError("the version is missing");
        }
    }
}
