package io.raftlite.client.cli;

import io.raftlite.client.ClusterLog;
import io.raftlite.client.ClusterStatus;
import io.raftlite.client.NodeStatus;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code logs}: shows the logs of all nodes as one, and sets how much they write. */
@Command(
        name = "logs",
        description = "Shows the latest lines of the logs of all nodes, in the order of time, without commands.",
        footer = "raft-client logs --follow")
final class LogsCommand extends Subcommand {
    private static final long POLL_MILLIS = 1_000;

    @Option(
            names = {"-f", "--follow"},
            description = "then print new lines too, until Ctrl-C")
    private boolean follow;

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "instead, let all nodes log this from now on: error, warn, info, debug or trace")
    private @Nullable String level;

    @Override
    public Integer call() throws InterruptedException {
        CommandContext context = context();
        ClusterLog log = context.admin().log();
        if (level != null) {
            return setLevel(context, log, level);
        }
        ClusterStatus status = context.admin().status();
        if (!status.needsGroup() && status.nodes().stream().noneMatch(NodeStatus::reachable)) {
            context.note(status.verdictForShell());
            return ExitCode.UNAVAILABLE;
        }
        while (true) {
            for (ClusterLog.Line line : log.next()) {
                if (!context.print(line, line.node() + " " + line.text())) {
                    return ExitCode.DONE;
                }
            }
            if (!follow) {
                return ExitCode.DONE;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static int setLevel(CommandContext context, ClusterLog log, String level) {
        Map<String, String> problems = log.setLevel(level);
        problems.forEach((node, problem) ->
                context.print(node + (problem.isEmpty() ? " logs " + level + " until it stops" : ": " + problem)));
        return problems.isEmpty()
                ? ExitCode.UNAVAILABLE
                : problems.values().stream().allMatch(String::isEmpty) ? ExitCode.DONE : ExitCode.REFUSED;
    }
}
