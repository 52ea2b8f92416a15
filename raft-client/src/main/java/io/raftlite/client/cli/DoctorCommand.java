package io.raftlite.client.cli;

import com.google.gson.annotations.SerializedName;
import io.raftlite.client.BugReport;
import io.raftlite.client.Examination;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.text.DisplayText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code doctor}: lists the problems of the cluster, and the commands that fix them. */
@Command(
        name = "doctor",
        description = "Examines every node, and lists problems and how to fix them. Exit code 0 if none, else 1.",
        footer = {"raft-client doctor", "raft-client doctor --bundle report.zip"})
final class DoctorCommand extends Subcommand {
    private static final String NOT_INSIDE =
            "It has no keys, values, commands, tokens or passwords. It does have the names"
                    + " and addresses of nodes and administrators, and the paths of files.";

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            description = "instead, collect what a bug report needs from all nodes, as a zip")
    private @Nullable Path bundle;

    @Option(names = "--force", description = "replace that file if it exists")
    private boolean force;

    @Override
    public Integer call() throws IOException {
        if (bundle != null) {
            return report(bundle);
        }
        if (force) {
            throw new UsageException(
                    "--force replaces the file of --bundle", "raft-client doctor --bundle FILE --force");
        }
        CommandContext context = root().asSurvey().open();
        Examination examination = context.admin().examine();
        context.print(json(examination), lines(examination));
        return examination.isHealthy() ? ExitCode.DONE : ExitCode.NEGATIVE_RESULT;
    }

    private int report(Path file) throws IOException {
        if (file.toString().isBlank()) {
            throw new UsageException("the name of the file is empty", "raft-client doctor --bundle report.zip");
        }
        Path target = file.toAbsolutePath();
        if (!force && Files.exists(target) && !Files.isDirectory(target)) {
            throw TargetFile.exists(target);
        }
        CommandContext context = root().asSurvey().open();
        BugReport report = TargetFile.write(target, force, context.admin()::writeBugReport);
        List<String> lines = new ArrayList<>();
        directories(report.files()).forEach((name, files) -> lines.add("  " + name + "  " + String.join(" ", files)));
        report.missing().forEach(reason -> lines.add("missing: " + reason));
        lines.add(file + ": " + report.files().size() + " files, " + report.bytes() + " bytes");
        lines.add(NOT_INSIDE);
        record Written(String file, long bytes, List<String> files, List<String> missing) {}
        context.print(new Written(file.toString(), report.bytes(), report.files(), report.missing()), lines);
        return ExitCode.DONE;
    }

    /** Returns the names of the files in each directory. */
    private static Map<String, List<String>> directories(List<String> files) {
        return files.stream()
                .collect(Collectors.groupingBy(
                        file -> file.substring(0, file.lastIndexOf('/') + 1),
                        LinkedHashMap::new,
                        Collectors.mapping(file -> file.substring(file.lastIndexOf('/') + 1), Collectors.toList())));
    }

    private static List<String> lines(Examination examination) {
        List<String> lines = new ArrayList<>();
        for (Finding finding : examination.findings()) {
            lines.add((finding.isProblem() ? "problem: " : "remark: ") + finding.what());
            lines.add("  do: " + finding.adviceForShell());
        }
        long problems =
                examination.findings().stream().filter(Finding::isProblem).count();
        lines.add(
                problems == 0
                        ? "healthy: " + DisplayText.count(examination.asked(), "node") + " examined"
                        : DisplayText.count(problems, "problem"));
        return lines;
    }

    private static Object json(Examination examination) {
        record Item(
                boolean problem,
                String what,
                @SerializedName("do") String advice) {}
        record Examined(boolean healthy, List<Item> findings) {}
        return new Examined(
                examination.isHealthy(),
                examination.findings().stream()
                        .map(one -> new Item(one.isProblem(), one.what(), one.adviceForShell()))
                        .toList());
    }
}
