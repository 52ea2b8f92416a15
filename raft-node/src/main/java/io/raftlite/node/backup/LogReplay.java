package io.raftlite.node.backup;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.RaftConfig;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.common.AtomicFile;
import io.raftlite.common.DirectMemory;
import io.raftlite.driver.MemberAssembly;
import io.raftlite.node.state.StateDirectory;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.node.storage.ProgramFiles;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.Replica;
import io.raftlite.replica.StateMachine;
import io.raftlite.version.ApplyObserver;
import io.raftlite.version.Program;
import io.raftlite.version.ProgramGuard;
import io.raftlite.version.Schema;
import io.raftlite.version.SnapshotHead;
import io.raftlite.version.VersionEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Writes the backup of an earlier state, by applying the log of a stopped member to a new state machine. It changes nothing in the directory.
 *
 * <pre>
 *   the log     snapshot │ 16  17  18  19  20 │ 21  22
 *                        └─ known committed ──┘ a later leader may replace these
 *   a backup can be made before any index from 16 to 21, or of the whole log
 * </pre>
 *
 * <p>The file has no date, so that a check of the age of backups never takes it for a recent one. Its restore into another log then also
 * continues far above all fencing tokens of this log, like that of any backup without a date.
 */
public final class LogReplay {
    private static final String HAS_DATABASE =
            "the state of this member is in a database, which has no earlier state; restore a backup instead";

    private final Path directory;
    private final OfflineData data;
    private final RecoveredState log;

    private long timeMillis;
    private boolean hasRisen;
    private boolean hasCommand;

    /** Prepares one replay; throws if the log is damaged. The caller closes the data. */
    public LogReplay(Path directory, OfflineData data) throws IOException {
        this.directory = directory;
        this.data = data;
        this.log = data.state()
                .orElseThrow(() -> new IOException("cannot replay " + directory + ": "
                        + data.damage().get(0) + "; use the directory of another member"));
    }

    /** Throws if the member's state is in a database, whether or not it has taken a snapshot yet. */
    public void requireStateInMemory() throws IOException {
        if (data.needsDatabase() || Files.isDirectory(directory.resolve(StateDirectory.NAME))) {
            throw new IOException(HAS_DATABASE);
        }
    }

    /** Returns the last index that this member knows to be committed. */
    public long committedIndex() {
        return Math.max(log.base().index(), Math.min(log.commitHint(), log.lastIndex()));
    }

    public long lastIndex() {
        return log.lastIndex();
    }

    /** Returns a sentence with the indexes that {@link #write} accepts. */
    public String describeRange() {
        return "this member can give a backup before any index from "
                + (log.base().index() + 1) + " to " + (committedIndex() + 1);
    }

    /**
     * Writes a backup with all entries before an index, completely or not at all.
     *
     * @param machine a new one
     * @throws IOException saying what to do, if that state cannot be had, or the file exists
     */
    public void write(StateMachine machine, long before, Path file) throws IOException {
        write(machine, OptionalLong.of(before), file, hasVersion -> {});
    }

    /** Judges the machine after the replay, and throws to keep the file from being written. */
    public interface ResultCheck {
        /** Accepts or refuses the result; {@code hasVersion} says whether the version of the group has ever risen. */
        void require(boolean hasVersion) throws IOException;
    }

