package io.raftlite.client.cli;

import io.raftlite.client.DataCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code check perf} and {@code check data}: whether the cluster is fast enough, and whether its members agree. */
@Command(
        name = "check",
        description = {
            "Checks the speed of the cluster, or whether its members hold the same data.",
            "perf loads it for ten seconds, and removes its keys afterwards. The exit code is 0 if 64 writers do at least 1,000",
            "writes a second, 99 of 100 take at most 100 ms, and none fails; else it is 1.",
            "data compares the members, and names one that differs."
        },
        footer = {"raft-client check perf", "raft-client check data"})
final class CheckCommand extends Subcommand {
    private static final Workload WORKLOAD =
            new Workload(64, Duration.ofSeconds(10), Duration.ofSeconds(3), 128, 10_000, 0, 0);
    private static final double MIN_PER_SECOND = 1_000;
    private static final double MAX_P99_MILLIS = 100;

    @Parameters(paramLabel = "WHAT", description = "perf or data")
    private String what = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (what.equals("data")) {
            return AllGroups.run(
                    context(), group -> true, AllGroups.CONCURRENCY, (group, one) -> checkData(one, !group.isEmpty()));
        }
        if (!what.equals("perf")) {
            throw new UsageException(
                    "there is no check of '" + what + "'", "use: raft-client check perf, or raft-client check data");
        }
        return GracefulExit.interrupting(() -> checkSpeed(root().openWithSessions()));
    }

    private static int checkSpeed(CommandContext context) throws InterruptedException {
        try (LoadGenerator generator = new LoadGenerator(context.client(), WORKLOAD, context::note)) {
            LoadGenerator.Measurement measured = generator.run(second -> {}, second -> {});
            int exitCode = printVerdict(measured, context);
            generator.reportFailure(measured, context);
            return exitCode;
        }
    }

    private static int printVerdict(LoadGenerator.Measurement measured, CommandContext context) {
        List<String> faults = faults(measured);
        String figures = measured.format("%.0f writes a second, p50 %.2f ms, p99 %.2f ms, %5$d failed");
        record Checked(boolean fast, String measured, List<String> faults) {}
        List<String> lines = new ArrayList<>(List.of((faults.isEmpty() ? "fast enough: " : "too slow: ") + figures));
        faults.forEach(fault -> lines.add("- " + fault));
        context.print(new Checked(faults.isEmpty(), figures, faults), lines);
        if (measured.micros().getTotalCount() == 0) {
            return ExitCode.UNAVAILABLE;
        }
        return faults.isEmpty() ? ExitCode.DONE : ExitCode.NEGATIVE_RESULT;
    }

    private static int checkData(CommandContext context, boolean isOneOfAll) {
        DataCheck check = context.admin().checkData();
        List<DataCheck.Digest> differing = check.differing();
        if (context.isJson()) {
            context.printJson(json(check, differing));
        } else {
            check.members().stream()
                    .filter(member -> !member.isKnown())
                    .forEach(member -> context.print(member.name() + " was not compared: " + member.problem()));
            context.print(summary(check, differing));
        }
        // When all groups are checked, a group with a single member is not an error.
        int needed = isOneOfAll && check.members().size() == 1 ? 1 : 2;
        return check.compared() < needed || (differing.isEmpty() && !check.isComplete())
                ? ExitCode.UNAVAILABLE
                : differing.isEmpty() ? ExitCode.DONE : ExitCode.NEGATIVE_RESULT;
    }

    private static String summary(DataCheck check, List<DataCheck.Digest> differing) {
        String at = " at index " + check.index();
        if (check.compared() < 2) {
            return "there are no two members to compare" + at;
        }
        if (differing.isEmpty()) {
            return check.compared() + " members have the same data" + at
                    + (check.isComplete() ? "" : ", but the check is incomplete; see raft-client doctor");
        }
        String names = differing.stream().map(DataCheck.Digest::name).collect(Collectors.joining(" and "));
        return differing.size() == check.compared()
                ? names + " have different data" + at + "; it is unknown which is right: compare their backups"
                : names + " differs from the others" + at
                        + "; stop it, and save its directory: if a restore has changed the others, only it is right."
                        + " Then move its directory aside, start it, and repair it";
    }

    private static Object json(DataCheck check, List<DataCheck.Digest> differing) {
        record Member(String name, boolean differs, String sha256, String problem) {}
        record Compared(boolean same, long index, List<Member> members) {}
        List<Member> members = check.members().stream()
                .map(one -> new Member(one.name(), differing.contains(one), one.sha256(), one.problem()))
                .toList();
        return new Compared(check.compared() > 1 && differing.isEmpty() && check.isComplete(), check.index(), members);
    }

    static List<String> faults(LoadGenerator.Measurement measured) {
        List<String> faults = new ArrayList<>();
        if (measured.perSecond() < MIN_PER_SECOND) {
            faults.add("fewer than 1,000 writes a second: measure the disks with raft-node bench-disk DIR,"
                    + " and check whether the CPUs are busy");
        }
        if (measured.millisAt(99) > MAX_P99_MILLIS) {
            faults.add("1 of 100 writes takes longer than 100 ms: check for pauses of the disk, the network, or"
                    + " the garbage collector");
        }
        if (measured.failures() > 0) {
            faults.add("writes failed: see raft-client doctor");
        }
        return faults;
    }
}
