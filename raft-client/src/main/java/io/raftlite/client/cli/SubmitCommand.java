package io.raftlite.client.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code submit}: replicates any text. */
@Command(
        name = "submit",
        description = {
            "Replicates the words as one command, or each line of a file or of standard input.",
            "Each line must be a command of the store. Blank lines and those that begin with # are skipped."
        },
        footer = {"raft-client submit \"SET x=100\"", "raft-client submit -f commands.txt"})
final class SubmitCommand extends Subcommand {

    @Parameters(
            paramLabel = "WORD",
            arity = "0..*",
            description = "one command, joined by spaces; - for standard input")
    private List<String> words = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "a file with one command per line; - for standard input")
    private @Nullable Path file;

    @Option(
            names = "--txn",
            paramLabel = "FILE",
            description = "a file with one transaction, which is done as a whole or not at all; - for standard input")
    private @Nullable Path transaction;

    @Override
    public Integer call() throws IOException {
        boolean isFromFile = file != null || transaction != null;
        if ((isFromFile && !words.isEmpty()) || (file != null && transaction != null)) {
            throw new UsageException("both a file and a command are given", "give one of them");
        }
        if (transaction != null) {
            return transact(transaction);
        }
        boolean hasWords = !words.isEmpty() && !words.equals(List.of("-"));
        Path source = file == null ? Path.of("-") : file;
        CommandContext context = context();
        Submitter submitter = new Submitter(root());
        if (hasWords) {
            return submitter.submit(BareCommand.join(words));
        }
        if (source.toString().equals("-") && root().terminal().interactive()) {
            context.note("Type one command per line; Ctrl-D ends.");
        }
        try (TextInput lines = TextInput.open(source, root().terminal().in())) {
            return submitter.submitLines(lines);
        }
    }

    private int transact(Path source) throws IOException {
        CommandContext context = context();
        try (TextInput lines = TextInput.open(source, root().terminal().in())) {
            return TransactionText.read(lines, context.client().transaction()).submit(context);
        }
    }
}
