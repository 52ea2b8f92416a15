package io.raftlite.client.cli;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.text.ClientCodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lock}: runs a command while it holds a lock. */
@Command(
        name = "lock",
        customSynopsis = "raft-client lock [OPTIONS] NAME -- COMMAND...",
        description = {
            "Runs a command while it holds a lock, and exits with its exit code.",
            "The command finds the fencing token in RAFT_LOCK_TOKEN. If the lock cannot be renewed, the command is"
                    + " ended before others can get the lock, and the exit code is 3."
        },
        footer = "raft-client lock jobs/nightly -- echo backing up")
final class LockCommand extends Subcommand {
    /** The environment variable with the fencing token, which is unrelated to access tokens. */
    static final String TOKEN = "RAFT_LOCK_TOKEN";

    /** The end of the help for {@code --ttl}; see {@link StopSchedule}. */
    static final String NOTICE = "the command gets SIGTERM a fifth of that before SIGKILL, 5s at most [15s]";

    @Parameters(index = "0", paramLabel = "NAME", description = "the lock, any key")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", arity = "1..*", description = "what to run, after --")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = WaitConverter.class,
            description = "how long to wait for the lock, 0s for not at all; then exit code 1 [365d]")
    private Duration wait = Duration.ofDays(365);

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "how long after its last renewal others get the lock; " + NOTICE)
    private Duration ttl = Duration.ofSeconds(15);

    /** Reads a duration that may be zero. */
    static final class WaitConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return text.matches("0+(ms|s|m|h|d)?") ? Duration.ZERO : RaftClientCommand.duration(text);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        return GracefulExit.interrupting(this::runUnderLock);
    }

    private int runUnderLock() throws InterruptedException {
        try (CommandContext context = root().openForLock()) {
            ChildProcess child =
                    new ChildProcess(command, root().childVariables(), StopSchedule.underLease(context.client(), ttl));
            AtomicBoolean isLost = new AtomicBoolean();
            try (Lock lock = Lock.acquire(context.client(), name, wait, ttl)) {
                lock.onLost(() -> {
                    isLost.set(true);
                    child.terminate();
                });
                int exitCode = child.run(Map.of(TOKEN, String.valueOf(lock.token())));
                return isLost.get() ? lost(context) : exitCode;
            } catch (RaftClientException.Unavailable held) {
                if (!held.code().equals(ClientCodes.LOCK_HELD)) {
                    throw held;
                }
                context.printError(held);
                return ExitCode.NEGATIVE_RESULT;
            } catch (InterruptedException interruption) {
                if (isLost.get()) {
                    return lost(context);
                }
                throw interruption;
            }
        }
    }

    private int lost(CommandContext context) {
        ClientProgram.printError(
                context.err(),
                "the lock '" + name + "' was lost, and the command was ended",
                "unless somebody has deleted its key, see whether the cluster is healthy: raft-client status");
        return ExitCode.UNAVAILABLE;
    }
}
