package io.raftlite.version;

import java.io.IOException;
import java.util.Optional;

/**
 * Where a member keeps what it knows of the program that wrote its data: outside log and snapshots. What is damaged counts as missing, and so
 * does everything once a release that does not maintain it has run. One thread at a time uses it; all methods block.
 *
 * @hidden
 */
public interface ProgramStore {
    Optional<ProgramRecord> program() throws IOException;

    /** Replaces the record, atomically and durably. That happens once for a release. */
    void store(ProgramRecord program) throws IOException;

    Optional<RunRecord> lastRun() throws IOException;

    /** Replaces the record without an fsync, because each group does so at each shutdown. Its loss only leaves one replay unchecked. */
    void store(RunRecord run) throws IOException;
}
