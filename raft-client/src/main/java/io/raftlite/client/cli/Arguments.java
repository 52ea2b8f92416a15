package io.raftlite.client.cli;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Sorts the arguments into subcommands, options and words, so that picocli cannot confuse them.
 *
 * <p>Only the first word can be a subcommand. A word that begins with a dash is an option of that subcommand, a
 * negative number, or an error. All other words are put after {@code --}, where picocli does not interpret them.
 */
final class Arguments {
    private static final Pattern NEGATIVE_NUMBER = Pattern.compile("-\\.?\\d.*", Pattern.DOTALL);
    private static final Pattern OPTION = Pattern.compile("-[^\\s=]+(=.*)?", Pattern.DOTALL);

    private final List<String> typed;
    private final List<String> sorted = new ArrayList<>();
    private final List<String> words = new ArrayList<>();
    private final Set<String> given = new HashSet<>();
    private CommandLine command;
    private boolean hasUnknownOption;
    private int namesBeforeDashes;
    private int next;

    private Arguments(CommandLine root, List<String> typed) {
        this.command = root;
        this.typed = typed;
    }

    /**
     * Returns the subcommands and options, with {@code =} between an option and its value, then {@code --} and the
     * words.
     *
     * @throws UsageException if an option has two values
     */
    static String[] sort(CommandLine root, List<String> typed) {
        return new Arguments(root, typed).sort();
    }

    private String[] sort() {
        while (next < typed.size()) {
            String word = typed.get(next++);
            if (word.equals("--")) {
                namesBeforeDashes = words.size();
                words.addAll(typed.subList(next, typed.size()));
                break;
            }
            if (isOption(word)) {
                option(word);
            } else if (words.isEmpty() && command.getSubcommands().containsKey(word)) {
                command = Objects.requireNonNull(command.getSubcommands().get(word));
                sorted.add(word);
            } else {
                words.add(word);
            }
        }
        requireForm();
        if (!words.isEmpty()) {
            sorted.add("--");
            sorted.addAll(words);
        }
        return sorted.toArray(String[]::new);
    }

    /** Returns how a subcommand is typed, with the dashes or the option that it needs. */
    static String usage(String subcommand) {
        return "raft-client " + subcommand
                + switch (subcommand) {
                    case "import" -> " --file FILE";
                    case "export" -> " --prefix PREFIX";
                    case "lock", "elect" -> " NAME -- COMMAND";
                    default -> "";
                };
    }

    private static boolean isOption(String word) {
        return OPTION.matcher(word).matches() && !NEGATIVE_NUMBER.matcher(word).matches();
    }

    /** Refuses words with the right form of their command. An unknown option's value also counts as a word, so picocli reports that first. */
    private void requireForm() {
        String name = command.getCommandName();
        if (hasUnknownOption || given.contains("--help")) {
            return;
        }
        if ((name.equals("lock") || name.equals("elect")) && namesBeforeDashes != 1) {
            throw new UsageException(
                    "one name comes before --, and the command after it",
                    "for example: raft-client " + name + " jobs/nightly -- ./backup.sh --all");
        }
        if ((name.equals("import") || name.equals("export")) && !words.isEmpty()) {
            throw new UsageException(
                    name + " takes only options; nothing was done", "did you mean '" + usage(name) + "'?");
        }
    }

    private void option(String word) {
        int equals = word.indexOf('=');
        Optional<OptionSpec> option = find(equals < 0 ? word : word.substring(0, equals));
        String letter = word.substring(0, 2);
        if (option.isPresent()) {
            requireOnce(option.get());
            boolean isFollowed = equals < 0 && takesValue(option.get()) && hasValue();
            if (equals < 0 && !isFollowed && option.get().arity().min() > 0) {
                throw new UsageException(
                        word + " needs a value: " + option.get().paramLabel(),
                        "see " + command.getCommandSpec().qualifiedName() + " --help");
            }
            sorted.add(isFollowed ? word + "=" + typed.get(next++) : word);
        } else if (words.isEmpty() && find(letter).filter(Arguments::takesValue).isPresent()) {
            // A short option with its value, as in -eURL. After a word, it may be a value that begins with a dash, and
            // is refused.
            requireOnce(find(letter).get());
            sorted.add(letter + "=" + word.substring(2));
        } else {
            // Picocli refuses the unknown option, and suggests similar options.
            hasUnknownOption = true;
            sorted.add(word);
        }
    }

    private Optional<OptionSpec> find(String name) {
        return Optional.ofNullable(command.getCommandSpec().optionsMap().get(name));
    }

    private static boolean takesValue(OptionSpec option) {
        return option.arity().max() > 0;
    }

    private void requireOnce(OptionSpec option) {
        if (!given.add(option.longestName()) && takesValue(option) && !option.isMultiValue()) {
            throw new UsageException(
                    option.longestName() + " is given twice",
                    option.longestName().equals("--endpoints")
                            ? "give all addresses at once: -e http://host1:5000,http://host2:5000"
                            : "give it once");
        }
    }

    /** Returns whether the next word can be the value of an option: it is neither an option nor {@code --}. */
    private boolean hasValue() {
        return next < typed.size()
                && !typed.get(next).equals("--")
                && find(typed.get(next)).isEmpty();
    }
}
