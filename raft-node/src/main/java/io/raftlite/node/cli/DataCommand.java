package io.raftlite.node.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.RecoveredState;
import io.raftlite.common.ShellWord;
import io.raftlite.node.state.StateDirectory;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.node.storage.OfflineGroups;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** {@code raft-node data}: inspects the data directory of a stopped node, and changes nothing. */
final class DataCommand {
    private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

    private static final String SHARED_LOG = "shared-log";

    private DataCommand() {}

    static CommandSpec spec() {
        CommandSpec spec = CommandSpecs.command(
                "data inspect data/A",
                "Inspects the data directory of a stopped node, or makes a backup from it. Nothing is changed.");
        spec.addSubcommand(
                "inspect", spec("inspect", "Lists the content of the directory, and what is incomplete or damaged."));
        spec.addSubcommand(
                "verify",
                spec(
                        "verify",
                        "Reads every byte, and looks for damage. The exit code is 0 if there is none, else 1. An incomplete last write is no damage."));
        CommandSpec dump = spec(
                "dump",
                "Lists the entries of the log. A search prints the index, the age and the start of each entry that it finds.");
        LogSearch.addOptions(dump);
        spec.addSubcommand("dump", dump);
        spec.addSubcommand("backup", DataBackupCommand.spec());
        return spec;
    }

    private static CommandSpec spec(String name, String description) {
        CommandSpec spec = CommandSpecs.command("data " + name + " data/A", description);
        spec.addPositional(CommandSpecs.directory("the data directory of the node"));
        spec.addOption(CommandSpecs.flag(
                "--json",
                name.equals("dump")
                        ? "print a line of JSON for each entry"
                        : "print JSON; with groups, a line for each"));
        return spec;
    }

    static int run(CommandLine.ParseResult parsed, PrintWriter out) throws IOException {
        if (!parsed.hasSubcommand()) {
            throw new IllegalArgumentException("data needs one of the words inspect, verify, dump and backup");
        }
        CommandLine.ParseResult command = parsed.subcommand();
        Path directory = command.matchedPositionalValue(0, Path.of(""));
        boolean json = command.hasMatchedOption("--json");
        Optional<LogSearch> search = LogSearch.of(command);
        LogSetup.apply("error", "text");
        String name = command.commandSpec().name();
        if (GroupsDirectory.isOfGroups(directory)) {
            if (name.equals("dump") || name.equals("backup")) {
                throw new IllegalArgumentException(
                        "each group of this node has its own log; name one, as in: raft-node data " + name + " "
                                + ShellWord.of(GroupsDirectory.of(directory, "NAME")));
            }
            return reportGroups(directory, new Report(name.equals("verify"), json, out));
        }
        try (OfflineData data = OfflineData.open(directory)) {
            if (name.equals("dump")) {
                LogDump dump = new LogDump(directory, json);
                if (search.isPresent()) {
                    return exitCode(dump.search(data, search.get(), out));
                }
                data.forEachEntry(entry -> out.println(dump.line(entry)));
                return CommandLine.ExitCode.OK;
            }
            if (name.equals("backup")) {
                DataBackupCommand.run(command, directory, data, out);
                return CommandLine.ExitCode.OK;
            }
            return exitCode(new Report(name.equals("verify"), json, out).print("", directory, data));
        }
    }

