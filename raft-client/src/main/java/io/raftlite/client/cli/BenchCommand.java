package io.raftlite.client.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench}: measures throughput and latency of the cluster. */
@Command(
        name = "bench",
        description = "Writes and reads as fast as it can, or at a fixed rate, and reports throughput and latency.",
        footer = {
            "raft-client bench                    # 64 writers for 10 seconds",
            "raft-client bench --clients 1,16,64  # three runs, with a row for each",
            "raft-client bench --reads 50         # half of them linearizable reads",
            "raft-client bench --rate 2000        # 2,000 commands a second",
            "It writes keys that begin with bench-, and removes them at the end."
        })
final class BenchCommand extends Subcommand {
    private static final int MAX_CLIENTS = 4_096;
    private static final int MAX_VALUE_BYTES = 1 << 20;

    private static final double[] PERCENTILES = {50, 90, 99, 99.9, 100};
    private static final String HEADER =
            "clients   commands  a second   p50 ms   p90 ms   p99 ms p99.9 ms   max ms failed";

    @Option(
            names = "--clients",
            paramLabel = "N",
            split = ",",
            splitSynopsisLabel = ",",
            description = "number of concurrent commands; with several numbers, one run for each [64]")
    private List<Integer> clients = List.of(64);

    @Option(names = "--duration", paramLabel = "DURATION", description = "length of each measurement [10s]")
    private Duration duration = Duration.ofSeconds(10);

    @Option(names = "--warmup", paramLabel = "DURATION", description = "length of the warm-up before it [3s]")
    private Duration warmup = Duration.ofSeconds(3);

    @Option(names = "--size", paramLabel = "BYTES", description = "size of each value [128]")
    private int size = 128;

    @Option(names = "--keys", paramLabel = "N", description = "number of different keys [10000]")
    private int keys = 10_000;

    @Option(names = "--reads", paramLabel = "PERCENT", description = "percentage of reads [0]")
    private int reads;

    @Option(names = "--rate", paramLabel = "N", description = "commands per second [unlimited]")
    private int rate;

    @Option(names = "--csv", paramLabel = "FILE", description = "also write a line for each second to this file")
    private @Nullable Path csv;

    @Override
    public Integer call() throws InterruptedException, IOException {
        for (int number : clients) {
            require(number >= 1 && number <= MAX_CLIENTS, "--clients must be in 1.." + MAX_CLIENTS + ", not " + number);
        }
        require(size >= 1 && size <= MAX_VALUE_BYTES, "--size must be in 1.." + MAX_VALUE_BYTES);
        require(keys >= 1, "--keys must be 1 or more");
        require(reads >= 0 && reads <= 100, "--reads must be in 0..100");
        require(rate >= 0, "--rate must be 0 or more");
        return GracefulExit.interrupting(() -> benchAll(root().openWithSessions()));
    }

    private int benchAll(CommandContext context) throws InterruptedException, IOException {
        try (PrintWriter file = csv == null ? null : new PrintWriter(Files.newBufferedWriter(csv))) {
            Optional<PrintWriter> lines = Optional.ofNullable(file);
            lines.ifPresent(out -> out.println("clients,second,per_second,p50_ms,p99_ms,max_ms,failures"));
            boolean isOutputOpen = context.isJson() || context.print(HEADER);
            int exitCode = ExitCode.DONE;
            for (int i = 0; i < clients.size() && isOutputOpen; i++) {
                exitCode = Math.max(exitCode, bench(clients.get(i), context, lines));
                isOutputOpen = !context.out().checkError();
            }
            if (lines.filter(PrintWriter::checkError).isPresent()) {
                throw new IOException(csv + " is incomplete; check the free space");
            }
            return exitCode;
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new UsageException(message, "see raft-client bench --help");
        }
    }

    /** Runs the benchmark with one number of clients; returns the exit code. */
    private int bench(int number, CommandContext context, Optional<PrintWriter> lines) throws InterruptedException {
        Workload workload = new Workload(number, duration, warmup, size, keys, reads, rate);
        int[] second = new int[1];
        try (LoadGenerator generator = new LoadGenerator(context.client(), workload, context::note)) {
            LoadGenerator.Measurement all =
                    generator.run(warming -> printProgress(context, number, "warm-up", warming), measured -> {
                        second[0]++;
                        printProgress(context, number, second[0] + " s", measured);
                        lines.ifPresent(out ->
                                out.println(number + "," + second[0] + measured.format(",%.0f,%.3f,%.3f,%.3f,%d")));
                    });
            context.print(json(number, all), result(number, all));
            generator.reportFailure(all, context);
            return all.micros().getTotalCount() > 0 ? ExitCode.DONE : ExitCode.UNAVAILABLE;
        }
    }

    private static void printProgress(
            CommandContext context, int number, String second, LoadGenerator.Measurement measured) {
        String figures = measured.format("%,9.0f/s p50 %7.2f p99 %7.2f max %7.2f ms, %d failed");
        context.err()
                .printf(Locale.ROOT, "%4d clients %7s %s%n", number, second, figures)
                .flush();
    }

    private static Object json(int number, LoadGenerator.Measurement all) {
        record Run(int clients, long commands, long perSecond, Map<String, Double> millis, long failures) {}
        Map<String, Double> millis = new LinkedHashMap<>();
        for (double percentile : PERCENTILES) {
            millis.put(name(percentile), all.millisAt(percentile));
        }
        return new Run(number, all.micros().getTotalCount(), Math.round(all.perSecond()), millis, all.failures());
    }

    private static String result(int number, LoadGenerator.Measurement all) {
        StringBuilder row = new StringBuilder();
        row.append(String.format(
                Locale.ROOT, "%7d %,10d %,9.0f", number, all.micros().getTotalCount(), all.perSecond()));
        for (double percentile : PERCENTILES) {
            row.append(String.format(Locale.ROOT, " %8.2f", all.millisAt(percentile)));
        }
        return row.append(String.format(Locale.ROOT, " %6d", all.failures())).toString();
    }

    private static String name(double percentile) {
        if (percentile >= 100) {
            return "max";
        }
        return "p" + (percentile % 1 == 0 ? String.valueOf((int) percentile) : String.valueOf(percentile));
    }
}
