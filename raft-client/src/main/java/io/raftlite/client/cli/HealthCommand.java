package io.raftlite.client.cli;

import io.raftlite.client.ClusterStatus;
import io.raftlite.client.Groups;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.doctor.NodeStatuses;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code health}: checks whether the cluster takes commands, for scripts. */
@Command(
        name = "health",
        description = "Checks whether the cluster takes commands. Exit code 0 if it does, even if degraded; else 3."
                + " Without --group, it checks all groups.",
        footer = "raft-client health --wait 30s --all")
final class HealthCommand extends Subcommand {
    private static final long POLL_MILLIS = 100;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            arity = "0..1",
            fallbackValue = "60s",
            description = "wait until it does, at most this long [60s]")
    private @Nullable Duration wait;

    @Option(names = "--all", description = "only if every member responds, and has caught up")
    private boolean isForAll;

    private record Summary(String health, String verdict) {}

    private record Result(boolean isGood, Summary summary) {}

    /** Each group's commit index at its first response. A member that has applied this index has caught up. */
    private final Map<String, Long> committed = new HashMap<>();
    /** This group is checked first, so that a failing round ends early. */
    private String lastFailedGroup = "";

    @Override
    public Integer call() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + (wait == null ? 0 : wait.toNanos());
        CommandContext context = root().asSurvey().open();
        Result result = check(context.client());
        while (!result.isGood && deadlineNanos - System.nanoTime() > 0) {
            Thread.sleep(POLL_MILLIS);
            result = check(context.client());
        }
        context.print(result.summary, result.summary.verdict);
        return result.isGood ? ExitCode.DONE : ExitCode.UNAVAILABLE;
    }

    private Result check(RaftClient client) {
        ClusterStatus status = client.admin().status();
        try {
            return status.needsGroup() ? checkGroups(client) : check("", client, status);
        } catch (RaftClientException.Unavailable restarting) {
            return new Result(false, new Summary("unavailable", String.valueOf(restarting.getMessage())));
        }
    }

    private Result check(String group, RaftClient client, ClusterStatus status) {
        boolean isGood = isGood(group, client, status);
        boolean isDegraded = status.health() == ClusterStatus.Health.DEGRADED;
        String verdict = isGood && isForAll && isDegraded
                ? caughtUp("something else needs attention: raft-client doctor")
                : status.verdictForShell();
        return new Result(isGood, new Summary(StatusView.health(status), verdict));
    }

    private static String caughtUp(String remainder) {
        return "ready: every member responds, and has caught up; " + remainder;
    }

    private Result checkGroups(RaftClient nodes) {
        List<String> names = nodes.admin().listGroups().all().stream()
                .map(Groups.Group::name)
                .sorted(Comparator.comparing(name -> !name.equals(lastFailedGroup)))
                .toList();
        if (names.isEmpty()) {
            return new Result(false, new Summary("unavailable", "the nodes have started no group"));
        }
        int degraded = 0;
        for (String name : names) {
            try (RaftClient client = nodes.group(name)) {
                Result result = check(name, client, client.admin().status());
                if (!result.isGood) {
                    lastFailedGroup = name;
                    return new Result(
                            false, new Summary(result.summary.health, "in " + name + ": " + result.summary.verdict));
                }
                degraded += result.summary.health.equals("healthy") ? 0 : 1;
            }
        }
        if (degraded == 0) {
            return new Result(true, new Summary("healthy", "healthy: all groups are up to date"));
        }
        String attention =
                degraded + " of " + names.size() + (isForAll ? " groups" : "") + " need attention: raft-client doctor";
        return new Result(
                true,
                new Summary(
                        "degraded",
                        isForAll ? caughtUp(attention) : "degraded: all groups take commands, but " + attention));
    }

    private boolean isGood(String group, RaftClient client, ClusterStatus status) {
        if (status.health() == ClusterStatus.Health.UNAVAILABLE) {
            return false;
        }
        if (!isForAll) {
            return true;
        }
        long index = committed.computeIfAbsent(group, first -> StatusView.commitIndex(status));
        try {
            // Nodes that were removed may still run.
            return client.admin().members().all().stream()
                    .allMatch(member -> status.nodes().stream()
                            .anyMatch(node -> node.id().equals(member.id()) && hasCaughtUp(status, node, index)));
        } catch (RaftClientException.Unavailable restarting) {
            return false;
        }
    }

    static boolean hasCaughtUp(ClusterStatus status, NodeStatus node, long index) {
        return node.reachable()
                && NodeStatuses.health(node).isReliable()
                && !NodeStatuses.reportsCatchingUp(status, node)
                && node.appliedIndex() >= index;
    }
}
