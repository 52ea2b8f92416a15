package io.raftlite.client.cli;

import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code completion}: prints a script for the shell, which works in bash and in zsh. */
@Command(
        name = CompletionCommand.NAME,
        description = "Prints a script that completes commands and options in bash and zsh.",
        footer = {
            "raft-client completion > raft-client.bash",
            "To load it in every shell, put this into ~/.bashrc or ~/.zshrc:",
            "source <(raft-client completion)"
        })
final class CompletionCommand extends Subcommand {
    static final String NAME = "completion";

    @Override
    public Integer call() {
        self().getOut().print(AutoComplete.bash("raft-client", self().getParent()));
        return ExitCode.DONE;
    }
}
