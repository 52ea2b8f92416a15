package io.raftlite.client.cli;

import io.raftlite.client.Applied;
import io.raftlite.client.TransactionResult;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Keys;
import io.raftlite.protocol.Content;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code set}: sets the value of a key. */
@Command(
        name = "set",
        customSynopsis = "raft-client set [OPTIONS] KEY VALUE",
        description = "Sets the value of a key.",
        footer = {"raft-client set x 100", "raft-client set session/ann online --ttl 30s"})
final class SetCommand extends Subcommand {
    private static final String STANDARD_INPUT = "-";
    private static final String BINARY_HINT = "--binary keeps every byte";

    @Parameters(
            paramLabel = "KEY VALUE",
            arity = "0..*",
            description = "a key and its value (- for standard input), or KEY=VALUE")
    private List<String> words = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "read the value from this file, with all its line ends")
    private @Nullable Path file;

    @Option(names = "--binary", description = "store the bytes of the file or of standard input unchanged")
    private boolean binary;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "remove the key after this time, 1s to 365d, unless it is set again")
    private @Nullable Duration ttl;

    @Override
    public Integer call() throws IOException {
        if (words.size() == 1 && words.get(0).indexOf('=') > 0 && file == null) {
            return setPair(words.get(0));
        }
        String key = key();
        Content value = value(key, words.subList(1, words.size()));
        if (ttl != null) {
            return setExpiring(key, value, ttl);
        }
        Submitter submitter = new Submitter(root());
        if (Keys.isPlain(key) && !value.isBinary()) {
            return submitter.submit("SET " + key + "=" + value.text(), root().fastPath());
        }
        Applied applied = CommandContext.await(context().client().setBytes(key, value.bytes()));
        return submitter.printDone(applied.result(), applied.index(), applied.term());
    }

    private int setPair(String pair) {
        if (ttl == null) {
            return new Submitter(root()).submit("SET " + pair, root().fastPath());
        }
        int equals = pair.indexOf('=');
        String key = pair.substring(0, equals).strip();
        if (!Keys.isPlain(key)) {
            throw new UsageException(
                    "KEY=VALUE needs a key of one word; nothing was done", "raft-client set KEY VALUE --ttl DURATION");
        }
        return setExpiring(key, Content.of(pair.substring(equals + 1)), ttl);
    }

    private int setExpiring(String key, Content value, Duration time) {
        TransactionResult result = CommandContext.await(context()
                .client()
                .transaction()
                .setBytes(key, value.bytes(), time)
                .submit());
        return new Submitter(root()).printDone("OK", result.index(), result.term());
    }

    private String key() {
        if (words.isEmpty() || words.get(0).isEmpty()) {
            throw new UsageException("there is no key", "raft-client set KEY VALUE");
        }
        if (words.size() > 1 && words.stream().allMatch(word -> word.indexOf('=') > 0) && !hasDashes()) {
            throw new UsageException(
                    "these words look like several keys with their values; nothing was done",
                    "set each alone; if the key has a =: raft-client set -- KEY VALUE");
        }
        // Quotes that were forgotten must not store another key than was meant.
        if (words.size() > 1 && words.get(0).contains("=") && !words.get(1).equals(STANDARD_INPUT) && !hasDashes()) {
            throw new UsageException(
                    "the = in '" + words.get(0) + "' may end the key, or be part of it; nothing was done",
                    "raft-client set " + DisplayText.shellQuoted(String.join(" ", words))
                            + ", or if it is part of the key: raft-client set -- "
                            + DisplayText.shellQuoted(words.get(0)) + " VALUE");
        }
        return words.get(0);
    }

    private boolean hasDashes() {
        return root().terminal().arguments().contains("--");
    }

    private Content value(String key, List<String> values) throws IOException {
        if (values.size() + (file == null ? 0 : 1) > 1) {
            throw new UsageException(
                    "there is more than one value for '" + key + "'; nothing was done",
                    file == null
                            ? "put quotes around it: raft-client set " + DisplayText.shellQuoted(key) + " "
                                    + DisplayText.shellQuoted(String.join(" ", values))
                            : "give the value or a file");
        }
        if (file != null || values.equals(List.of(STANDARD_INPUT))) {
            return read(file == null ? Path.of(STANDARD_INPUT) : file);
        }
        if (values.isEmpty()) {
            throw new UsageException(
                    "there is no value for '" + key + "'",
                    "raft-client set " + DisplayText.shellQuoted(key) + " VALUE");
        }
        return Content.of(values.get(0));
    }

    private Content read(Path source) throws IOException {
        if (binary) {
            return Content.of(TextInput.bytes(source, root().terminal().in()));
        }
        try (TextInput input = TextInput.open(source, root().terminal().in())) {
            String text = text(input);
            if (input.isUtf16()) {
                context().note("note: the value was converted from UTF-16 to UTF-8; " + BINARY_HINT);
            }
            // Whoever pipes one line, as from echo, does not mean its end.
            String line = TextInput.withoutEnd(text);
            return Content.of(file == null && line.indexOf('\n') < 0 ? line : text);
        }
    }

    private static String text(TextInput input) throws IOException {
        try {
            return input.all();
        } catch (UsageException notText) {
            throw new UsageException(String.valueOf(notText.getMessage()), notText.hint() + "; " + BINARY_HINT);
        }
    }
}
