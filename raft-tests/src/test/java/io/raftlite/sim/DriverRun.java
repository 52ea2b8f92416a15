package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Bootstrap;
import io.raftlite.driver.ReplicaDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One random run of {@link DriverFaultsTest}: commands and reads under faults, while members join and are replaced. */
final class DriverRun {

    private static final List<String> IDS = List.of("A", "B", "C", "D");
    private static final String LAST_FOUNDER = "C";

    private final Lots random;
    private final boolean isInMemory;
    private final Bootstrap bootstrap;
    private final DriverCluster<Journal, ReplicaDriver> cluster;
    private final DriverOperator operator;
    private final DriverRollout rollout;
    private final Set<String> isolated = new TreeSet<>();
    private final Set<String> crashed = new TreeSet<>();
    private final Map<Integer, Long> acknowledged = new HashMap<>();
    private final List<CompletableFuture<Boolean>> areReadsCurrent = new ArrayList<>();

    /** Whether the last founder has not started yet. */
    private boolean isFounderLate;

    private boolean hasStartedMissingFounder;
    private boolean hasLateFounderGotEntries;

    DriverRun(long seed) {
        random = new Lots(seed, "faults");
        isInMemory = random.happens(0.3);
        bootstrap = random.oneOf(List.of(Bootstrap.MAJORITY, Bootstrap.ALL));
        isFounderLate = bootstrap == Bootstrap.MAJORITY && random.happens(0.6);
        rollout = new DriverRollout(new Lots(seed, "rollout"), !isInMemory);
        // The journals are compared once, at the end, which is faster than a snapshot after each command.
        var builder =
                DriverCluster.builder(3, seed, rollout::newMachine, this::start).snapshotsMayDiffer();
        cluster = (isInMemory ? builder.unchecked() : builder).build();
        operator = new DriverOperator(cluster);
    }

    private ReplicaDriver start(DriverProcess<Journal> process) {
        ReplicaDriver.Builder builder = process.builder().bootstrap(bootstrap);
        return (isInMemory ? builder.inMemory(process.random()::next) : builder).start(process.scheduler());
    }

    DriverCluster<Journal, ReplicaDriver> cluster() {
        return cluster;
    }

    /** Returns whether the operator had to follow the advice for {@code founder-missing}. */
    boolean hasStartedMissingFounder() {
        return hasStartedMissingFounder;
    }

    /** Returns whether a delayed append has reached the late founder while it met only a member that joins. */
    boolean hasLateFounderGotEntries() {
        return hasLateFounderGotEntries;
    }

    DriverOperator operator() {
        return operator;
    }

    DriverRun run() {
        spoilMessages(random.oneOf(List.of(0.01, 0.05, 0.15)));
        cluster.founders().stream()
                .filter(id -> !(isFounderLate && id.equals(LAST_FOUNDER)))
                .forEach(cluster::start);
        for (long command = 1; command <= 400; command++) {
            String id = random.oneOf(IDS);
            disturb(id);
            if (random.happens(0.02)) {
                replace(id);
            }
            operator.proceed();
            rollout.proceed(cluster);
            submit(command);
            read(id);
            cluster.run(Duration.ofMillis(random.between(0, 150)));
        }
        endFaults();
        check();
        return this;
    }

    private void spoilMessages(double share) {
        cluster.faults(Faults.NONE.withNetwork(share, share, 0).withDelay(Duration.ZERO, Duration.ofMillis(3)));
        cluster.world().network.noise(share);
    }

    private void disturb(String id) {
        if (!cluster.running().contains(id)) {
            if (random.happens(0.13) && crashed.remove(id)) {
                cluster.start(id);
            }
        } else if (!isInMemory && random.happens(0.02)) {
            Consumer<String> end = random.happens(0.5) ? cluster::crash : cluster::cutPower;
            end.accept(id);
            crashed.add(id);
        } else if (random.happens(isolated.contains(id) ? 0.08 : 0.02)) {
            var _ = isolated.remove(id) || isolated.add(id);
            partition();
        }
    }

    private void partition() {
        cluster.heal();
        isolated.forEach(cluster::isolate);
    }

    /** Adds a member, or replaces its disk: as the manual says, or after the disk is lost. */
    private void replace(String id) {
        if (!operator.mayReplace(id)) {
            return;
        }
        if (isFounderLate) {
            replaceBesideEmptyFounder(id);
        } else {
            operator.replace(id, random.happens(0.5));
        }
    }

    /** The successor and the late founder are a majority of the founders. Both are empty, and do not hear of the log for a while. */
    private void replaceBesideEmptyFounder(String id) {
        if (!cluster.founders().contains(id)) {
            return;
        }
        long logId = cluster.driver(cluster.leader().orElseThrow()).status().logId();
        isFounderLate = false;
        isolated.clear();
        isolated.add(id.equals("A") ? "B" : "A");
        partition();
        operator.replace(id, true);
        cluster.start(LAST_FOUNDER);
        cluster.run(Duration.ofSeconds(8));
        // A delayed append of the old leader may still bring the first entries of its log.
        assertThat(cluster.driver(LAST_FOUNDER).status().logId())
                .as("the log id of a founder that has met only a member that joins")
                .isIn(0L, logId);
        hasLateFounderGotEntries = cluster.driver(LAST_FOUNDER).status().lastIndex() > 0;
    }

    private void submit(long command) {
        cluster.leader()
                .filter(leader -> rollout.knows(cluster.machine(leader), command))
                .ifPresent(leader -> {
                    var _ = cluster.driver(leader)
                            .submit(Journal.CODECS, command)
                            .thenAccept(position -> acknowledged.merge(position, command, (first, second) -> -1L));
                });
    }

    private void read(String id) {
        if (cluster.running().contains(id)) {
            int known = acknowledged.keySet().stream().reduce(-1, Math::max);
            Journal machine = cluster.machine(id);
            areReadsCurrent.add(cluster.driver(id)
                    .read(() -> machine.commands.size() > known)
                    .exceptionally(failure -> true));
        }
    }

    private void endFaults() {
        spoilMessages(0);
        cluster.heal();
        crashed.stream().filter(id -> !cluster.running().contains(id)).forEach(cluster::start);
        if (isFounderLate) {
            cluster.start(LAST_FOUNDER);
        }
        awaitOperator();
        if (bootstrap == Bootstrap.ALL && operator.startMissingFounder()) {
            hasStartedMissingFounder = true;
            awaitOperator();
        }
        assertThat(operator.isIdle()).as("the last replacement is complete").isTrue();
        Journal.write(cluster, 0);
        rollout.complete(cluster);
        // Open reads end within their timeout.
        cluster.run(Duration.ofSeconds(6));
        cluster.awaitCalm();
    }

    private void awaitOperator() {
        for (int round = 0; round < 600 && !operator.isIdle(); round++) {
            operator.proceed();
            cluster.run(Duration.ofMillis(100));
        }
    }

    private void check() {
        List<Long> commands = cluster.machine("A").commands;
        rollout.check(commands);
        for (String id : cluster.running()) {
            assertThat(cluster.machine(id).commands).as("the journal of %s", id).isEqualTo(commands);
            assertThat(cluster.driver(id).stopped()).isNotDone();
        }
        assertThat(acknowledged)
                .allSatisfy((position, command) ->
                        assertThat(commands.get(position)).isEqualTo(command));
        assertThat(commands.stream().filter(command -> command > 0)).doesNotHaveDuplicates();
        assertThat(areReadsCurrent).allMatch(read -> read.getNow(true));
    }
}
