package io.raftlite.node.cli;

import io.raftlite.node.NodeException;
import io.raftlite.node.storage.DiskBench;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** {@code raft-node bench-disk}: measures how fast a disk makes writes durable, which limits the rate of commits. */
final class BenchDiskCommand {
    private static final Duration DURATION = Duration.ofSeconds(3);
    /** With a slower fsync, an election timeout of half a second leaves a leader little margin. */
    private static final double SLOW_MILLIS = 50;

    private BenchDiskCommand() {}

    static CommandSpec spec() {
        CommandSpec spec = CommandSpecs.command(
                "bench-disk .",
                "Measures how long a disk takes to make 4 KiB durable, and which rate of commits that allows.",
                "It writes for three seconds to a file of its own in DIR, and deletes it.");
        spec.addPositional(CommandSpecs.directory("a directory on the disk, such as that of --data"));
        return spec;
    }

    static int run(CommandLine.ParseResult parsed, PrintWriter out) throws NodeException {
        Path directory = parsed.matchedPositionalValue(0, Path.of(""));
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException(
                    "there is no directory " + directory + "; create it, or name another one");
        }
        try {
            DiskBench bench = DiskBench.run(directory, DURATION);
            out.printf(
                    Locale.ROOT,
                    "p50 %.3f ms, p99 %.3f ms, max %.3f ms%n",
                    bench.millisAt(50),
                    bench.millisAt(99),
                    bench.millisAt(100));
            out.printf(
                    Locale.ROOT,
                    "%.0f writes per second, one after the other; commands that arrive together share one%n",
                    bench.perSecond());
            if (bench.millisAt(99) > SLOW_MILLIS) {
                out.println(
                        "This is slow: followers may start an election while the leader writes. Use another disk, or a"
                                + " longer --election-timeout.");
            }
            return CommandLine.ExitCode.OK;
        } catch (IOException failure) {
            throw new NodeException("cannot write in " + directory + ": " + failure.getMessage(), failure);
        }
    }
}
