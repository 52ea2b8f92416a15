package io.raftlite.node.cli;

import io.raftlite.common.Durations;
import io.raftlite.node.kv.Command;
import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.kv.Load;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import okio.ByteString;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The options of {@code raft-node data dump} that select entries. An entry must meet all that are given.
 *
 * @param since the greatest age of an entry, which counts back from the last one of the log
 * @param until its least age
 */
record LogSearch(
        Optional<String> key,
        Optional<String> prefix,
        Optional<String> text,
        Optional<Duration> since,
        Optional<Duration> until) {
    private static final List<String> OPTIONS = List.of("--key", "--prefix", "--text", "--since", "--until");

    /** What a command of the store may change: one key, or all that begin with it. */
    private record Target(String name, boolean isPrefix) {
        boolean has(String key) {
            return isPrefix ? key.startsWith(name) : key.equals(name);
        }

        boolean overlaps(String prefix) {
            return name.startsWith(prefix) || has(prefix);
        }
    }

    static void addOptions(CommandSpec spec) {
        spec.addOption(CommandSpecs.option(
                "--key", String.class, "KEY", "only commands of the store that set or delete this key"));
        spec.addOption(CommandSpecs.option(
                "--prefix", String.class, "PREFIX", "only those that change a key with this prefix"));
        spec.addOption(CommandSpecs.option(
                "--text", String.class, "TEXT", "only commands whose bytes or description have this text"));
        spec.addOption(CommandSpecs.option(
                "--since",
                String.class,
                "DURATION",
                "only entries at most this long before the last one, such as 30m"));
        spec.addOption(CommandSpecs.option(
                "--until", String.class, "DURATION", "only entries at least this long before the last one"));
    }

    /** Returns the search; empty without any of its options. */
    static Optional<LogSearch> of(CommandLine.ParseResult command) {
        if (OPTIONS.stream().noneMatch(command::hasMatchedOption)) {
            return Optional.empty();
        }
        return Optional.of(new LogSearch(
                value(command, "--key"),
                value(command, "--prefix"),
                value(command, "--text"),
                value(command, "--since").map(text -> Durations.parse("--since", text)),
                value(command, "--until").map(text -> Durations.parse("--until", text))));
    }

    private static Optional<String> value(CommandLine.ParseResult command, String option) {
        return command.hasMatchedOption(option)
                ? Optional.of(command.matchedOptionValue(option, ""))
                : Optional.empty();
    }

    boolean matchesAge(Duration age) {
        return since.filter(most -> age.compareTo(most) > 0).isEmpty()
                && until.filter(least -> age.compareTo(least) < 0).isEmpty();
    }

    /** Returns whether the search asks for the content of a command. */
    boolean needsCommand() {
        return key.isPresent() || prefix.isPresent() || text.isPresent();
    }

    /** @param description is asked only if the bytes do not decide, because it takes long */
    boolean matches(ByteBuffer command, Supplier<String> description) {
        if ((key.isPresent() || prefix.isPresent()) && targets(command.slice()).noneMatch(this::matches)) {
            return false;
        }
        return text.isEmpty()
                || ByteString.of(command.slice()).indexOf(ByteString.encodeUtf8(text.get())) >= 0
                || description.get().contains(text.get());
    }

    private boolean matches(Target target) {
        return key.map(target::has).orElse(true) && prefix.map(target::overlaps).orElse(true);
    }

    private static Stream<Target> targets(ByteBuffer command) {
        try {
            if (!Load.isReserved(command)) {
                return Command.decode(command).changed().stream().map(changed -> new Target(changed, false));
            }
            if (CommandKind.isTransaction(command)) {
                return StoreTransaction.decode(command).steps().stream()
                        .filter(step -> !step.action().isRead())
                        .map(step -> new Target(
                                step.key(), step.action() == Action.DELETE_PREFIX || step.action() == Action.APPEND));
            }
            boolean isRestore = CommandKind.hasKind(command) && CommandKind.of(command) == CommandKind.REPLACEMENT;
            return isRestore ? Stream.of(new Target("", true)) : Stream.empty();
        } catch (IllegalArgumentException | BufferUnderflowException ofAnotherMachine) {
            return Stream.empty();
        }
    }
}
