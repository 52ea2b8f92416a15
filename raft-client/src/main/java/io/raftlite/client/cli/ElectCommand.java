package io.raftlite.client.cli;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.recipes.LeaderElection;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code elect}: runs a command on one machine at a time. */
@Command(
        name = "elect",
        customSynopsis = "raft-client elect [OPTIONS] NAME -- COMMAND...",
        description = {
            "Runs a command while this process leads, and exits with its exit code.",
            "All others that were started with the same NAME wait. If leadership is lost, the command is ended, and"
                    + " starts again when this process leads again. It finds the fencing token in RAFT_LOCK_TOKEN."
        },
        footer = "raft-client elect scheduler --as host1 -- sleep 60")
final class ElectCommand extends Subcommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "the election, any key")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", arity = "1..*", description = "what to run, after --")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--as",
            paramLabel = "TEXT",
            description = "what others see as the leader, such as an address [the host's name]")
    private @Nullable String candidate;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "how long after its last renewal another process leads; " + LockCommand.NOTICE)
    private Duration ttl = Duration.ofSeconds(15);

    @Override
    @SuppressWarnings("try") // The hook and the election are active while they are open.
    public Integer call() {
        CompletableFuture<Integer> end = new CompletableFuture<>();
        try (GracefulExit exit = new GracefulExit(() -> end.complete(ExitCode.UNAVAILABLE));
                CommandContext context = root().openForLock();
                LeaderElection election = campaign(context.client(), end)) {
            warnIfUnavailable(context, end);
            return CommandContext.await(end);
        }
    }

    private LeaderElection campaign(RaftClient client, CompletableFuture<Integer> end) {
        Map<String, String> cluster = root().childVariables();
        String self = candidate == null ? hostName() : candidate;
        StopSchedule schedule = StopSchedule.underLease(client, ttl);
        return new LeaderElection(
                client, name, self, token -> run(new ChildProcess(command, cluster, schedule), token, end), ttl);
    }

    /** Warns if the cluster is unreachable or refuses. An election retries forever, so a wrong address or token would go unnoticed. */
    private void warnIfUnavailable(CommandContext context, CompletableFuture<Integer> end) {
        var _ = context.client().scan(name + "/", "", 1).whenComplete((page, failure) -> {
            if ((failure instanceof Unavailable || failure instanceof Refused) && !end.isDone()) {
                context.note("note: waits for the cluster: " + failure.getMessage());
            }
        });
    }

    private static void run(ChildProcess child, long token, CompletableFuture<Integer> end)
            throws InterruptedException {
        try {
            end.complete(child.run(Map.of(LockCommand.TOKEN, String.valueOf(token))));
        } catch (UsageException failure) {
            end.completeExceptionally(failure);
        }
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException nameless) {
            return "localhost";
        }
    }
}
