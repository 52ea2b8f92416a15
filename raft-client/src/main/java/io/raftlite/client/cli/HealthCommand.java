package io.raftlite.client.cli;

import com.google.gson.JsonObject;
import io.raftlite.client.ClusterStatus;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.RaftClientException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code health}: checks whether the cluster takes commands, for scripts. */
@Command(
        name = "health",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "Checks whether the cluster takes commands. Exit code 0 if it does, even if degraded; else 3.")
final class HealthCommand implements Callable<Integer> {
    private static final long PAUSE_MILLIS = 100;

    private final RaftClientCommand root;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            arity = "0..1",
            fallbackValue = "60s",
            description = "wait until it does, at most this long [60s]")
    private @Nullable Duration wait;

    @Option(names = "--all", description = "only if every member answers, and has caught up")
    private boolean isForAll;

    /** What was committed when the cluster first answered; a member that has applied it has caught up. */
    private long committed;

    HealthCommand(RaftClientCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + (wait == null ? 0 : wait.toNanos());
        try (CommandContext context = root.open()) {
            ClusterStatus status = context.admin().status();
            boolean isGood = isGood(context, status);
            while (!isGood && deadlineNanos - System.nanoTime() > 0) {
                Thread.sleep(PAUSE_MILLIS);
                status = context.admin().status();
                isGood = isGood(context, status);
            }
            if (context.isJson()) {
                JsonObject json = new JsonObject();
                json.addProperty("health", status.health().name().toLowerCase(Locale.ROOT));
                json.addProperty("verdict", status.verdictForShell());
                context.print(json.toString());
            } else {
                context.print(status.verdictForShell());
            }
            return isGood ? ExitCode.DONE : ExitCode.UNAVAILABLE;
        }
    }

    private boolean isGood(CommandContext context, ClusterStatus status) {
        if (status.health() == ClusterStatus.Health.UNAVAILABLE) {
            return false;
        }
        if (!isForAll) {
            return true;
        }
        if (committed == 0) {
            committed = status.nodes().stream()
                    .mapToLong(NodeStatus::commitIndex)
                    .max()
                    .orElse(0);
        }
        try {
            // Nodes that were removed may still run.
            return context.admin().members().all().stream().allMatch(member -> status.nodes().stream()
                    .anyMatch(node -> node.id().equals(member.id())
                            && node.reachable()
                            && !node.isHalted()
                            && node.appliedIndex() >= committed));
        } catch (RaftClientException.Unavailable restarting) {
            return false;
        }
    }
}
