package io.raftlite.node.cli;

import io.raftlite.node.api.ProcessLog;
import io.raftlite.node.storage.MemoryVolume;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Runs {@code raft-node recover} on the disk of a simulated machine. */
public final class OfflineRecovery {
    private OfflineRecovery() {}

    /** Replaces {@link LogSetup#apply}, which changes the logging of the whole test. */
    public static ProcessLog apply(String level, String format) {
        return null;
    }

    /** Returns whether the command has succeeded or was refused, so that a repetition would change nothing. */
    public static boolean run(String members, Consumer<String> lines) {
        StringWriter text = new StringWriter();
        try {
            CommandLine.ParseResult parsed = new CommandLine(RecoverCommand.spec())
                    .parseArgs("--members", members, "--data", MemoryVolume.DATA.toString(), "--yes");
            return RecoverCommand.run(parsed, new PrintWriter(text)) == CommandLine.ExitCode.OK;
        } catch (IOException | IllegalArgumentException failure) {
            text.append(failure.toString());
            return failure instanceof IllegalArgumentException;
        } finally {
            text.toString().lines().forEach(lines);
        }
    }

    /** Makes the node of a real directory the only member. */
    public static void recoverAlone(String id, Path data) throws IOException {
        RecoverCommand.run(
                new CommandLine(RecoverCommand.spec()).parseArgs("--members", id, "--data", data.toString(), "--yes"),
                new PrintWriter(new StringWriter()));
    }

    /** Runs {@code raft-node reinstate} on a real directory. */
    public static void reinstate(Path data) throws IOException {
        ReinstateCommand.run(
                new CommandLine(ReinstateCommand.spec()).parseArgs("--data", data.toString()),
                new PrintWriter(new StringWriter()));
    }
}
