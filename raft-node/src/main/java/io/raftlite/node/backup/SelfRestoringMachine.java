package io.raftlite.node.backup;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.function.Supplier;

/** A state machine that decides itself how a backup gets into the log, as the key-value store does. */
public interface SelfRestoringMachine {
    /** Gives the machine the backups of its node, once, before any of them is restored. */
    void use(NodeBackups backups);

    /**
     * Replaces the whole state of the cluster with that of a verified file: at every member at the same index, which is
     * returned. Called on a thread that may block, on any member.
     *
     * @throws IOException if the content cannot be read; nothing has changed then
     */
    long restore(Path file) throws IOException;

    /**
     * Returns the content of the snapshot with which a new log begins that starts from a verified file.
     *
     * @throws IOException if the machine cannot read or hold it
     */
    Snapshot initialState(Path file) throws IOException;

    /**
     * Replaces the state with the content that {@link NodeBackups#send} has delivered, on the thread of {@code apply}.
     *
     * @param entry has the version of the content; if that is not in force, {@code migrate} follows
     * @param content opens the content, any number of times
     * @throws IOException if every member refuses the content; the state is unchanged then. Content that this member cannot
     *     read needs an unchecked exception, which halts it
     */
    void replace(ApplyContext entry, Supplier<InputStream> content) throws IOException;

    /** Returns the index at which this machine has last applied a restore; 0 if it has not. Called on the thread of {@code apply}. */
    long restoreIndex();

    /** Returns the lowest version that can hold the state; {@code VersionEntry.NONE} for the existing one. Called on the thread of {@code apply}. */
    int versionOfData();
}
