package io.raftlite.node.cli;

import io.raftlite.node.api.ProcessLog;
import io.raftlite.node.storage.MemoryVolume;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs {@code raft-node recover} and {@code reinstate} on the disk of a simulated machine. */
public final class OfflineRecovery {
    private interface Command {
        int run(PrintWriter out) throws IOException;
    }

    private OfflineRecovery() {}

    /** Replaces {@link LogSetup#apply}, which changes the logging of the whole test. */
    public static ProcessLog apply(String level, String format) {
        return null;
    }

    /** Returns whether the command has succeeded or was refused, so that a repetition would change nothing. */
    public static boolean run(String members, Consumer<String> lines) {
        return run(lines, out -> RecoverCommand.run(parse(RecoverCommand.spec(), "--members", members, "--yes"), out));
    }

    private static boolean run(Consumer<String> lines, Command command) {
        StringWriter text = new StringWriter();
        try {
            return command.run(new PrintWriter(text)) == CommandLine.ExitCode.OK;
        } catch (IOException | IllegalArgumentException failure) {
            text.append(failure.toString());
            return failure instanceof IllegalArgumentException;
        } finally {
            text.toString().lines().forEach(lines);
        }
    }

    private static CommandLine.ParseResult parse(CommandLine.Model.CommandSpec spec, String... flags) {
        return new CommandLine(spec)
                .parseArgs(Stream.concat(Stream.of(flags), Stream.of("--data", MemoryVolume.DATA.toString()))
                        .toArray(String[]::new));
    }

    /** Like {@link #run(String, Consumer)}, with {@code --drill}. */
    public static boolean drill(String member, Consumer<String> lines) {
        return run(
                lines,
                out -> RecoverCommand.run(parse(RecoverCommand.spec(), "--members", member, "--drill", "--yes"), out));
    }

    /** Makes the node of a real directory the only member. */
    public static void recoverAlone(String id, Path data) throws IOException {
        RecoverCommand.run(
                new CommandLine(RecoverCommand.spec()).parseArgs("--members", id, "--data", data.toString(), "--yes"),
                new PrintWriter(new StringWriter()));
    }

    /** Like {@link #run(String, Consumer)}, for {@code raft-node reinstate}. */
    public static boolean reinstate(Consumer<String> lines) {
        return run(lines, out -> ReinstateCommand.run(parse(ReinstateCommand.spec()), out));
    }

    /** Runs {@code raft-node reinstate} on a real directory. */
    public static void reinstate(Path data) throws IOException {
        ReinstateCommand.run(
                new CommandLine(ReinstateCommand.spec()).parseArgs("--data", data.toString()),
                new PrintWriter(new StringWriter()));
    }
}
