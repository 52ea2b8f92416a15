package io.raftlite.client.cli;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.Transaction;
import io.raftlite.client.TransactionResult;
import io.raftlite.client.text.DisplayText;
import io.raftlite.client.text.Keys;
import io.raftlite.common.Invisible;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code del}: removes keys. */
@Command(
        name = "del",
        description = "Removes keys, and prints how many existed.",
        footer = {"raft-client del x y", "raft-client del --prefix orders/"})
final class DelCommand extends Subcommand {
    private static final String USAGE = "raft-client del KEY [KEY ...], or raft-client del --prefix PREFIX";

    @Parameters(paramLabel = "KEY", arity = "0..*", description = "the keys")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "remove all keys that begin with it, in one step; a terminal asks first")
    private @Nullable String prefix;

    @Option(names = "--all", description = "remove every key; a terminal asks first")
    private boolean all;

    @Override
    public Integer call() throws IOException {
        if (prefix != null || all) {
            return deletePrefix(prefix == null ? "" : prefix);
        }
        if (keys.isEmpty() || keys.contains("")) {
            throw new UsageException(keys.isEmpty() ? "there is no key" : "a key cannot be empty", USAGE);
        }
        if (keys.stream().allMatch(Keys::isPlain)) {
            return new Submitter(root()).submit("DEL " + String.join(" ", keys), root().fastPath());
        }
        Transaction transaction = context().client().transaction();
        keys.forEach(transaction::delete);
        return submit(transaction);
    }

    private int deletePrefix(String wanted) throws IOException {
        if (!keys.isEmpty() || (all && !wanted.isEmpty())) {
            throw new UsageException("give only one of keys, --prefix and --all; nothing was done", USAGE);
        }
        if (wanted.isEmpty() && !all) {
            throw new UsageException(
                    "the prefix is empty; nothing was done", "to remove every key: raft-client del --all");
        }
        CommandContext context = context();
        if (root().terminal().interactive() && !root().skipsConfirmation()) {
            long count = CommandContext.await(context.client().count(wanted));
            if (count > 0) {
                confirm("Remove " + DisplayText.count(count, "key")
                        + (all ? ", all that there are" : " with the prefix " + Invisible.inLine(KeyLines.key(wanted)))
                        + ", at " + root().addresses() + "?" + lockWarning(wanted));
            }
        }
        Transaction transaction = context.client().transaction();
        return submit(all ? transaction.deleteAll() : transaction.deletePrefix(wanted));
    }

    private String lockWarning(String wanted) {
        List<String> names;
        try {
            names = context().admin().locks(wanted).stream()
                    .map(lock -> Invisible.inLine(KeyLines.key(lock.name())))
                    .toList();
        } catch (RaftClientException unlisted) {
            // The listing has values, so a node that is short of memory may refuse it, and still take the delete.
            return " This may remove locks in use; they could not be listed (" + Invisible.inLine(unlisted.code())
                    + ").";
        }
        return names.isEmpty()
                ? ""
                : " This removes " + DisplayText.count(names.size(), "lock") + " in use, which others can then take: "
                        + DisplayText.abbreviate(names) + ".";
    }

    private int submit(Transaction transaction) {
        TransactionResult result = CommandContext.await(transaction.submit());
        return new Submitter(root()).printDone(String.valueOf(result.deleted()), result.index(), result.term());
    }
}
