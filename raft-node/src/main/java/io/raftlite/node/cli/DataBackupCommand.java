package io.raftlite.node.cli;

import io.raftlite.node.api.StoreReport;
import io.raftlite.node.backup.LogReplay;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.node.storage.ProgramFiles;
import io.raftlite.node.store.NewStore;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.replica.StateMachine;
import io.raftlite.version.ProgramStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code raft-node data backup}: writes a backup of the store from the directory of a stopped member, also of an earlier state. */
final class DataBackupCommand {
    private static final String BEFORE = "--before";

    private static final String OWN_MACHINE =
            "this member runs a program's own state machine, which only that program can replay:"
                    + " call OfflineBackup.writeBefore there";

    private DataBackupCommand() {}

    static CommandSpec spec() {
        CommandSpec spec = CommandSpecs.command(
                "data backup data/B --before 4711 before.raft",
                "Writes a backup of the store, as it was before an entry of the log.",
                "It reaches back to the member's last snapshot. 'data dump' finds the index.");
        spec.addPositional(
                CommandSpecs.directory("the data directory of the node; with groups, its groups/NAME").toBuilder()
                        .index("0")
                        .build());
        spec.addPositional(PositionalParamSpec.builder()
                .type(Path.class)
                .index("1")
                .arity("1")
                .paramLabel("FILE")
                .description("a new file for the backup")
                .build());
        spec.addOption(CommandSpecs.option(
                BEFORE,
                long.class,
                "INDEX",
                "the first entry to leave out [none: also entries that are not known to be committed]"));
        return spec;
    }

    static void run(CommandLine.ParseResult command, Path directory, OfflineData data, PrintWriter out)
            throws IOException {
        Path file = command.matchedPositionalValue(1, Path.of(""));
        LogReplay replay = new LogReplay(directory, data);
        replay.requireStateInMemory();
        requireStore(directory, data);
        OptionalLong before = command.hasMatchedOption(BEFORE)
                ? OptionalLong.of(command.matchedOptionValue(BEFORE, 0L))
                : OptionalLong.empty();
        StateMachine store = NewStore.forReplay();
        replay.write(store, before, file, hasVersion -> {
            // A machine on bytes without versions leaves no file that names it. But its commands set no key.
            if (!hasVersion && ((StoreReport) store).size().keys() == 0) {
                throw new IOException("the replay gives no key, so the store was empty then, or " + OWN_MACHINE);
            }
        });
        long last = before.orElse(replay.lastIndex() + 1) - 1;
        out.println(file + ": a backup of the cluster " + data.birth().clusterName() + " up to index " + last);
        if (last > replay.committedIndex()) {
            out.println("unconfirmed entries at its end: " + (last - replay.committedIndex())
                    + "; this member does not know whether they were committed");
        }
    }

    /** The store accepts any bytes in a replay, so it would write a useless backup of another state machine. */
    private static void requireStore(Path directory, OfflineData data) throws IOException {
        if (data.birth().clusterName().endsWith("/" + OverviewResponse.CATALOG)) {
            throw new IOException("the catalog has no backups; name the directory of another group");
        }
        Optional<ProgramStore> program = ProgramFiles.in(directory);
        if (program.isPresent() && program.get().program().isPresent()) {
            throw new IOException(OWN_MACHINE);
        }
    }
}