    private static int exitCode(boolean isGood) {
        return isGood ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private static int reportGroups(Path directory, Report report) throws IOException {
        List<String> bad = new ArrayList<>();
        try (OfflineGroups groups = OfflineGroups.open(directory)) {
            if (groups.sharedLog().isPresent()
                    && !report.print(SHARED_LOG, directory, groups.sharedLog().get())) {
                bad.add(SHARED_LOG);
            }
            List<String> unreadable = groups.forEach(
                    (group, data) -> {
                        if (!report.print(part(group), directory, data)) {
                            bad.add(group);
                        }
                    },
                    (group, reason) -> report.printFailure(part(group), reason));
            bad.addAll(unreadable);
        }
        if (!report.json && (report.verifies || !bad.isEmpty())) {
            report.out.println(
                    bad.isEmpty() ? "OK: all groups are sound" : "damaged or unreadable: " + String.join(", ", bad));
        }
        return exitCode(bad.isEmpty());
    }

    private static String part(String group) {
        return GroupsDirectory.of(Path.of(""), group).toString();
    }

    /**
     * The output of {@code inspect} or {@code verify}. At a node with groups, a part is the subdirectory of a group or
     * of the shared log; otherwise it is empty.
     */
    private record Report(boolean verifies, boolean json, PrintWriter out) {
        /** Returns false if a verification has found damage. */
        boolean print(String part, Path directory, OfflineData data) throws IOException {
            DatabaseFiles database = DatabaseFiles.of(directory.resolve(part), data);
            List<String> damage = damage(data, database);
            if (json) {
                printJson(part, verifies ? Verified.of(data.torn(), damage) : DataCommand.json(data, database));
            } else {
                printHeading(part);
                if (verifies) {
                    verify(data, database, out);
                } else {
                    inspect(data, database, out);
                }
            }
            return !verifies || damage.isEmpty();
        }

        void printFailure(String part, String reason) {
            if (json) {
                printJson(part, Verified.of(List.of(), List.of(reason)));
            } else {
                printHeading(part);
                line(out, "damaged", reason);
            }
        }

        private void printHeading(String part) {
            if (!part.isEmpty()) {
                out.println("== " + part);
            }
        }

        private void printJson(String part, Object fields) {
            JsonObject object = JSON.toJsonTree(fields).getAsJsonObject();
            if (!part.isEmpty()) {
                object.addProperty("directory", part);
            }
            out.println(JSON.toJson(object));
        }
    }

    private record Verified(boolean sound, boolean clean, List<OfflineData.Torn> torn, List<String> damage) {
        static Verified of(List<OfflineData.Torn> torn, List<String> damage) {
            return new Verified(damage.isEmpty(), damage.isEmpty() && torn.isEmpty(), torn, damage);
        }
    }

    private static void inspect(OfflineData data, DatabaseFiles database, PrintWriter out) {
        line(out, "node", data.birth().self() + ", incarnation " + data.incarnation());
        line(out, "cluster", data.birth().clusterName() + ", id " + data.birth().cluster());
        data.recoveries().forEach(recovery -> line(out, "recovered", recovery));
        data.state().ifPresent(state -> {
            String vote = state.hardState().votedFor().isNone()
                    ? "no vote"
                    : "vote for " + state.hardState().votedFor();
            line(out, "term", state.hardState().term() + ", " + vote);
            line(out, "entries", indexes(data, state) + ", commit hint " + state.commitHint());
            EntryId base = state.base().last();
            line(out, "base", base.index() == 0 ? "none" : "snapshot of " + base);
        });
        version(data).ifPresent(version -> line(out, "version", version.toString()));
        data.configuration().ifPresent(members -> line(out, "members", members.toString()));
        for (OfflineData.SegmentFile file : data.segments()) {
            String records = file.records() + " records up to offset " + file.endOffset();
            line(out, "segment", file.name() + ", " + file.bytes() + " bytes, " + records);
        }
        for (OfflineData.SnapshotFile file : data.snapshots()) {
            String state = file.damage().isPresent() ? "damaged" : "sound";
            line(out, "snapshot", file.name() + ", " + file.last() + ", " + file.bytes() + " bytes, " + state);
        }
        findings(data, database, out);
    }

    /** Returns the highest version in the data; empty before the first rise, and if this release cannot read it. */
    private static Optional<Integer> version(OfflineData data) {
        try {
            return data.versions().stream().max(Integer::compare);
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static String indexes(OfflineData data, RecoveredState state) {
        long count = state.lastIndex() - data.firstIndex() + 1;
        return count == 0 ? "none, last index " + state.lastIndex() : data.firstIndex() + ".." + state.lastIndex();
    }

    private static void line(PrintWriter out, String name, String text) {
        out.printf("%-10s %s%n", name, text);
    }

    private static void findings(OfflineData data, DatabaseFiles database, PrintWriter out) {
        if (database.count() > 0) {
            String size = database.count() + " files, " + database.bytes() + " bytes";
            line(out, "database", StateDirectory.NAME + ", " + size + ", not checked: use the tools of that database");
        }
        for (OfflineData.Torn torn : data.torn()) {
            String part = torn.bytes() + " bytes from offset " + torn.offset();
            line(out, "torn", torn.file() + ", " + part + ": the next start cuts them");
        }
        damage(data, database).forEach(message -> line(out, "damaged", message));
    }

    private static List<String> damage(OfflineData data, DatabaseFiles database) {
        return Stream.concat(data.damage().stream(), database.damage().stream()).toList();
    }

    private static void verify(OfflineData data, DatabaseFiles database, PrintWriter out) {
        findings(data, database, out);
        if (damage(data, database).isEmpty()) {
            out.println("OK: " + data.segments().size() + " segments and "
                    + data.snapshots().size() + " snapshots are sound"
                    + (data.torn().isEmpty() ? "" : "; an incomplete last write is normal after a crash"));
        }
    }

    private static Map<String, Object> json(OfflineData data, DatabaseFiles database) {
        record SegmentFile(String file, long bytes, long records, long endOffset) {}
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("node", data.birth().self().value());
        json.put("incarnation", data.incarnation());
        json.put("clusterName", data.birth().clusterName());
        json.put("clusterId", data.birth().cluster());
        json.put("recoveries", data.recoveries());
        data.state().ifPresent(state -> addState(json, data, state));
        json.put(
                "segments",
                data.segments().stream()
                        .map(one -> new SegmentFile(one.name(), one.bytes(), one.records(), one.endOffset()))
                        .toList());
        json.put("snapshots", data.snapshots().stream().map(DataCommand::json).toList());
        version(data).ifPresent(version -> json.put("version", version));
        json.put("databaseBytes", database.bytes());
        json.put("torn", data.torn());
        json.put("damage", damage(data, database));
        return json;
    }

    private static Object json(OfflineData.SnapshotFile file) {
        record Snapshot(String file, long index, long term, long bytes, boolean sound) {}
        return new Snapshot(
                file.name(),
                file.last().index(),
                file.last().term(),
                file.bytes(),
                file.damage().isEmpty());
    }

    private static Object json(Member member) {
        record Known(String id, String address, String kind, long incarnation) {}
        return new Known(
                member.id().value(),
                member.address(),
                member.kind().name().toLowerCase(Locale.ROOT),
                member.incarnation());
    }

    private static void addState(Map<String, Object> json, OfflineData data, RecoveredState state) {
        json.put("term", state.hardState().term());
        json.put("votedFor", state.hardState().votedFor().value());
        json.put("commitHint", state.commitHint());
        json.put("firstIndex", data.firstIndex());
        json.put("lastIndex", state.lastIndex());
        json.put("baseIndex", state.base().index());
        json.put("baseTerm", state.base().last().term());
        data.configuration()
                .ifPresent(known -> json.put(
                        "members",
                        known.members().stream().map(DataCommand::json).toList()));
    }
}
