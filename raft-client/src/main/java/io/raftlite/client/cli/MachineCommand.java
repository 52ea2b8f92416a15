package io.raftlite.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlite.client.Answer;
import io.raftlite.client.Consistency;
import io.raftlite.client.ReadOptions;
import io.raftlite.common.Invisible;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code machine}: sends JSON to a typed state machine. The node converts it, so this needs no class of the program. */
@Command(
        name = "machine",
        description = "Submits a command or a query as JSON to a typed state machine of your own.",
        footer = "raft-client machine submit '{\"Put\":{\"item\":\"lamp\",\"count\":1}}'")
final class MachineCommand extends Subcommand {
    @Override
    public Integer call() {
        throw new UsageException("machine needs submit or read", "see raft-client help machine");
    }

    @Command(
            name = "submit",
            mixinStandardHelpOptions = true,
            description = "Replicates a command, and prints its result as JSON.",
            footer = "raft-client machine submit '{\"Put\":{\"item\":\"lamp\",\"count\":1}}'")
    int submit(
            @Parameters(paramLabel = "JSON", description = "the command; - for standard input") String command,
            @Option(
                            names = "--idempotency-key",
                            paramLabel = "KEY",
                            description = "a further run with this key gets the first result [a random one]")
                    @Nullable
                    String key)
            throws IOException {
        String chosen = key == null ? UUID.randomUUID().toString() : key;
        CommandContext context = context();
        return print(context, CommandContext.await(context.client().submit(json(command), chosen)));
    }

    @Command(
            name = "read",
            mixinStandardHelpOptions = true,
            description = "Runs a query, and prints its result as JSON.",
            footer = "raft-client machine read '{\"InStock\":{\"item\":\"lamp\"}}'")
    int read(
            @Parameters(paramLabel = "JSON", description = "the query; - for standard input") String query,
            @Option(
                            names = "--consistency",
                            paramLabel = "HOW",
                            defaultValue = "LINEARIZABLE",
                            description =
                                    "linearizable, lease, or stale (the state of the node that responds) [linearizable]")
                    Consistency consistency)
            throws IOException {
        CommandContext context = context();
        return print(
                context, CommandContext.await(context.client().read(json(query), new ReadOptions(consistency, 0))));
    }

    private ByteBuffer json(String argument) throws IOException {
        String text = argument;
        if (argument.equals("-")) {
            try (TextInput input =
                    TextInput.open(Path.of("-"), root().terminal().in())) {
                text = input.all();
            }
        }
        if (text.isBlank()) {
            throw new UsageException("the JSON is empty", "see raft-client help machine");
        }
        return UTF_8.encode(text);
    }

    private static int print(CommandContext context, Answer answer) {
        String json = UTF_8.decode(answer.result()).toString();
        context.printRaw(context.isRaw() ? json : Invisible.inJson(json));
        return ExitCode.DONE;
    }
}
