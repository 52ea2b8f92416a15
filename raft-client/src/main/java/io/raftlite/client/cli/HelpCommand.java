package io.raftlite.client.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code help}: prints the same as {@code --help}. */
@Command(
        name = "help",
        mixinStandardHelpOptions = true,
        description = "Shows the help of a command, such as: help members add.",
        footer = "raft-client help members add")
final class HelpCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "the command; without one, all are listed")
    private List<String> words = new ArrayList<>();

    @Override
    public Integer call() {
        CommandLine self = Objects.requireNonNull(spec).commandLine();
        CommandLine asked = self.getParent();
        for (String word : words) {
            if (asked.getSubcommands().isEmpty()) {
                break; // The rest are its arguments, as in 'help check perf'.
            }
            CommandLine subcommand = asked.getSubcommands().get(word);
            if (subcommand == null) {
                throw new UsageException(
                        "there is no command '" + String.join(" ", words) + "'", "list the commands: raft-client help");
            }
            asked = subcommand;
        }
        asked.usage(self.getOut());
        return ExitCode.DONE;
    }
}
