package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Examination;
import io.raftlite.client.RaftClient;
import io.raftlite.client.TypedClient;
import io.raftlite.endtoend.FaultyNode.Fault;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One node of three runs, but cannot work. The others take writes, the node is not ready if it cannot serve, and {@code doctor} names
 * it and the cause. The time until the next write is printed; {@code StallPhase} checks its limit on simulated time.
 */
@Tag("faults")
class HalfFailuresTest {

    private interface Step {
        void on(Trial trial) throws Exception;
    }

    /**
     * @param finding what {@code doctor} says beside the name of the node; empty if nothing stays wrong
     * @param isUnready whether the node cannot serve reads
     * @param heal makes the node work again
     */
    private record Row(String name, Step inject, String finding, boolean isUnready, Step heal) {

        static Row of(Fault fault, String finding, boolean isUnready) {
            return new Row(fault.name(), trial -> trial.begin(fault), finding, isUnready, trial -> trial.end(fault));
        }

        Row then(Step more) {
            Step both = trial -> {
                inject.on(trial);
                more.on(trial);
            };
            return new Row(name, both, finding, isUnready, heal);
        }

        Row healedBy(Step other) {
            return new Row(name, inject, finding, isUnready, other);
        }
    }

    private static final Step NOTHING = trial -> {};

    private static final List<Row> ROWS = List.of(
            Row.of(Fault.HUNG_APPLY, "its state machine hangs", true).then(Trial::requireTypedCalls),
            Row.of(Fault.FROZEN_DISK, "a write to its disk does not finish", true),
            Row.of(Fault.FULL_DISK, "is full", true).then(Trial::requireTypedCalls),
            // Once the threads of its web server are blocked too, the node does not respond at all.
            Row.of(Fault.BLOCKED_OUTPUT, "its protocol is blocked|does not respond", true),
            Row.of(Fault.NO_THREADS, "can start no more threads|does not respond", true)
                    .then(Trial::awaitEndOfIdleThreads),
            new Row(
                    "large packets are dropped",
                    trial -> trial.cluster.network().dropLargePackets(trial.victim),
                    "its entries do not arrive",
                    true,
                    trial -> trial.cluster.network().heal()),
            new Row(
                    "paused",
                    trial -> trial.cluster.pause(trial.victim),
                    "does not respond",
                    true,
                    trial -> trial.cluster.resume(trial.victim)),
            Row.of(Fault.FAILING_SNAPSHOTS, "fail, so its log keeps growing", false)
                    .then(trial -> trial.cluster.post(trial.victim, trial.path + "/api/v1/snapshot", "")),
            Row.of(Fault.UNREADABLE_STATE, "cannot read its own state", false)
                    .then(trial -> assertThat(trial.checkData()).isEqualTo(3))
                    .healedBy(trial -> {
                        trial.end(Fault.UNREADABLE_STATE);
                        trial.cluster.await(
                                "a complete check",
                                () -> trial.client.admin().checkData().isComplete());
                    }),
            new Row("a damaged snapshot", Trial::damageSnapshot, "", false, NOTHING),
            new Row("temporary files are deleted", Trial::deleteTemporaryFiles, "", false, NOTHING),
            new Row("an interrupted close", Trial::interruptClose, "", false, NOTHING),
            new Row("DNS fails", Trial::killWithoutDns, "does not respond", true, Trial::restartWithDns),
            new Row(
                    "the data is deleted",
                    trial -> trial.cluster.wipe(trial.victim),
                    "was deleted|is gone",
                    true,
                    Trial::removeWiped));

    @TempDir
    Path directory;

    /** The four clusters run side by side, because they mostly wait for timeouts. */
    @Test
    void the_cluster_works_around_each_fault_of_a_leader_or_a_follower_with_and_without_groups() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> runs = new ArrayList<>();
        for (boolean hasGroups : List.of(false, true)) {
            for (boolean isLeader : List.of(false, true)) {
                runs.add(threads.submit(() -> {
                    try (Trial trial = new Trial(Files.createTempDirectory(directory, "run"), hasGroups, isLeader)) {
                        trial.run();
                    }
                    return null;
                }));
            }
        }
        threads.shutdown();
        // Each run ends its processes, also after another one has failed.
        assertThat(threads.awaitTermination(20, TimeUnit.MINUTES)).isTrue();

