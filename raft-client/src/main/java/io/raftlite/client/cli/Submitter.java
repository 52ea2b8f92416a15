package io.raftlite.client.cli;

import io.raftlite.client.Applied;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.protocol.ErrorCodes;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Submits commands and prints their outcomes. */
final class Submitter {
    private static final String COMMENT = "#";
    static final String TRANSACTION_USAGE = "raft-client submit --txn FILE";
    private static final Pattern SPACED_SETTING = Pattern.compile("(?i)\\s*(SET|UPDATE)\\s+[^\\s=]+\\s*=\\s");
    private static final int MAX_QUOTED_LENGTH = 40;

    private final CommandContext context;
    private final boolean isStrict;

    Submitter(RaftClientCommand root) {
        this.isStrict = root.isStrict();
        this.context = root.open();
    }

    /** Submits one command; returns the exit code. */
    int submit(String command) {
        return submit(command, new FastPath());
    }

    /** Submits a command that the fast path may have sent already, with the same idempotency key; returns the exit code. */
    int submit(String command, FastPath fastPath) {
        BareCommand.requirePlainSpaces(command);
        boolean isText = !BareCommand.isVerb(BareCommand.firstWord(command));
        if (isText && isStrict) {
            throw new UsageException(
                    noCommand(command) + ", and --strict or " + Strict.VARIABLE + " is set: the text was not sent",
                    advice(command));
        }
        try {
            Applied applied = CommandContext.await(context.client().submit(command, fastPath.idempotencyKey()));
            int exitCode = printDone(applied.result(), applied.index(), applied.term());
            if (isText) {
                context.note("note: " + noCommand(command) + ": the text was replicated as it is, and changed no key"
                        + " (--strict refuses it); " + advice(command));
            }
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

    private static String noCommand(String text) {
        String word = BareCommand.firstWord(text);
        boolean isLong = word.codePointCount(0, word.length()) > MAX_QUOTED_LENGTH;
        return "'" + (isLong ? word.substring(0, word.offsetByCodePoints(0, MAX_QUOTED_LENGTH)) + "…" : word)
                + "' is not a command of the store";
    }

    /** Returns what to type instead of a text that is no command. */
    private static String advice(String text) {
        Optional<String> nearest = BareCommand.firstWord(text).equalsIgnoreCase("if")
                ? Optional.of(TRANSACTION_USAGE)
                : BareCommand.nearestUsage(BareCommand.firstWord(text), RaftClientCommand.commandNames());
        return nearest.map(usage -> "did you mean '" + usage + "'?")
                .orElse("to change keys: raft-client set KEY VALUE, raft-client del KEY");
    }

    /** Prints the result of a failed comparison; a missing key is an error. */
    private int printNegativeResult(No printNegativeResult) {
        if (context.isJson()) {
            record Refusal(
                    boolean success, String code, @Nullable String result) {}
            context.printJson(new Refusal(false, printNegativeResult.code(), printNegativeResult.getMessage()));
        } else if (printNegativeResult.code().equals(ErrorCodes.NOT_FOUND)) {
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
        // A transaction's condition may follow its writes, so the lines that have arrived are checked before any is
        // sent.
        try (TextInput preview = lines.preview()) {
            requireCommands(preview);
        }
        int exitCode = ExitCode.DONE;
        try {
            for (Optional<String> command = nextCommand(lines); command.isPresent(); command = nextCommand(lines)) {
                exitCode = Math.max(exitCode, submit(command.get()));
            }
            return exitCode;
        } catch (UsageException unreadable) {
            throw new UsageException(
                    String.valueOf(unreadable.getMessage()),
                    unreadable.hint()
                            + (lines.lines() > 1
                                    ? "; the lines before it are done, those after it are not; this was line "
                                            + lines.lines()
                                    : ""));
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

    private static void requireCommands(TextInput lines) throws IOException {
        try {
            while (nextCommand(lines).isPresent()) {}
        } catch (UsageException wrong) {
            throw new UsageException(wrong.getMessage() + "; nothing was done", wrong.hint());
        }
    }

    /** Returns the next line that is neither blank nor a comment, and refuses one that is no command of the store. */
    private static Optional<String> nextCommand(TextInput lines) throws IOException {
        for (Optional<String> line = lines.line(); line.isPresent(); line = lines.line()) {
            String command = line.get().stripTrailing();
            if (command.isEmpty() || command.stripLeading().startsWith(COMMENT)) {
                continue;
            }
            BareCommand.requirePlainSpaces(command);
            if (!BareCommand.isVerb(BareCommand.firstWord(command))) {
                throw new UsageException("line " + lines.lines() + ": " + noCommand(command), advice(command));
            }
            if (SPACED_SETTING.matcher(command).lookingAt()) {
                throw new UsageException(
                        "line " + lines.lines() + ": the space after = would become part of the value",
                        "write SET key=value; for the steps of a transaction, use " + TRANSACTION_USAGE);
            }
            return Optional.of(command);
        }
        return Optional.empty();
    }
}
