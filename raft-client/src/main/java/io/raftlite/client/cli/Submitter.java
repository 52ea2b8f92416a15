package io.raftlite.client.cli;

import io.raftlite.client.Applied;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Submits commands and prints their outcomes. */
final class Submitter {
    private static final String COMMENT = "#";

    /** Verbs of other stores. The cluster replicates such a text unchanged, and no key changes. */
    private static final Set<String> FOREIGN_VERBS = Set.of(
            "put", "insert", "store", "write", "add", "delete", "remove", "rm", "unset", "erase", "read", "decr",
            "scan");

    private final CommandContext context;
    private boolean isNoted;

    Submitter(CommandContext context) {
        this.context = context;
    }

    /** Submits one command; returns the exit code. */
    int submit(String command) {
        return submit(command, new FastPath());
    }

    /** Submits a command that the fast path may have sent already, with the same idempotency key; returns the exit code. */
    int submit(String command, FastPath fastPath) {
        BareCommand.requirePlainSpaces(command);
        try {
            Applied applied = CommandContext.await(context.client().submit(command, fastPath.idempotencyKey()));
            int exitCode = printDone(applied.result(), applied.index(), applied.term());
            noteForeignVerb(command);
            return exitCode;
        } catch (No printNegativeResult) {
            return printNegativeResult(printNegativeResult);
        } catch (Unavailable | Refused notDone) {
            if (fastPath.isOutcomeUnknown()) {
                throw new OutcomeUnknown(
                        "it is not known whether the command took effect: the first attempt had no response; then "
                                + notDone.getMessage(),
                        notDone.code(),
                        "read the value before you try again");
            }
            throw notDone;
        }
    }

    /** Prints the result of a write; returns the exit code. */
    int printDone(String result, long index, long term) {
        record Done(boolean success, String result, long index, long term) {}
        context.print(new Done(true, result, index, term), result);
        return ExitCode.DONE;
    }

    private void noteForeignVerb(String command) {
        String verb = command.strip().split("\\s", 2)[0];
        if (!isNoted && Arguments.needsDashes(verb)) {
            isNoted = true;
            context.note("note: the text was replicated as it is, and nothing is locked; to run a command with a"
                    + " lock: raft-client " + verb + " NAME -- COMMAND");
        }
        if (!isNoted && Arguments.needsOption(verb.toLowerCase(Locale.ROOT))) {
            isNoted = true;
            context.note("note: the text was replicated as it is, and no key was read or changed; "
                    + Arguments.usageWithOption(verb.toLowerCase(Locale.ROOT)));
        }
        if (!isNoted && FOREIGN_VERBS.contains(verb.toLowerCase(Locale.ROOT))) {
            isNoted = true;
            context.note("note: '" + verb + "' is not a command of the key-value store: the text was replicated as"
                    + " it is; to change keys: raft-client set KEY VALUE, raft-client del KEY");
        }
    }

    /** Prints the result of a failed comparison; a missing key is an error. */
    private int printNegativeResult(No printNegativeResult) {
        if (context.isJson()) {
            record Refusal(
                    boolean success, String code, @Nullable String result) {}
            context.printJson(new Refusal(false, printNegativeResult.code(), printNegativeResult.getMessage()));
        } else if (printNegativeResult.code().equals("not-found")) {
            context.printError(printNegativeResult);
        } else {
            context.print(String.valueOf(printNegativeResult.getMessage()));
        }
        return ExitCode.NEGATIVE_RESULT;
    }

    /**
     * Submits one command per line, each after the result of the previous one; stops at the first error. Blank lines
     * and comments are skipped, and white space at the end of a line is removed.
     *
     * @return the exit code: 1 if any result was negative
     */
    int submitLines(TextInput lines) throws IOException {
        int exitCode = ExitCode.DONE;
        try {
            for (Optional<String> line = lines.line(); line.isPresent(); line = lines.line()) {
                String command = line.get().stripTrailing();
                if (!command.isEmpty() && !command.stripLeading().startsWith(COMMENT)) {
                    exitCode = Math.max(exitCode, submit(command));
                }
            }
            return exitCode;
        } catch (UsageException unreadable) {
            throw new UsageException(
                    String.valueOf(unreadable.getMessage()),
                    unreadable.hint()
                            + (lines.lines() > 1 ? "; the lines before it are done, those after it are not" : ""));
        } catch (RaftClientException error) {
            if (AllGroups.isGroupRequired(error)) {
                throw error;
            }
            context.printError(error);
            context.note(
                    "hint: this was line " + lines.lines() + "; the lines before it are done, those after it are not");
            return ExitCode.of(error);
        }
    }
}
