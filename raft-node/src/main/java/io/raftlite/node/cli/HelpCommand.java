package io.raftlite.node.cli;

import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code raft-node help}: prints the same as {@code --help}. Picocli's own command knows no nested ones, such as {@code data dump}. */
final class HelpCommand {
    private HelpCommand() {}

    static CommandSpec spec() {
        return CommandSpecs.command("help data dump", "Shows the help of a command.")
                .addPositional(PositionalParamSpec.builder()
                        .type(List.class)
                        .auxiliaryTypes(String.class)
                        .arity("0..*")
                        .paramLabel("COMMAND")
                        .description("the command; without one, all are listed")
                        .build());
    }

    static int run(CommandLine.ParseResult parsed, PrintWriter out) {
        CommandLine program = parsed.commandSpec().root().commandLine();
        List<String> words = parsed.matchedPositionalValue(0, List.of());
        if (!words.isEmpty() && !program.getSubcommands().containsKey(words.get(0))) {
            throw new IllegalArgumentException("there is no command " + words.get(0));
        }
        CommandLine asked = program;
        for (String word : words) {
            // Any other word is an argument, as in: help bench-disk /data.
            asked = asked.getSubcommands().getOrDefault(word, asked);
        }
        asked.usage(out);
        return CommandLine.ExitCode.OK;
    }
}
