package io.raftlite.node.cli;

import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.config.NodeConfigReader;
import io.raftlite.node.config.Setting;
import io.raftlite.node.config.Settings;
import io.raftlite.node.demo.DemoAction;
import io.raftlite.node.demo.DemoClient;
import io.raftlite.node.demo.DemoOptions;
import io.raftlite.node.demo.RunningDemo;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code raft-node demo}: runs a cluster of three nodes for trying out commands, and injects faults on request. */
final class DemoCommand {
    private static final int NODES = 3;
    private static final String DEFAULT_PORT = "5000";

    private DemoCommand() {}

    static CommandSpec spec() {
        CommandSpec spec = CommandSpecs.command(
                "demo",
                "Starts three nodes, and a page on which you can watch and break them.",
                "They take four ports in a row. The commands below break the nodes from another terminal.");
        spec.addOption(port());
        spec.addOption(
                CommandSpecs.option("--data", Path.class, "DIR", "where the nodes keep their data [./data/demo]"));
        spec.addOption(CommandSpecs.flag(
                "--groups", "host several groups in three zones, with the data in ./data/demo-groups"));
        spec.addOption(CommandSpecs.flag("--in-memory", "keep all data in memory"));
        spec.addOption(
                CommandSpecs.option("--log-level", String.class, "LEVEL", "error, warn, info, debug or trace [warn]"));
        for (DemoAction action : DemoAction.values()) {
            spec.addSubcommand(action.word(), spec(action));
        }
        return spec;
    }

    private static CommandSpec spec(DemoAction action) {
        // Picocli treats a description as a format string, so % must be escaped.
        CommandSpec spec = CommandSpecs.command(
                "demo " + action.example(), action.description().replace("%", "%%"), "The demo must be running.");
        spec.addOption(port());
        spec.addPositional(PositionalParamSpec.builder()
                .type(List.class)
                .auxiliaryTypes(String.class)
                .arity("0..3")
                .paramLabel(action.parameters())
                .hideParamSyntax(true)
                .build());
        return spec;
    }

    private static OptionSpec port() {
        return CommandSpecs.option("--port", String.class, "PORT", "the first of the ports [5000]");
    }

    static int run(CommandLine.ParseResult parsed, PrintWriter out) throws NodeException {
        int port = NodeConfigReader.port(parsed.matchedOptionValue("--port", DEFAULT_PORT), NODES);
        if (parsed.hasSubcommand()) {
            return sendAction(parsed.subcommand(), port, out);
        }
        String level = parsed.matchedOptionValue("--log-level", "warn");
        LogSetup.requireKnown(level, "text");
        ProcessShutdown.exitWithZeroOnTerm();
        boolean hasGroups = parsed.hasMatchedOption("--groups");
        DemoOptions options = new DemoOptions(
                port,
                parsed.matchedOptionValue("--data", Path.of("data", hasGroups ? "demo-groups" : "demo")),
                parsed.hasMatchedOption("--in-memory"),
                level,
                hasGroups);
        try {
            RunningDemo demo = RunningDemo.start(options);
            // The nodes log, and a proxied request that fails is no error here: nodes are killed on purpose.
            LogSetup.level(Logger.ROOT_LOGGER_NAME, "off");
            if (!demo.awaitLeaderAndPrintInstructions(out)) {
                return CommandLine.ExitCode.SOFTWARE;
            }
            demo.followMembers();
        } catch (BindException inUse) {
            throw portInUseError(options, inUse);
        } catch (IOException failure) {
            throw new NodeException("the demo cannot start: " + failure.getMessage(), failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return CommandLine.ExitCode.OK;
    }

    /** Returns the error that a node on the port would report, with the process that holds the port. */
    private static NodeException portInUseError(DemoOptions options, BindException inUse) {
        try {
            for (int port = options.port(); port < options.port() + NODES; port++) {
                Settings node = Settings.of(
                        Map.of(Setting.ID, "demo", Setting.PORT, String.valueOf(port), Setting.IN_MEMORY, "true"));
                RaftNode.check(NodeConfigReader.read(node, new ArrayList<>()));
            }
            return new NodeException("a port is in use: " + inUse.getMessage(), inUse);
        } catch (NodeException reason) {
            return reason;
        }
    }

    private static int sendAction(CommandLine.ParseResult parsed, int port, PrintWriter out) throws NodeException {
        DemoAction action = DemoAction.of(parsed.commandSpec().name()).orElseThrow();
        List<String> words = new ArrayList<>(parsed.matchedPositionalValue(0, List.of()));
        int first = NodeConfigReader.port(parsed.matchedOptionValue("--port", String.valueOf(port)), NODES);
        int value = action.hasValue() ? number(action, words) : 0;
        try {
            DemoClient.send(first, action, words, value, out);
            return CommandLine.ExitCode.OK;
        } catch (IOException failure) {
            throw new NodeException(
                    "no demo responds at port " + first + " (" + failure.getMessage()
                            + "); start one: raft-node demo --port " + first,
                    failure);
        }
    }

    /** Removes and parses the first word, a number with or without its unit. */
    private static int number(DemoAction action, List<String> words) {
        String word = words.isEmpty() ? "" : words.remove(0);
        if (!word.matches("\\d{1,6}(ms|%|x)?")) {
            throw new IllegalArgumentException(action.usage());
        }
        return Integer.parseInt(word.replaceAll("\\D", ""));
    }
}
