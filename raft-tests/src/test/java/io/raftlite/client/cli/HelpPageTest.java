package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.cli.NodeCommandLine;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The help of every command of both programs. */
class HelpPageTest {
    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    static Stream<Named<CommandLine>> commands() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        Terminal terminal = new Terminal(
                List.of("--help"),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                nowhere,
                nowhere,
                Map.of(),
                false,
                false,
                () -> false);
        return Stream.of(
                        RaftClientCommand.commandLine(terminal, new FastPath(), client -> {})
                                .setCaseInsensitiveEnumValuesAllowed(true),
                        NodeCommandLine.withHelp())
                .flatMap(HelpPageTest::withSubcommands)
                .map(command -> Named.of(command.getCommandSpec().qualifiedName(), command));
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(HelpPageTest::withSubcommands));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void a_page_has_one_line_of_usage_and_fits_80_columns(CommandLine command) {
        List<String> lines = command.getUsageMessage().lines().toList();

        assertThat(lines.get(0)).startsWith("Usage: " + command.getCommandSpec().qualifiedName());
        assertThat(lines.get(1)).isEmpty();
        assertThat(lines.get(2)).as("what it does").matches("[A-Z].*");
        assertThat(lines)
                .allSatisfy(
                        line -> assertThat(line).hasSizeLessThanOrEqualTo(80).doesNotContain("%%", "%n", "${"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void a_page_lists_its_own_options_with_labels_and_the_general_ones_stand_once(CommandLine command) {
        String page = command.getUsageMessage();

        for (OptionSpec option : command.getCommandSpec().options()) {
            boolean isGeneral =
                    command.getParent() != null && (option.inherited() || option.usageHelp() || option.versionHelp());
            String row = "(?m)^  " + Pattern.quote(String.join(", ", option.names())) + "( |$)";
            assertThat(Pattern.compile(row).matcher(page).results())
                    .as(option.longestName())
                    .hasSize(isGeneral || option.hidden() ? 0 : 1);
        }
        // Only the value of a key is called VALUE.
        assertThat(page).doesNotContainPattern("(?m)^  (?!--until)-\\S+( -\\S+)? \\[?(VALUE|PARAM|<)");
        command.getSubcommands().keySet().forEach(name -> assertThat(page).containsPattern("(?m)^  " + name + "\\s"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void each_example_is_a_valid_call_of_its_command(CommandLine command) {
        CommandLine program = command.getCommandSpec().root().commandLine();
        String block = command.getUsageMessage().split("Examples?:\\R", -1)[1].split("\\R\\R", -1)[0];
        List<String> examples = block.replaceAll("\\\\\\R", "").lines().toList();

        assertThat(examples).isNotEmpty();
        for (String example : examples) {
            // A comment or a redirection is for the shell.
            List<String> words = WORD.matcher(example.replaceFirst(" [#<>|].*", ""))
                    .results()
                    .map(word -> word.group().replaceAll("^['\"]|['\"]$", ""))
                    .toList();

            assertThat(words.get(0)).isEqualTo(program.getCommandName());
            assertThat(program.parseArgs(words.stream().skip(1).toArray(String[]::new))
                            .asCommandLineList())
                    .as(example)
                    .contains(command);
        }
    }
}
