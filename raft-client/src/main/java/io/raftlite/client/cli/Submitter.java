package io.raftlite.client.cli;

import io.raftlite.client.Applied;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.text.DisplayText;
import io.raftlite.protocol.ErrorCodes;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Submits commands and prints their outcomes. */
final class Submitter {
    private static final String COMMENT = "#";
    private static final String TRANSACTION_USAGE = "raft-client submit --txn FILE";
    private static final int MAX_QUOTED_LENGTH = 40;

    /** Recognises a transaction among lines of commands. Its conditions would be replicated as text, and its writes done anyway. */
    private static final class TransactionDetector {
        private int conditionLine;
        private boolean hasWrite;

        /** Adds a line, and returns whether the lines so far have both a condition and a write. */
        private boolean add(String line, int number) {
            String verb = BareCommand.firstWord(line);
            hasWrite |= BareCommand.isVerb(verb) ? !verb.equalsIgnoreCase("GET") : TransactionText.isWrite(line);
            if (conditionLine == 0 && !BareCommand.isVerb(verb) && TransactionText.isCondition(line)) {
                conditionLine = number;
            }
            return hasWrite && conditionLine > 0;
        }

        private UsageException refusal(String outcome) {
            return new UsageException(
                    "line " + conditionLine + " is the condition of a transaction, which would be ignored here"
                            + outcome,
                    "use " + TRANSACTION_USAGE);
        }
    }

    private final CommandContext context;
    private final boolean isStrict;
    private boolean isNoted;

    Submitter(RaftClientCommand root) {
        this.isStrict = root.isStrict();
        this.context = root.open();
    }

    /** Says so if the store will split one of these arguments, although the user has quoted it. */
    void noteSplitArgument(List<String> words) {
        BareCommand.splitArgument(words).map(DisplayText::shellQuoted).ifPresent(argument -> {
            String verb = BareCommand.firstWord(words.get(0)).toUpperCase(Locale.ROOT);
            String advice = switch (verb) {
                case "DEL" -> "for one key with a space: raft-client del " + argument;
                case "INCR" -> "the key of a counter is one word";
                default -> "for a key or value with a space: " + TRANSACTION_USAGE;
            };
            context.note("note: " + verb + " takes " + argument + " as separate words; " + advice);
        });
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
            if (isText && !isNoted) {
                isNoted = true;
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
        Optional<String> nearest = TransactionText.isCondition(text)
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
        refuseTransaction(lines.preview());
        TransactionDetector detector = new TransactionDetector();
        int exitCode = ExitCode.DONE;
        try {
            for (Optional<String> line = lines.line(); line.isPresent(); line = lines.line()) {
                String command = line.get().stripTrailing();
                if (detector.add(command, lines.lines())) {
                    throw detector.refusal("");
                }
                if (!command.isEmpty() && !command.stripLeading().startsWith(COMMENT)) {
                    exitCode = Math.max(exitCode, submit(command));
                }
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

    /** Checks the lines that have arrived before any is sent, because a condition may follow the writes. */
    private static void refuseTransaction(TextInput preview) throws IOException {
        TransactionDetector detector = new TransactionDetector();
        boolean isTransaction = false;
        try {
            for (Optional<String> line = preview.line(); line.isPresent() && !isTransaction; line = preview.line()) {
                isTransaction = detector.add(line.get(), preview.lines());
            }
        } catch (UsageException unreadable) {
            // The line is reported in its turn, unless the preview has only cut a character.
        }
        if (isTransaction) {
            throw detector.refusal("; nothing was done");
        }
    }
}
