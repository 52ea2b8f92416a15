package io.raftlite.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftlite.bench.ClientCalls.Call;
import io.raftlite.bench.ClientCalls.Row;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Measures each call of the client with 256 in flight, as a ratio to {@code set} or {@code get}.
 *
 * <p>Arguments: a regular expression that selects rows (all), rounds (3), and the seconds of one measurement (0.25). Each measurement
 * of a row lies between two of its baseline, so a drift of the machine cancels out. An extra round warms up.
 *
 * <p>Three nodes run in this JVM, with their data in {@code java.io.tmpdir}. The benchmark uses only the public API, so it runs with
 * the {@code raft-node.jar} of any release from 1.6 on.
 */
public final class ClientCallsBenchmark {
    static final int IN_FLIGHT = 256;

    private static final Duration WAIT = Duration.ofMinutes(1);

    private final long nanos;
    private final Map<String, List<Double>> rates = new HashMap<>();
    private final Map<String, List<Double>> ratios = new HashMap<>();
    private final Map<String, Throwable> failures = new ConcurrentHashMap<>();

    /** Responds with the command or the query, and has no state. */
    private static final class Echo implements StateMachine {
        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            return query(command);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return ByteBuffer.allocate(query.remaining()).put(query.duplicate()).flip();
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.of(new byte[] {0});
        }

        @Override
        public void restore(InputStream input) throws IOException {
            input.skipNBytes(1);
        }
    }

    private ClientCallsBenchmark(double seconds) {
        nanos = (long) (seconds * 1e9);
    }

    public static void main(String[] args) throws Exception {
        Pattern wanted = Pattern.compile(args.length > 0 ? args[0] : "");
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 3;
        var benchmark = new ClientCallsBenchmark(args.length > 2 ? Double.parseDouble(args[2]) : 0.25);
        if (LoggerFactory.getLogger("ROOT") instanceof Logger root) {
            root.setLevel(Level.ERROR);
        }
        Path directory = Files.createTempDirectory("raft-bench-");
        Map<String, URI> urls = new TreeMap<>();
        Stream.of("A", "B", "C").forEach(id -> urls.put(id, URI.create("http://127.0.0.1:" + FreePorts.next())));
        List<RaftGroups> nodes = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(IN_FLIGHT);
        try (RaftClient client = RaftClient.builder()
                .endpoints(List.copyOf(urls.values()))
                .timeout(WAIT)
                .build()) {
            for (String id : urls.keySet()) {
                NodeConfig config = NodeConfig.builder("bench", id, urls)
                        .data(directory.resolve(id))
                        .electionTimeout(Duration.ofSeconds(2))
                        .leaseReads()
                        .build();
                nodes.add(RaftGroups.builder(config)
                        .stores()
                        .kind("echo", name -> new Echo())
                        .start());
            }
            Stream.of("store", "echo")
                    .forEach(kind -> nodes.get(0).create(kind, kind, 3, WAIT).join());
            client.group("echo").admin().transfer("A");
            benchmark.run(new ClientCalls(client, nodes.get(0).find("echo").orElseThrow(), threads), wanted, rounds);
        } finally {
            threads.shutdownNow();
            nodes.parallelStream().forEach(RaftGroups::close);
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        System.exit(benchmark.failures.isEmpty() ? 0 : 1);
    }

    private void run(ClientCalls calls, Pattern wanted, int rounds) throws InterruptedException {
        List<List<Row>> tables = Stream.of(calls.writes(), calls.reads())
                .map(table -> table.stream()
                        .filter(row -> row.equals(table.get(0))
                                || wanted.matcher(row.name()).find())
                        .toList())
                .toList();
        for (int i = 0; i < 10; i++) {
            for (List<Row> table : tables) {
                measure(table.get(0));
            }
        }
        for (int round = 0; round <= rounds; round++) {
            for (List<Row> table : tables) {
                compare(table);
            }
            if (round == 0) {
                rates.clear();
                ratios.clear();
            }
        }
        System.out.println("| call | a second | ratio | to | range of the rounds |\n|---|--:|--:|---|---|");
        tables.forEach(
                table -> table.forEach(row -> print(row.name(), table.get(0).name())));
    }

    /** The first row is the baseline. Its ratio to itself shows the noise. */
    private void compare(List<Row> table) throws InterruptedException {
        double before = measure(table.get(0));
        for (Row row : table) {
            double rate = measure(row);
            double after = measure(table.get(0));
            rates.computeIfAbsent(row.name(), name -> new ArrayList<>()).add(rate);
            ratios.computeIfAbsent(row.name(), name -> new ArrayList<>()).add(2 * rate / (before + after));
            before = after;
        }
    }

    /** Returns the successful calls a second, from the first call to the last result. */
    private double measure(Row row) throws InterruptedException {
        BlockingQueue<Integer> free =
                new LinkedBlockingQueue<>(IntStream.range(0, IN_FLIGHT).boxed().toList());
        LongAdder done = new LongAdder();
        try (Call call = row.open().get()) {
            long begunNanos = System.nanoTime();
            while (System.nanoTime() - begunNanos < nanos) {
                int slot = take(free, row);
                var _ = call.begin(slot).whenComplete((result, failure) -> {
                    if (failure == null) {
                        done.increment();
                    } else {
                        failures.putIfAbsent(row.name(), failure);
                    }
                    free.add(slot);
                });
            }
            for (int i = 0; i < IN_FLIGHT; i++) {
                take(free, row);
            }
            return done.sum() * 1e9 / (System.nanoTime() - begunNanos);
        }
    }

    private static int take(BlockingQueue<Integer> free, Row row) throws InterruptedException {
        Integer slot = free.poll(2 * WAIT.toSeconds(), TimeUnit.SECONDS);
        if (slot == null) {
            throw new IllegalStateException("a call does not end: " + row.name());
        }
        return slot;
    }

    private void print(String name, String baseline) {
        List<Double> rate =
                rates.getOrDefault(name, List.of()).stream().sorted().toList();
        List<Double> ratio =
                ratios.getOrDefault(name, List.of()).stream().sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "| %s | %,.0f | %.3f | %s | %.3f to %.3f%s |%n",
                name,
                median(rate),
                median(ratio),
                baseline,
                ratio.get(0),
                ratio.get(ratio.size() - 1),
                failures.containsKey(name) ? "; FAILED: " + failures.get(name) : "");
    }

    private static double median(List<Double> sorted) {
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