    /**
     * Like {@link #write(StateMachine, long, Path)}, with a check before the file is written.
     *
     * @param limit the first entry to leave out; empty for the whole log. The stored commit index lags, so its tail may be acknowledged
     */
    public void write(StateMachine machine, OptionalLong limit, Path file, ResultCheck check) throws IOException {
        if (machine instanceof DurableStateMachine) {
            throw new IOException(HAS_DATABASE);
        }
        requireStateInMemory();
        if (limit.isPresent()) {
            requireInRange(limit.getAsLong());
        }
        long before = limit.orElse(lastIndex() + 1);
        Path spool = Objects.requireNonNull(file.toAbsolutePath().getParent());
        // The replay may take minutes, so these come first.
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(
                    file.toString(), null, "the file exists; name a new file for the backup");
        }
        if (!Files.isDirectory(spool)) {
            throw new IOException(
                    "there is no directory " + spool + " for the backup; create it, or name another file");
        }
        requireReads(machine);
        RestorableMachine restorable = new RestorableMachine(data.birth().self().value(), machine, spool, false);
        try {
            replay(restorable, before);
            check.require(hasRisen);
            Backup backup = new Backup(
                    data.birth().clusterName(),
                    origin(machine, restorable, before - 1),
                    RestorableMachine.captured(machine));
            AtomicFile.write(file, (channel, part) -> {
                OutputStream out = DirectMemory.buffered(Channels.newOutputStream(channel));
                backup.writeTo(out);
                out.flush();
            });
        } finally {
            restorable.close();
        }
    }

    private void requireInRange(long before) throws IOException {
        if (before <= log.base().index()) {
            throw new IOException("the log no longer has the state before index " + before + ": " + describeRange()
                    + ". Another member may have an older snapshot; else restore a backup");
        }
        if (before - 1 > committedIndex()) {
            throw new IOException("index " + (before - 1) + " is not known to be committed: " + describeRange()
                    + ". Choose one of those, or copy the member again after the cluster has taken another write");
        }
    }

    /** Refuses a program that would misread the log, and a machine that is in use. */
    private void requireReads(StateMachine machine) throws IOException {
        Program program = MemberAssembly.programOf(machine, false);
        ProgramGuard.Start start = ProgramGuard.Start.read(program, ProgramFiles.in(directory), 0);
        if (program.state().isEmpty() && !start.before().schema().equals(Schema.NONE)) {
            throw new IOException("this member has run a TypedMachine, and "
                    + machine.getClass().getName() + " is none; give the member's own machine");
        }
        program.state().ifPresent(typed -> typed.use().claimForReplay(log));
    }

    private void replay(RestorableMachine machine, long before) throws IOException {
        SnapshotMeta base = log.base();
        timeMillis = base.timeMillis();
        if (base.index() > 0) {
            hasCommand = true;
            try (InputStream content = data.baseContent()) {
                hasRisen = SnapshotHead.readFrom(content).version() != VersionEntry.NONE;
            }
        }
        RaftConfig member =
                RaftConfig.builder(data.birth().self(), data.birth().cluster()).build();
        try {
            applyLog(data, member, machine, ApplyObserver.NONE, before, this::note);
        } catch (IOException unreadable) {
            throw unreadable;
        } catch (Exception halt) {
            throw new IOException(
                    "the replay fails: " + halt.getMessage()
                            + "; go back before that entry, or use the program that has applied it",
                    halt);
        }
    }

    /**
     * Gives a machine the snapshot of an undamaged member, and then its entries before an index, as {@link Replica#dryRun} does.
     *
     * @param applied sees each entry after the machine has applied it
     */
    public static void applyLog(
            OfflineData data,
            RaftConfig member,
            RestorableMachine machine,
            ApplyObserver observer,
            long before,
            Consumer<Entry> applied)
            throws IOException {
        SnapshotMeta base = data.state().orElseThrow().base();
        try (InputStream content = data.baseContent()) {
            Consumer<Entry> applier = Replica.dryRun(member, machine, machine::restoreIndex, observer, base, content);
            data.forEachEntry(entry -> {
                if (entry.index() > base.index() && entry.index() < before) {
                    applier.accept(entry);
                    applied.accept(entry);
                }
            });
        }
    }

    private void note(Entry entry) {
        timeMillis = entry.timeMillis();
        hasRisen |= VersionEntry.versionOf(entry) != VersionEntry.NONE;
        hasCommand |= isCommand(entry);
    }

    /** Returns whether an entry has a client's command. Its type alone does not say so, because a rise has the type of a command. */
    public static boolean isCommand(Entry entry) {
        return switch (entry.type()) {
            case COMMAND, SESSION_COMMAND, KEYED_COMMAND -> VersionEntry.versionOf(entry) == VersionEntry.NONE;
            case NO_OP, CONFIGURATION, REGISTER -> false;
        };
    }

    /** Returns the fields that {@link NodeBackups} would have written at that index, without the date, the idempotency keys and what only the catalog knows. */
    private String origin(StateMachine machine, RestorableMachine replayed, long index) {
        Configuration members = data.configuration().orElseThrow();
        int version = machine instanceof SelfRestoringMachine own ? own.versionOfData() : replayed.stateVersion();
        String cluster = data.birth().cluster()
                + Backup.history(members)
                + (hasCommand ? "" : " empty=true")
                + (hasRisen && version != VersionEntry.NONE ? " version=" + version : "");
        // A later leader may have replaced the unconfirmed entries, so a restore must take them for those of another
        // log.
        return Backup.undatedOrigin(cluster, index > committedIndex() ? 0 : members.logId(), timeMillis, index);
    }
}
