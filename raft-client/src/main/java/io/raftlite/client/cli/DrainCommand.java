package io.raftlite.client.cli;

import io.raftlite.client.text.DisplayText;
import io.raftlite.common.Durations;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code drain}: keeps leaderships away from a node. */
@Command(
        name = "drain",
        description =
                "Makes a node give up all leaderships and take none, also after a restart. Exit code 1 if it still leads.",
        footer = {"raft-client drain B", "raft-client drain B --undo"})
final class DrainCommand extends Subcommand {
    @Parameters(paramLabel = "ID", description = "the node")
    private String id = "";

    @Option(names = "--undo", description = "let it lead again")
    private boolean isUndo;

    @Option(names = "--wait", paramLabel = "DURATION", description = "how long to wait until it leads nothing [30s]")
    private Duration wait = Duration.ofSeconds(30);

    @Override
    public Integer call() throws InterruptedException {
        MembersCommand.requireId(id);
        CommandContext context = root().openWithoutGroup();
        record Drained(String node, boolean drained) {}
        if (isUndo) {
            context.admin().undrain(id);
            context.print(new Drained(id, false), id + " takes leaderships again");
            return ExitCode.DONE;
        }
        if (!context.admin().drain(id, wait)) {
            ClientProgram.printError(
                    context.err(),
                    id + " is drained, but still leads after " + Durations.format(wait)
                            + ": no other member can take over",
                    "see why: raft-client doctor; or undo it: raft-client drain --undo " + DisplayText.shellQuoted(id));
            return ExitCode.NEGATIVE_RESULT;
        }
        context.print(new Drained(id, true), id + " is drained, and leads nothing");
        return ExitCode.DONE;
    }
}
