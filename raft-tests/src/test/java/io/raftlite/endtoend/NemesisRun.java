package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.endtoend.RecordedClient.Result;
import io.raftlite.sim.LinearizabilityChecker;
import io.raftlite.sim.Operation.Action;
import io.raftlite.sim.Operation.Outcome;
import io.raftlite.sim.Violation;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs clients on a cluster while a nemesis causes faults, and checks the results: everything must be linearizable, and
 * afterwards all nodes must respond and agree.
 *
 * <p>It runs for half a minute, or for {@code -Draft.nemesis.seconds}. {@code -Draft.nemesis.seed} repeats the faults.
 */
final class NemesisRun {
    private static final long SECONDS = Long.getLong("raft.nemesis.seconds", 30);
    private static final Set<String> KINDS = Set.of("Read", "Write", "Delete", "Cas", "Increment");

    private final long seed = Long.getLong("raft.nemesis.seed", System.nanoTime());
    private final Path directory;

    /** @param directory holds the data, and after a failure also the history, the faults and the logs */
    NemesisRun(Path directory) {
        this.directory = directory;
    }

    long seed() {
        return seed;
    }

    /** Returns the cluster to test, with no node started. */
    RealCluster cluster(String... options) {
        List<String> all = new ArrayList<>(List.of("--snapshot-bytes", "50KB"));
        all.addAll(List.of(options));
        return new RealCluster(directory, 3, all.toArray(String[]::new));
    }

    /** Starts the cluster, runs clients and nemesis, and checks the results. */
    void run(RealCluster cluster, FaultyNetwork network) throws Exception {
        System.out.println("nemesis: seed " + seed + ", " + SECONDS + " s");
        Map<String, MountedFileSystem> disks = disks(cluster);
        try {
            run(cluster, new ProcessNemesis(cluster, network, disks, directory, seed));
        } finally {
            cluster.close();
            disks.values().forEach(MountedFileSystem::close);
        }
    }

    /**
     * Returns a small disk for each node, which can be filled; none unless {@code -Draft.disks=true} allows mounting
     * them.
     */
    private Map<String, MountedFileSystem> disks(RealCluster cluster) throws IOException, InterruptedException {
        TreeMap<String, MountedFileSystem> disks = new TreeMap<>();
        if (Boolean.getBoolean("raft.disks")) {
            MountedFileSystem.assumePossible(directory);
            for (String name : cluster.names()) {
                disks.put(name, MountedFileSystem.memory(cluster.data(name), "80m"));
            }
        }
        return disks;
    }

    private void run(RealCluster cluster, ProcessNemesis nemesis) throws Exception {
        cluster.startSettled();
        try (RecordedLoad load = new RecordedLoad()) {
            try {
                startClients(cluster, load);
                nemesis.run(SECONDS);
                // On a busy machine, few operations may have succeeded so far.
                cluster.await("an operation of each kind", () -> isOfEachKind(load));
                load.end();
                requireConverged(cluster, load);
                judge(load);
            } catch (Throwable failure) {
                load.write(directory.resolve("history.jsonl"));
                nemesis.keepAll();
                throw new AssertionError(
                        "seed " + seed + "; history, faults, logs and data are kept in " + directory + "\n"
                                + failure.getMessage(),
                        failure);
            }
            System.out.println("nemesis: " + load.count(Outcome.OK) + " operations done, " + load.count(Outcome.FAILED)
                    + " not done, " + load.count(Outcome.UNKNOWN) + " unknown; tried " + nemesis.faultCounts());
        }
    }

    private void startClients(RealCluster cluster, RecordedLoad load) {
        List<String> urls = cluster.names().stream().map(cluster::url).toList();
        List<URI> advertised = cluster.names().stream()
                .map(cluster::advertised)
                .map(URI::create)
                .toList();
        for (int i = 0; i < 2; i++) {
            load.start("session" + i, new LibraryClient(advertised, true), new Random(seed + i));
            load.start("sessionless" + i, new LibraryClient(advertised, false), new Random(seed + 10 + i));
            load.start("plain" + i, plain(urls, 20 + i, false), new Random(seed + 20 + i));
            load.start("keyed" + i, plain(urls, 30 + i, true), new Random(seed + 30 + i));
        }
    }

    private PlainClient plain(List<String> urls, int number, boolean asksAgain) {
        return new PlainClient(urls, new Random(~seed + number), asksAgain);
    }

    /** Asserts that all nodes follow one leader, have applied what it has committed, and have the same values. */
    private static void requireConverged(RealCluster cluster, RecordedLoad load) throws InterruptedException {
        String leader = cluster.awaitLeader();
        cluster.await(
                "all nodes to keep up",
                () -> cluster.names().stream().allMatch(name -> applied(cluster, name) >= committed(cluster, leader)));
        for (String key : load.keys()) {
            List<Result> results = cluster.names().stream()
                    .map(name -> readAt(cluster, load, name, key))
                    .toList();
            assertThat(results).as(key).doesNotContain(Result.notDone(), Result.unknown());
            assertThat(results).as(key).containsOnly(results.get(0));
        }
    }

    private static Result readAt(RealCluster cluster, RecordedLoad load, String name, String key) {
        try (PlainClient client = new PlainClient(List.of(cluster.url(name)), new Random(0), true)) {
            return load.execute("end", client, key, new Action.Read());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    private static long applied(RealCluster cluster, String name) {
        return cluster.status(name)
                .map(status -> status.get("appliedIndex").getAsLong())
                .orElse(-1L);
    }

    private static long committed(RealCluster cluster, String name) {
        return cluster.status(name)
                .map(status -> status.get("commitIndex").getAsLong())
                .orElse(Long.MAX_VALUE);
    }

    private static boolean isOfEachKind(RecordedLoad load) {
        return load.history().operations().stream()
                .filter(operation -> operation.outcome() == Outcome.OK)
                .map(operation -> operation.action().getClass().getSimpleName())
                .collect(Collectors.toSet())
                .containsAll(KINDS);
    }

    private static void judge(RecordedLoad load) {
        assertThat(load.unexpectedErrors()).isEmpty();
        assertThat(new LinearizabilityChecker().check(load.history()).map(Violation::explanation))
                .isEmpty();
    }
}