        assertThat(runs).allSatisfy(Future::get);
    }

    /** One cluster, which gets one fault after the other. */
    private static final class Trial implements AutoCloseable {

        private static final String HOSTS = "127.0.0.1 localhost\n";

        /** Larger than a packet. */
        private static final String COMMAND = "x".repeat(4_000);

        private final RealCluster cluster;
        private final boolean hasGroups;
        private final boolean isLeader;
        private final String path;
        private final Path hosts;
        private final RaftClient nodes;
        private final RaftClient client;
        private final TypedClient<String, Long> counts;
        private String victim = "A";

        Trial(Path directory, boolean hasGroups, boolean isLeader) throws IOException {
            this.hasGroups = hasGroups;
            this.isLeader = isLeader;
            this.path = hasGroups ? "/groups/" + FaultyNode.GROUP : "";
            this.hosts = Files.writeString(directory.resolve("hosts"), HOSTS);
            this.cluster = new RealCluster(directory, 3).running(this::start);
            cluster.network();
            this.nodes = cluster.javaClient();
            this.client = hasGroups ? nodes.group(FaultyNode.GROUP) : nodes;
            this.counts = client.typed(FaultyNode.COMMANDS::encode, FaultyNode.RESULTS::decode);
        }

        private RunningProcess start(RealCluster own, String name) {
            List<String> command = Jars.quickJava(
                    Jars.HEAP,
                    "-Djdk.net.hosts.file=" + hosts,
                    "-Dsun.net.inetaddr.ttl=0",
                    "-Dsun.net.inetaddr.negative.ttl=0",
                    "-Dlogback.configurationFile=none",
                    "-cp",
                    Jars.nodeJar() + File.pathSeparator + JavaPrograms.classPath(),
                    FaultyNode.class.getName(),
                    String.valueOf(hasGroups));
            command.addAll(1, ClassDataArchive.options(Jars.nodeJar()));
            command.addAll(own.arguments(name));
            return RunningProcess.start(own.directory(), command);
        }

        void run() throws Exception {
            cluster.startSettled();
            for (Row row : ROWS) {
                String title =
                        row.name + " at the " + (isLeader ? "leader" : "follower") + (hasGroups ? " of a group" : "");
                try {
                    run(row, title);
                } catch (Exception | AssertionError failure) {
                    throw new AssertionError(
                            title + " (" + victim + "): "
                                    + nodes.admin().examine().findings(),
                            failure);
                }
            }
        }

        private void run(Row row, String title) throws Exception {
            cluster.await("a healthy cluster", () -> nodes.admin().examine().isHealthy());
            write();
            String leader = client.admin().status().leader().orElseThrow().id();
            victim = isLeader ? leader : cluster.otherThan(leader);

            row.inject.on(this);
            long sinceNanos = System.nanoTime();
            // Some faults begin only with the work for the first write, so it matters where that enters.
            if (hasGroups) {
                write();
            }
            writeThrough(cluster.otherThan(victim));
            write();
            System.out.println(title + ": the writes took " + (System.nanoTime() - sinceNanos) / 1_000_000 + " ms");

            if (row.isUnready) {
                cluster.await("it to be unready", () -> writes() && !cluster.isReady(victim));
            }
            if (!row.finding.isEmpty()) {
                cluster.await(
                        "the finding", () -> writes() && names(nodes.admin().examine(), row.finding));
            }
            row.heal.on(this);
        }

        private boolean names(Examination examination, String cause) {
            return examination.findings().stream()
                    .anyMatch(finding -> finding.isProblem()
                            && finding.what().matches(".*\\b" + victim + "\\b.*")
                            && finding.what().matches(".*(" + cause + ").*"));
        }

        private long write() {
            return counts.submit(COMMAND).join();
        }

        /** Retries at one node, as a plain HTTP client behind a load balancer does. */
        private void writeThrough(String name) {
            String key = UUID.randomUUID().toString();
            await("a write through " + name)
                    .atMost(RunningProcess.LIMIT)
                    .pollDelay(Duration.ZERO)
                    .ignoreException(HttpTimeoutException.class)
                    .until(() -> cluster.post(
                                            name,
                                            path + "/api/v1/machine/submit",
                                            HttpRequest.BodyPublishers.ofString(COMMAND),
                                            key)
                                    .statusCode()
                            == 200);
        }

        private boolean writes() {
            return write() > 0;
        }

        void begin(Fault fault) throws IOException {
            Files.createFile(fault.file(cluster.directory(), victim));
        }

        void end(Fault fault) throws IOException {
            Files.delete(fault.file(cluster.directory(), victim));
        }

        /** The program at the faulty node gets the results of the other members. */
        void requireTypedCalls() {
            if (!hasGroups) {
                return;
            }
            long next = write() + 1;
            CompletableFuture<String> awaited =
                    CompletableFuture.supplyAsync(() -> body("/await?" + next), task -> new Thread(task).start());
            write();

            assertThat(awaited.join()).isEqualTo(String.valueOf(next));
            assertThat(body("/read")).isEqualTo(String.valueOf(next));
        }

        private String body(String route) {
            return cluster.get(victim, route, RunningProcess.LIMIT)
                    .map(HttpResponse::body)
                    .orElse("no response");
        }

        /** A node that is used all the time keeps the threads that it has. */
        void awaitEndOfIdleThreads() {
            Path tasks = Path.of("/proc", String.valueOf(cluster.process(victim).pid()), "task");
            cluster.await("the end of its workers", () -> {
                try (Stream<Path> threads = Files.list(tasks)) {
                    return threads.noneMatch(Trial::isWorker);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
        }

        private static boolean isWorker(Path thread) {
            try {
                return Files.readString(thread.resolve("comm")).startsWith("raft-work");
            } catch (IOException ended) {
                return false;
            }
        }

        int checkData() throws InterruptedException {
            return cluster.client("check", "data").exitCode();
        }

        /** Another node returns, and needs a snapshot. Whoever leads then, the damaged one is written anew. */
        void damageSnapshot() throws Exception {
            String leader = client.admin().status().leader().orElseThrow().id();
            String absent = cluster.names().stream()
                    .filter(name -> !name.equals(victim) && !name.equals(leader))
                    .findFirst()
                    .orElseThrow();
            cluster.process(absent).kill();
            writeMegabytes(4);
            cluster.post(victim, path + "/api/v1/snapshot", "");
            List<Path> snapshots = cluster.files(victim, ".snap").stream()
                    .filter(file -> !file.getParent().endsWith("shared-log"))
                    .toList();
            Path damaged = snapshots.get(snapshots.size() - 1);
            RealCluster.damage(damaged);

            cluster.start(absent);
            cluster.awaitReady(absent);
            cluster.process(victim)
                    .awaitLine("the damage", line -> line.contains(damaged.getFileName() + " is damaged"));
        }

        private void writeMegabytes(int count) {
            for (int i = 0; i < 2 * count; i++) {
                counts.submit("x".repeat(1 << 19)).join();
            }
        }

        /** Writes until the log needs another segment, and deletes each spare file as soon as it is there. */
        void deleteTemporaryFiles() throws IOException {
            for (int i = 0; i < 18; i++) {
                writeMegabytes(1);
                // A node halts if several files in a row vanish while it begins one segment. A lagging one could meet
                // that.
                cluster.awaitSettled();
                for (Path file : cluster.files(victim, ".tmp")) {
                    Files.deleteIfExists(file);
                }
            }
        }

        void interruptClose() throws IOException {
            begin(Fault.INTERRUPTED_CLOSE);
            cluster.await(
                    "a new start",
                    () -> cluster.get(victim, "/busy", Duration.ofMillis(200)).isEmpty()
                            && Files.notExists(Fault.INTERRUPTED_CLOSE.file(cluster.directory(), victim)));
            cluster.awaitReady(victim);
        }

        void killWithoutDns() throws Exception {
            Files.writeString(hosts, "");
            cluster.process(victim).kill();
        }

        void restartWithDns() throws IOException {
            Files.writeString(hosts, HOSTS);
            cluster.start(victim);
        }

        /** The client's first endpoint is the node with the empty disk, which waits for a leader in vain. */
        void removeWiped() throws Exception {
            cluster.process(victim).kill();
            cluster.start(victim).awaitLine("the warning", line -> line.contains("bootstraps no cluster"));
            List<URI> endpoints =
                    List.of(URI.create(cluster.url(victim)), URI.create(cluster.url(cluster.otherThan(victim))));
            try (RaftClient other = RaftClient.connect(endpoints)) {
                RaftClient group = hasGroups ? other.group(FaultyNode.GROUP) : other;
                assertThat(group.admin().remove(victim).all()).hasSize(2);
            }
        }

        @Override
        public void close() {
            cluster.close();
        }
    }
}
