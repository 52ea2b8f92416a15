package io.raftlite.client.cli;

import io.raftlite.client.KeyImport;
import io.raftlite.client.KeyImport.Omission;
import io.raftlite.client.text.DisplayText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code import}: loads keys from a file, and reports what it has left out. */
@Command(
        name = "import",
        description = {
            "Loads keys from an export of Raft Lite, etcd or Consul.",
            "It reads the output of raft-client export, etcdctl get --prefix -w json, and consul kv export.",
            "The exit code is 1 if something was left out. An import can be repeated."
        },
        footer = "raft-client import -f config.jsonl --dry-run")
final class ImportCommand extends Subcommand {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            required = true,
            description = "the export; - for standard input")
    private String file = "";

    @Option(names = "--overwrite", description = "also set the keys that have a value; else they keep it")
    private boolean overwrites;

    @Option(names = "--dry-run", description = "only print what the import would do")
    private boolean isDryRun;

    @Override
    public Integer call() throws IOException {
        if (file.isBlank()) {
            throw new UsageException("the name of the file is empty", "raft-client import --file FILE");
        }
        CommandContext context = context();
        AllGroups.requireSingleGroup(context);
        KeyImport.Result result;
        try (ProgressLine line = ProgressLine.of(root().terminal())) {
            KeyImport keys = context.client().importKeys().reportingTo(line).notingTo(note -> {
                line.erase();
                context.note("note: " + note);
            });
            keys = overwrites ? keys.overwriting() : keys;
            keys = isDryRun ? keys.dryRun() : keys;
            result = file.equals("-") ? keys.from(root().terminal().in()) : keys.from(Path.of(file));
        }
        print(context, result);
        return result.omissions().isEmpty() ? ExitCode.DONE : ExitCode.NEGATIVE_RESULT;
    }

    private void print(CommandContext context, KeyImport.Result result) {
        record Omitted(String reason, long keys, List<String> examples) {}
        record Imported(
                boolean dryRun, long created, long replaced, long unchanged, long leftOut, List<Omitted> omissions) {}
        long leftOut = result.omissions().stream()
                .filter(omission -> omission.reason() != KeyImport.Reason.FLAGS)
                .mapToLong(Omission::keys)
                .sum();
        List<Omitted> omissions = result.omissions().stream()
                .map(one -> new Omitted(
                        one.reason().name().toLowerCase(Locale.ROOT).replace('_', '-'), one.keys(), one.examples()))
                .toList();
        context.print(
                new Imported(isDryRun, result.created(), result.replaced(), result.unchanged(), leftOut, omissions),
                (isDryRun ? "dry run, nothing was done: " : "") + DisplayText.count(result.created(), "key")
                        + " created, " + result.replaced() + " replaced, " + result.unchanged() + " unchanged, "
                        + leftOut + " left out");
        if (context.isJson()) {
            return;
        }
        result.omissions().forEach(omission -> context.note(describe(omission)));
    }

    private static String describe(Omission omission) {
        String keys = DisplayText.count(omission.keys(), "key");
        String what = switch (omission.reason()) {
            case CONFLICT -> keys + " with another value in the store, which --overwrite replaces";
            case LEASE -> keys + " with a lease, which no client would renew";
            case BINARY_KEY -> keys + " with a binary name, here in base64";
            case TOO_LARGE -> keys + " too large for a transaction of 1 MiB";
            case FLAGS -> "only the flags of " + keys;
        };
        return "left out: " + what + ": "
                + omission.examples().stream().map(KeyLines::key).collect(Collectors.joining(", "))
                + (omission.keys() > omission.examples().size() ? ", …" : "");
    }
}
