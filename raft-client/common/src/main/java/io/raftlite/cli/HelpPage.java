package io.raftlite.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The help of one command of {@code raft-client} or {@code raft-node}, for 80 columns: one line of usage, what the command does, examples, and
 * then its arguments, options and commands. Picocli's own layout lists every option in the usage, and breaks lines inside addresses.
 *
 * <p>A line of the command's footer that begins with the program's name is an example. Other lines end the page.
 */
public final class HelpPage {
    private static final int WIDTH = 80;
    private static final String INDENT = "  ";

    /** A longer name gets a line of its own, so that the descriptions keep their room. */
    private static final int MAX_NAME_WIDTH = 24;

    private record Row(String name, String description) {}

    private final CommandSpec command;
    private final String program;
    private final Map<String, List<Row>> sections = new LinkedHashMap<>();
    private final StringBuilder text = new StringBuilder();

    private HelpPage(CommandSpec command) {
        this.command = command;
        this.program = command.root().name();
    }

    /** Returns whether an argument may ask for help. Both programs build all of their commands only then, because that takes time. */
    public static boolean isAskedFor(String argument) {
        return argument.startsWith("--help=")
                || List.of("help", "--help", "-h", "-hV", "-Vh").contains(argument);
    }

    /**
     * Gives this layout to a program, and to the commands that it has by now.
     *
     * @param headings returns the heading for an option or a command of the program itself, by its longest name
     */
    public static void install(CommandLine program, UnaryOperator<String> headings) {
        program.setHelpSectionKeys(List.of("page"));
        program.setHelpSectionMap(Map.of("page", help -> new HelpPage(help.commandSpec()).render(headings)));
    }

    private String render(UnaryOperator<String> headings) {
        text.append("Usage: ").append(usage()).append('\n');
        paragraph(Stream.of(command.usageMessage().description()));
        List<String> footer = List.of(command.usageMessage().footer());
        examples(footer.stream().filter(this::isExample).toList());
        collectRows(command.parent() == null ? headings : name -> name.startsWith("-") ? "Options" : "Commands");
        sections.forEach(this::section);
        footer.stream().filter(line -> !isExample(line)).forEach(line -> paragraph(Stream.of(line)));
        if (!command.subcommands().isEmpty()) {
            paragraph(Stream.of("For the help of a command: " + command.qualifiedName() + " COMMAND --help"));
        }
        if (command.options().stream().anyMatch(ArgSpec::inherited)) {
            paragraph(Stream.of("For the options of all commands, such as --endpoints: " + program + " --help"));
        }
        return text.toString().replace("\n", System.lineSeparator());
    }

    private String usage() {
        String[] custom = command.usageMessage().customSynopsis();
        if (custom.length > 0) {
            return custom[0];
        }
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        command.options().stream()
                .filter(ArgSpec::required)
                .map(option -> option.longestName() + value(option))
                .forEach(words::add);
        if (command.options().stream().anyMatch(option -> isOwn(option) && !option.required())) {
            words.add("[OPTIONS]");
        }
        command.positionalParameters().stream()
                .map(HelpPage::usage)
                .filter(word -> !word.isEmpty())
                .forEach(words::add);
        if (!command.subcommands().isEmpty()) {
            words.add("[COMMAND]");
        }
        return String.join(" ", words);
    }

    private static String usage(PositionalParamSpec argument) {
        if (argument.hideParamSyntax()) {
            return argument.paramLabel();
        }
        String label = argument.paramLabel() + (argument.arity().max() > 1 ? "..." : "");
        return argument.arity().min() == 0 ? "[" + label + "]" : label;
    }

    /** The options of all commands stand once, in the help of the program. */
    private boolean isOwn(OptionSpec option) {
        boolean isGeneral = option.inherited() || option.usageHelp() || option.versionHelp();
        return !option.hidden() && (command.parent() == null || !isGeneral);
    }

    private static String value(OptionSpec option) {
        String label = option.paramLabel() + (option.splitRegex().isEmpty() ? "" : ",...");
        if (option.arity().max() == 0 || option.hideParamSyntax()) {
            return "";
        }
        return option.arity().min() == 0 ? " [" + label + "]" : " " + label;
    }

    private void collectRows(UnaryOperator<String> headings) {
        for (PositionalParamSpec argument : command.positionalParameters()) {
            if (argument.description().length > 0 && command.parent() != null) {
                add("Arguments", argument.paramLabel(), String.join(" ", argument.description()));
            }
        }
        collectCommands(headings);
        collectOptions(headings);
    }

    private void collectOptions(UnaryOperator<String> headings) {
        command.options().stream()
                .filter(this::isOwn)
                .forEach(option -> add(
                        headings.apply(option.longestName()),
                        String.join(", ", option.names()) + value(option),
                        description(option)));
    }

    private static String description(OptionSpec option) {
        if (option.usageHelp() || option.versionHelp()) {
            return option.usageHelp() ? "print this help, and exit" : "print the version, and exit";
        }
        return String.join(" ", option.description());
    }

    /** The list has the first sentence of each command. */
    private void collectCommands(UnaryOperator<String> headings) {
        command.subcommands()
                .forEach((name, line) -> add(
                        headings.apply(name),
                        name,
                        formatted(line.getCommandSpec().usageMessage().description()[0])
                                .replaceFirst("\\. .*", ".")));
    }

    private void add(String heading, String name, String description) {
        sections.computeIfAbsent(heading, first -> new ArrayList<>()).add(new Row(name, description));
    }

    private boolean isExample(String line) {
        return line.startsWith(program + " ");
    }

    private void examples(List<String> examples) {
        text.append(examples.size() == 1 ? "\nExample:\n" : "\nExamples:\n");
        for (String example : examples) {
            // An option stays with its value, and the backslash lets a shell read the lines as one.
            List<String> lines = wrap(List.of(example.split(" (?=--)", -1)), WIDTH - 2 * INDENT.length());
            text.append(INDENT)
                    .append(String.join(" \\\n" + INDENT + INDENT, lines))
                    .append('\n');
        }
    }

    private void section(String heading, List<Row> rows) {
        int width = rows.stream()
                .mapToInt(row -> row.name.length())
                .filter(length -> length <= MAX_NAME_WIDTH)
                .max()
                .orElse(0);
        String margin = " ".repeat(width + 2 * INDENT.length());
        text.append('\n').append(heading).append(":\n");
        for (Row row : rows) {
            String name = INDENT + row.name;
            text.append(name).append(row.name.length() > width ? "\n" + margin : margin.substring(name.length()));
            text.append(String.join("\n" + margin, wrap(words(row.description), WIDTH - margin.length())))
                    .append('\n');
        }
    }

    private void paragraph(Stream<String> sentences) {
        String all = sentences.map(HelpPage::formatted).collect(Collectors.joining(" "));
        text.append('\n').append(String.join("\n", wrap(words(all), WIDTH))).append('\n');
    }

    /** Picocli takes a description for a format string, in which a percent sign is doubled. */
    private static String formatted(String description) {
        return description.replace("%%", "%");
    }

    private static List<String> words(String sentences) {
        return List.of(sentences.split(" ", -1));
    }

    private static List<String> wrap(List<String> words, int width) {
        List<String> lines = new ArrayList<>();
        for (String word : words) {
            int last = lines.size() - 1;
            if (last >= 0 && lines.get(last).length() + 1 + word.length() <= width) {
                lines.set(last, lines.get(last) + " " + word);
            } else {
                lines.add(word);
            }
        }
        return lines;
    }
}
