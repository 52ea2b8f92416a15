package io.raftlite.client.cli;

import io.raftlite.client.Consistency;
import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClient;
import io.raftlite.client.ReadOptions;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Keys;
import io.raftlite.protocol.Content;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code get}: prints the value of a key, and nothing else. */
@Command(
        name = "get",
        description = "Prints the value of a key. Exit code 1 if it has none.",
        footer = {"raft-client get x", "raft-client get x --watch"})
final class GetCommand extends Subcommand {

    @Parameters(paramLabel = "KEY", description = "the key")
    private String key = "";

    @Option(
            names = "--consistency",
            paramLabel = "HOW",
            description = "linearizable, lease, or stale (the state of the node that responds) [linearizable]")
    private Consistency consistency = Consistency.LINEARIZABLE;

    @Option(
            names = "--min-index",
            paramLabel = "N",
            description = "the result must reflect at least this index, such as that of your last write")
    private long minIndex;

    @Option(
            names = {"-w", "--watch"},
            description = "print each new value too, until Ctrl-C")
    private boolean watch;

    @Option(
            names = "--until",
            paramLabel = "VALUE",
            description = "with --watch: end as soon as the key has this value")
    private @Nullable String until;

    @Option(
            names = "--binary",
            description =
                    "write the bytes unchanged, without a line end; JSON and --watch have binary values in base64")
    private boolean binary;

    @Option(names = "--ttl", description = "print the seconds that are left of the key's TTL or lease instead, or none")
    private boolean ttl;

    @Override
    public Integer call() throws IOException {
        if (minIndex < 0) {
            throw new UsageException("--min-index " + minIndex + " is negative", "use 0 for any index");
        }
        if (until != null && !watch) {
            throw new UsageException("--until needs --watch", "add --watch");
        }
        if (watch && (minIndex != 0 || consistency != Consistency.LINEARIZABLE)) {
            throw new UsageException(
                    "--consistency and --min-index do not go with --watch",
                    "leave them out: each new value is printed");
        }
        if (ttl && (watch || binary || minIndex != 0 || consistency != Consistency.LINEARIZABLE)) {
            throw new UsageException("--ttl goes with no other option of get", "leave them out");
        }
        CommandContext context = context();
        KeyLines lines = new KeyLines(binary);
        if (watch) {
            return watch(context, lines);
        }
        if (ttl) {
            return printTtl(context);
        }
        Optional<byte[]> value = read(context.client());
        if (context.isJson()) {
            context.printJson(lines.json(key, value));
        } else if (value.isPresent()) {
            print(context, Content.of(value.get()));
        } else {
            printMissing(context);
        }
        return value.isPresent() ? ExitCode.DONE : ExitCode.NEGATIVE_RESULT;
    }

    private int watch(CommandContext context, KeyLines lines) {
        WatchPrinter printer = new WatchPrinter(context, lines, change -> line(context, lines, change), null, "0");
        if (until != null) {
            printer.endAt(until.getBytes(StandardCharsets.UTF_8));
        }
        return printer.run(listener -> context.client().watch(key, 0, listener));
    }

    /** Returns the line for a change. A delete has a note instead, because any line could be a value. */
    private Optional<String> line(CommandContext context, KeyLines lines, KeyChange change) {
        Optional<byte[]> value = change.bytes();
        if (value.isEmpty() && !context.isJson()) {
            context.note("note: the key '" + key + "' was deleted, or has expired; -o json prints a line for that");
        }
        return value.map(bytes -> lines.value(key, bytes));
    }

    private Optional<byte[]> read(RaftClient client) {
        ReadOptions options = new ReadOptions(consistency, minIndex);
        if (binary || !Keys.isPlain(key)) {
            return CommandContext.await(client.getBytes(key, options));
        }
        return CommandContext.await(client.get(key, options)).map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    private void print(CommandContext context, Content value) throws IOException {
        if (!binary) {
            context.print(new KeyLines(false).value(key, value.bytes()));
        } else if (context.isRaw()) {
            root().terminal().bytes().write(value.bytes());
            root().terminal().bytes().flush();
        } else if (value.isBinary()) {
            throw new UsageException(
                    "the value is binary, and would garble this terminal", "send it to a file or a pipe, or add --raw");
        } else {
            context.print(value.text());
        }
    }

    private int printTtl(CommandContext context) {
        Optional<Duration> left = CommandContext.await(context.client().ttl(key));
        if (left.isEmpty()
                && CommandContext.await(context.client().getBytes(key)).isEmpty()) {
            printMissing(context);
            return ExitCode.NEGATIVE_RESULT;
        }
        record Left(String key, @Nullable Long ttlMillis) {}
        context.print(
                new Left(key, left.map(Duration::toMillis).orElse(null)),
                left.map(time -> time.toSeconds() + "s").orElse("none"));
        return ExitCode.DONE;
    }

    private void printMissing(CommandContext context) {
        ClientProgram.printError(
                context.err(),
                "the key '" + key + "' has no value",
                "set it: raft-client set " + (key.contains("=") ? "-- " : "") + DisplayText.shellQuoted(key)
                        + " VALUE");
    }
}
