package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.admin.BackupClient;
import io.raftlite.client.admin.BackupFile;
import io.raftlite.client.admin.BackupSet;
import io.raftlite.client.admin.GroupsBackup;
import io.raftlite.client.admin.RestorePlan;
import io.raftlite.client.admin.RestorePlanner;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Json;
import io.raftlite.common.Invisible;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup}: saves the data of the cluster to a file, which appears only when it is complete. */
@Command(
        name = "backup",
        description = {
            "Saves the data of the cluster to a file.",
            "Without --group, nodes with groups are saved to a directory, each group at its own moment."
        },
        footer = {"raft-client backup monday.raft", "raft-client backup --verify monday.raft"})
final class BackupCommand extends Subcommand {
    /** Names of standard output. Opening one of them again would overwrite what was already printed. */
    static final Set<String> STANDARD_OUTPUTS = Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");

    static final String NO_MANIFEST =
            "note: no manifest lists the groups, so one that was only on other nodes may be missing, and a deleted one included";

    @Parameters(
            paramLabel = "FILE",
            arity = "1..*",
            description = "a new file, a pipe or a device; - for standard output; for all groups, a directory")
    private List<Path> paths = List.of();

    @Option(names = "--force", description = "replace the file if it exists")
    private boolean force;

    @Option(
            names = "--verify",
            description =
                    "instead, check a file, or whether restore finds every group in one or more directories; this asks no node")
    private boolean verify;

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description = "with --verify, also fail if a backup that restore would take is older, such as 2d")
    private @Nullable Duration maxAge;

    @Override
    public Integer call() throws IOException {
        Path file = file();
        if (paths.size() > 1 && !verify) {
            throw new UsageException(
                    "a backup goes to one file or directory; nothing was done", "raft-client backup FILE");
        }
        if (file.toString().isBlank()) {
            throw new UsageException("the name of the file is empty", "raft-client backup FILE");
        }
        if (maxAge != null && !verify) {
            throw new UsageException(
                    "--max-age is only for --verify; nothing was done", "raft-client backup --verify --max-age 2d DIR");
        }
        if (verify) {
            return paths.size() > 1 || Files.isDirectory(file)
                    ? check(BackupSet.read(paths))
                    : check(file, root().terminal().out());
        }
        if (!STANDARD_OUTPUTS.contains(file.toString()) && AllGroups.exist(context())) {
            return saveGroups();
        }
        if (STANDARD_OUTPUTS.contains(file.toString())) {
            return toStandardOutput();
        }
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        if (Files.exists(target) && !Files.isRegularFile(target) && !Files.isDirectory(target)) {
            return toDevice(target);
        }
        save(admin -> TargetFile.write(target, force, admin::backup), context().out());
        return ExitCode.DONE;
    }

    private Path file() {
        return paths.get(0);
    }

    private int saveGroups() throws IOException {
        GroupsBackup backup = TargetFile.replacing(
                force,
                file(),
                (directory, options) -> GroupsBackup.begin(
                        context().admin().requests(), AllGroups.list(context()), directory, options));
        context().note("note: each group is saved at its own moment");
        int exitCode = AllGroups.run(context(), backup.groups(), AllGroups.CONCURRENCY, (group, one) -> {
            BackupClient.Backup saved = backup.save(group);
            print(one, backup.file(group), new ClusterAdmin.Backup(saved.bytes(), saved.sha256()));
            return ExitCode.DONE;
        });
        backup.end();
        return exitCode;
    }

    /** Prints what {@code restore} would take from these backups. */
    private int check(BackupSet all) {
        CommandContext context = context();
        Set<Path> replaced = all.replacedFiles();
        replaced.stream()
                .findFirst()
                .ifPresent(first -> context.note("left out: " + DisplayText.count(replaced.size(), "file")
                        + " from before a restore, such as " + first
                        + "; move them away, or restore will ask which to take"));
        BackupSet set = all.without(replaced);
        boolean isOfAllGroups = root().group().isEmpty() && set.hasGroups();
        RestorePlan plan = RestorePlanner.plan(isOfAllGroups ? set : set.only(root().group()), BackupSet::damage);
        Instant now = Instant.now();
        List<String> failed = new ArrayList<>(plan.failedGroups());
        SortedMap<String, Failure> failures = failures(plan);
        boolean hasBadFile = !failures.isEmpty();
        List<String> outdated = new ArrayList<>();
        plan.choices()
                .forEach((group, choice) -> ageProblem(choice.item(), now).ifPresent(problem -> {
                    String file = choice.item().file().toString();
                    failed.add(group);
                    failures.putIfAbsent(group, new Failure(ExitCode.NEGATIVE_RESULT, file, problem));
                    outdated.add((group.isEmpty() ? "" : group + ": ") + "error: " + file + ": " + problem);
                }));
        plan.choices().forEach((group, choice) -> {
            BackupSet.Item item = choice.item();
            if (context.isJson() ? !failures.containsKey(group) : !failed.contains(group)) {
                context.print(
                        json(group, ExitCode.DONE, json(item.file().toString(), Optional.of(item.header()), "")),
                        (group.isEmpty() ? "" : group + ": ") + context.oneLine(item.describe(now))
                                + ": a good backup");
            }
        });
        plan.notes().forEach(context::note);
        if (isOfAllGroups && !plan.hasManifest()) {
            context.note(NO_MANIFEST);
        }
        if (context.isJson()) {
            failures.forEach((group, failure) -> context.printJson(
                    json(group, failure.exitCode, json(failure.file, Optional.empty(), failure.problem))));
        }
        plan.problems().forEach(problem -> problem.print(context::note, now));
        outdated.forEach(context::note);
        if (!plan.problems().isEmpty()) {
            context.note("error: " + plan.verdict());
        } else if (hasBadFile) {
            context.note("error: restore would take another backup in place of a bad one; see what is left out");
        } else if (!outdated.isEmpty()) {
            context.note("hint: see whether the nodes with --backups run and can write: raft-client doctor");
        } else if (isOfAllGroups) {
            context.note(DisplayText.count(plan.choices().size(), "group") + " can be restored");
        }
        return failures.values().stream().mapToInt(Failure::exitCode).max().orElse(ExitCode.DONE);
    }

    private Optional<String> ageProblem(BackupSet.Item item, Instant now) {
        return maxAge == null ? Optional.empty() : item.ageProblem(maxAge, now);
    }

    private record Failure(int exitCode, String file, String problem) {}

    /** Returns what is wrong, by group. A bad file has the exit code that it has when it is checked alone. */
    private static SortedMap<String, Failure> failures(RestorePlan plan) {
        SortedMap<String, Failure> failures = new TreeMap<>();
        for (BackupSet.Unreadable bad : plan.badFiles()) {
            int exitCode = bad.isDamagedBackup() ? ExitCode.NEGATIVE_RESULT : ExitCode.USAGE;
            failures.putIfAbsent(bad.group(), new Failure(exitCode, bad.file().toString(), bad.reason()));
        }
        for (RestorePlan.Problem problem : plan.problems()) {
            failures.putIfAbsent(problem.group(), new Failure(ExitCode.NEGATIVE_RESULT, "", problem.text()));
        }
        return failures;
    }

    /** Returns the line of a group, as {@link AllGroups} prints it. */
    private static JsonObject json(String group, int exitCode, JsonObject result) {
        JsonObject json = Json.of("group", group);
        json.addProperty("exitCode", exitCode);
        json.add("result", result);
        return json;
    }

    private static JsonObject json(String file, Optional<BackupFile> backup, String problem) {
        JsonObject json = Json.of("file", file);
        json.addProperty("good", problem.isEmpty());
        json.addProperty("cluster", backup.map(BackupFile::cluster).orElse(""));
        backup.flatMap(good -> good.origin().index()).ifPresent(index -> json.addProperty("index", index));
        backup.flatMap(good -> good.origin().time()).ifPresent(time -> json.addProperty("time", time.toString()));
        backup.flatMap(BackupFile::keys).ifPresent(keys -> json.addProperty("keys", keys));
        json.addProperty("problem", problem);
        return json;
    }

    private int check(Path file, PrintWriter out) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new UsageException("there is no file " + file, "raft-client backup --verify FILE");
        }
        Optional<BackupFile> backup = Optional.empty();
        String problem = "";
        try {
            backup = Optional.of(BackupFile.verify(file));
            problem = ageProblem(BackupSet.item(BackupSet.NO_GROUP, file), Instant.now())
                    .orElse("");
        } catch (FileSystemException unreadable) {
            throw unreadable;
        } catch (IOException bad) {
            problem = String.valueOf(bad.getMessage());
        }
        if (root().isJson()) {
            out.print(json(file.toString(), backup, problem) + "\n");
        } else {
            String verdict = problem.isEmpty()
                    ? "a good backup of the cluster " + backup.orElseThrow().cluster()
                            + backup.orElseThrow().details()
                    : problem;
            out.print(file + ": " + Invisible.inLine(verdict) + "\n");
        }
        return problem.isEmpty() ? ExitCode.DONE : ExitCode.NEGATIVE_RESULT;
    }

    private int toStandardOutput() throws IOException {
        if (root().terminal().interactive()) {
            throw new UsageException("a backup is binary, and not for a terminal", "raft-client backup - | gzip >FILE");
        }
        AllGroups.requireSingleGroup(context());
        return toStream(root().terminal().bytes(), context().err());
    }

    /** Opens the device before sending the request: opening a pipe waits for its reader, and the node would time out. */
    private int toDevice(Path target) throws IOException {
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.WRITE)) {
            return toStream(out, context().out());
        }
    }

    private int toStream(OutputStream target, PrintWriter report) throws IOException {
        save(admin -> admin.backup(target), report);
        return ExitCode.DONE;
    }

    private interface BackupWriter {
        ClusterAdmin.Backup write(ClusterAdmin admin) throws IOException;
    }

    /** Writes the backup. A write error also says that the backup is incomplete, which the system's message does not. */
    private void save(BackupWriter writer, PrintWriter report) throws IOException {
        try {
            ClusterAdmin.Backup backup;
            try (ProgressLine line = ProgressLine.of(root().terminal())) {
                backup = writer.write(context().admin().reportingTo(line));
            }
            print(context().to(report), file(), backup);
        } catch (FileSystemException named) {
            throw named;
        } catch (IOException unwritten) {
            throw new UsageException(
                    file() + " cannot be written: " + unwritten.getMessage() + "; the backup is incomplete",
                    "check the free space, or the reader of the pipe");
        }
    }

    private static void print(CommandContext context, Path file, ClusterAdmin.Backup backup) {
        record Saved(String file, long bytes, String sha256) {}
        context.print(
                new Saved(file.toString(), backup.bytes(), backup.sha256()),
                file + ": " + backup.bytes() + " bytes, sha-256 " + backup.sha256());
    }
}
