package io.raftlite.node.cli;

import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Describes commands and their options for picocli. Annotations would take a tenth of a node's startup time. */
final class CommandSpecs {
    private CommandSpecs() {}

    /** @param example the arguments of a call that the help shows */
    static CommandSpec command(String example, String... description) {
        CommandSpec spec = CommandSpec.create().mixinStandardHelpOptions(true);
        spec.usageMessage().description(description).footer("raft-node " + example);
        return spec;
    }

    /** Returns an option without a value. */
    static OptionSpec flag(String name, String description) {
        return OptionSpec.builder(name)
                .type(boolean.class)
                .description(description)
                .build();
    }

    static OptionSpec option(String name, Class<?> type, String label, String description) {
        return OptionSpec.builder(name)
                .type(type)
                .paramLabel(label)
                .description(description)
                .build();
    }

    static OptionSpec required(String name, Class<?> type, String label, String description) {
        return option(name, type, label, description).toBuilder().required(true).build();
    }

    /** Returns the one word after a command, which names a directory. */
    static PositionalParamSpec directory(String description) {
        return PositionalParamSpec.builder()
                .type(Path.class)
                .arity("1")
                .paramLabel("DIR")
                .description(description)
                .build();
    }
}
