package io.raftlite.client.cli;

import io.raftlite.client.text.DisplayText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds a command from words without a subcommand, as in {@code raft-client "SET x=100"}.
 *
 * <p>Any text can be replicated, so a mistyped subcommand would stay in the log, and seem to succeed. Therefore free text must be one argument
 * of several words.
 */
final class BareCommand {
    private static final int MAX_TYPOS = 2;
    private static final String BLANK = "[\\s\\h\\u200b\\ufeff]";
    private static final int MIN_PREFIX_LENGTH = 3;
    private static final int MAX_WORD_LENGTH = 16;
    private static final Map<String, String> USAGES = Map.of(
            "SET", "SET key=value",
            "UPDATE", "UPDATE key=value",
            "GET", "GET key",
            "DEL", "DEL key [key ...]",
            "CAS", "CAS key old new",
            "INCR", "INCR key [number]");

    private BareCommand() {}

    /** Returns whether a word begins a command of the key-value store. */
    static boolean isVerb(String word) {
        return USAGES.containsKey(word.toUpperCase(Locale.ROOT));
    }

    /** Returns the word that the store takes for the verb of a text. */
    static String firstWord(String text) {
        String rest = text.stripLeading();
        int end = 0;
        while (end < rest.length() && !Character.isWhitespace(rest.charAt(end))) {
            end++;
        }
        return rest.substring(0, end);
    }

    /**
     * Joins the words with single spaces.
     *
     * @throws UsageException unless they are a command of the store, or a text in one argument
     */
    static String of(List<String> words) {
        if (words.stream().allMatch(String::isBlank)) {
            throw new UsageException("the command is empty", "for example: raft-client \"SET x=100\"");
        }
        String first = words.get(0);
        requirePlainSpaces(first);
        boolean isOneWord = words.size() == 1 && first.chars().noneMatch(Character::isWhitespace);
        String usage = USAGES.get(firstWord(first).toUpperCase(Locale.ROOT));
        if (usage != null && isOneWord) {
            throw new UsageException(
                    "'" + first + "' is not complete; did you mean '" + usage + "'?",
                    "list the commands: raft-client --help");
        }
        if (usage == null && (isOneWord || words.size() > 1)) {
            throw new UsageException(
                    "there is no command '" + first + "'"
                            + nearestUsage(first, RaftClientCommand.commandNames())
                                    .map(near -> "; did you mean '" + near + "'?")
                                    .orElse(""),
                    "to replicate the text as it is: raft-client submit "
                            + DisplayText.shellQuoted(String.join(" ", words)));
        }
        return join(words);
    }

    /** Joins the words with single spaces; refuses one that the store would split, although the user has quoted it. */
    static String join(List<String> words) {
        Optional<String> split = splitArgument(words);
        if (split.isEmpty()) {
            return String.join(" ", words);
        }
        String verb = firstWord(words.get(0)).toUpperCase(Locale.ROOT);
        String argument = DisplayText.shellQuoted(split.get());
        throw new UsageException(
                verb + " would take " + argument + " as separate words; nothing was done",
                switch (verb) {
                    case "DEL" -> "for one key with a space: raft-client del " + argument;
                    case "INCR" -> "the key of a counter is one word";
                    default -> "for a key or value with a space: " + Submitter.TRANSACTION_USAGE;
                });
    }

    /** Returns an argument that the store takes for several words, as in {@code DEL "plan old"}. It has no lambda, for {@link FastPath}. */
    static Optional<String> splitArgument(List<String> words) {
        String verb = firstWord(words.get(0)).toUpperCase(Locale.ROOT);
        if (verb.equals("DEL") || verb.equals("INCR") || verb.equals("CAS")) {
            for (String word : words.subList(1, words.size())) {
                if (!firstWord(word).equals(word.strip())) {
                    return Optional.of(word);
                }
            }
        }
        return Optional.empty();
    }

    /** Refuses a verb next to a no-break space, as pasted from web pages. */
    static void requirePlainSpaces(String command) {
        // The pattern is no constant, because FastPath loads this class and must start quickly.
        Matcher first = Pattern.compile(BLANK + "*+(\\p{Alpha}{3,6})" + BLANK).matcher(command);
        if (first.lookingAt()
                && isVerb(first.group(1))
                && !first.group().strip().equals(first.group(1))) {
            throw new UsageException(
                    "there is a no-break space or an invisible character beside " + first.group(1),
                    "type the command with plain spaces");
        }
    }

    /**
     * Returns the usage of the command that the first word of a text may stand for.
     *
     * @param names the subcommands, and theirs, such as {@code members repair}
     */
    static Optional<String> nearestUsage(String word, List<String> names) {
        if (word.length() > MAX_WORD_LENGTH) {
            return Optional.empty();
        }
        String lower = word.equals("rm") ? "del" : word.toLowerCase(Locale.ROOT);
        List<String> commands = Stream.concat(
                        names.stream().filter(name -> !name.contains(" ")),
                        USAGES.keySet().stream().sorted().map(verb -> verb.toLowerCase(Locale.ROOT)))
                .toList();
        // "delete" is nearer to "del" than to "groups delete", and "remove" nearer to "members remove" than to a typo.
        return commands.stream()
                .filter(lower::startsWith)
                .findFirst()
                .or(() -> names.stream()
                        .filter(name -> name.endsWith(" " + lower))
                        .findFirst())
                .or(() -> nearest(lower, commands))
                .map(name -> names.contains(name)
                        ? Arguments.usage(name)
                        : USAGES.getOrDefault(name.toUpperCase(Locale.ROOT), name));
    }

    /** Returns the subcommand that a word may be a misspelling or an abbreviation of. */
    private static Optional<String> nearest(String word, List<String> subcommands) {
        String lower = word.toLowerCase(Locale.ROOT);
        return subcommands.stream()
                .filter(subcommand -> editDistance(lower, subcommand) <= maxTypos(subcommand)
                        || (lower.length() >= MIN_PREFIX_LENGTH && subcommand.startsWith(lower)))
                .min(Comparator.comparingInt(subcommand -> editDistance(lower, subcommand)));
    }

    private static int maxTypos(String subcommand) {
        return subcommand.length() < 5 ? 1 : MAX_TYPOS;
    }

    /** Returns the number of letters to insert, delete, replace, or swap with their neighbour. */
    static int editDistance(String a, String b) {
        int[][] distances = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    distances[i][j] = i + j;
                    continue;
                }
                int replaced = distances[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                int least = Math.min(replaced, Math.min(distances[i - 1][j], distances[i][j - 1]) + 1);
                boolean isSwap =
                        i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
                distances[i][j] = isSwap ? Math.min(least, distances[i - 2][j - 2] + 1) : least;
            }
        }
        return distances[a.length()][b.length()];
    }
}
