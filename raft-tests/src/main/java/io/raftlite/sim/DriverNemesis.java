package io.raftlite.sim;

import io.raftlite.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Injects random faults into a {@link DriverCluster} for a time, and then ends them. Some come at random times. Between two of those,
 * another may wait for a {@link Moment}, and hit the member that reaches it. One process at least keeps running.
 */
final class DriverNemesis {
    private static final long MIN_PAUSE_NANOS = 100_000_000;
    private static final long MAX_PAUSE_NANOS = 1_500_000_000;
    private static final double AIM_PROBABILITY = 0.5;

    /** The majority may need the deaf member, and a test waits only a minute for a leader. */
    private static final long MAX_DEAF_NANOS = 10_000_000_000L;

    private final DriverCluster<?, ?> cluster;
    private final DriverWorld world;
    private final Lots random;
    private final List<String> crashed = new ArrayList<>();
    private long endNanos;
    private boolean isActive;
    private @Nullable Moment awaited;

    /** A snapshot seldom comes before the next fault, so the wait for one lasts beyond that. */
    private boolean awaitsSnapshot;

    /** The member that receives nothing until its requests have timed out. Other faults and repairs leave it alone. */
    private @Nullable String deaf;

    private long deafUntilNanos;

    DriverNemesis(DriverCluster<?, ?> cluster, DriverWorld world) {
        this.cluster = cluster;
        this.world = world;
        this.random = new Lots(world.seed, "nemesis");
    }

    void begin(Duration time) {
        if (isActive) {
            throw new IllegalStateException("faults are being injected already; call awaitCalm() first");
        }
        isActive = true;
        endNanos = world.events.now() + time.toNanos();
        Faults before = world.faults();
        double rate = random.oneOf(List.of(0.01, 0.03, 0.1));
        world.faults(before.withNetwork(rate, rate, rate));
        world.network.noise(rate / 2);
        scheduleNext(before);
    }

    /** Returns for how much longer faults are injected. */
    Duration remaining() {
        return Duration.ofNanos(isActive ? endNanos - world.events.now() : 0);
    }

    private void scheduleNext(Faults before) {
        awaited = random.happens(AIM_PROBABILITY) ? random.oneOf(List.of(Moment.values())) : null;
        awaitsSnapshot |= awaited == Moment.SNAPSHOT_SAVED;
        long nextNanos = world.events.now() + random.between(MIN_PAUSE_NANOS, MAX_PAUSE_NANOS);
        if (nextNanos >= endNanos) {
            world.events.at(endNanos, () -> end(before));
            return;
        }
        world.events.at(nextNanos, () -> {
            inject();
            scheduleNext(before);
        });
    }

    private void inject() {
        if (world.events.now() >= deafUntilNanos) {
            deaf = null;
        }
        List<String> running = running();
        if (running.isEmpty()) {
            repair();
            return;
        }
        String id = cluster.leader()
                .filter(leader -> running.contains(leader) && random.happens(0.5))
                .orElseGet(() -> random.oneOf(running));
        switch ((int) random.between(0, 9)) {
            case 0 -> cluster.isolate(id);
            case 1 ->
                cluster.partition(
                        running.stream().filter(any -> random.happens(0.5)).toArray(String[]::new));
            case 2 -> cutOneWay(id, random.oneOf(running));
            case 3 -> crash(id, running.size());
            case 4 -> cluster.restart(id);
            case 5 -> cutAllPower(running);
            default -> repair();
        }
    }

    /** Takes a moment that a process has reached in its current step. The fault follows that step, before any task of the process. */
    void reached(Moment moment, DriverProcess<?> process) {
        boolean isSnapshot = moment == Moment.SNAPSHOT_SAVED;
        if ((isSnapshot ? awaitsSnapshot : moment == awaited) && !process.id().equals(deaf)) {
            awaited = moment == awaited ? null : awaited;
            awaitsSnapshot &= !isSnapshot;
            world.events.in(0, () -> {
                if (isActive && cluster.active().anyMatch(process::equals)) {
                    hit(moment, process.id());
                }
            });
        }
    }

    private void hit(Moment moment, String id) {
        world.record(id + " " + moment);
        if (moment == Moment.APPEND_SENT && deaf == null && random.happens(0.7)) {
            // A deposed leader waits for the outcome of its commands, so a shorter cut would fail none of them.
            deaf = id;
            Duration timeout = cluster.driver(id).config().requestTimeout();
            deafUntilNanos = world.events.now() + Math.min(timeout.toNanos(), MAX_DEAF_NANOS);
            cutLinksTo(id);
            return;
        }
        switch ((int) random.between(0, 2)) {
            case 0 -> cluster.isolate(id);
            case 1 -> cluster.restart(id);
            default -> cutAllPower(running());
        }
    }

    /** Returns the members that a fault may hit. */
    private List<String> running() {
        return cluster.active()
                .map(DriverProcess::id)
                .filter(id -> !id.equals(deaf))
                .toList();
    }

    /** Leaves the links from the member as they are, so that an append in flight arrives. */
    private void cutLinksTo(String id) {
        NodeId to = NodeId.of(id);
        world.record("the links to " + id + " are cut");
        world.servers.keySet().stream()
                .filter(from -> !from.equals(to))
                .forEach(from -> cluster.network().cut(from, to));
    }

    private void cutAllPower(List<String> running) {
        running.forEach(cluster::cutPower);
        running.forEach(cluster::start);
    }

    private void cutOneWay(String from, String to) {
        if (from.equals(to)) {
            return;
        }
        world.record("the link from " + from + " to " + to + " is cut");
        cluster.network().cut(NodeId.of(from), NodeId.of(to));
    }

    private void crash(String id, int runningCount) {
        if (runningCount > 1) {
            cluster.crash(id);
            crashed.add(id);
        }
    }

    private void repair() {
        cluster.heal();
        if (deaf != null) {
            cutLinksTo(deaf);
        }
        for (String id : crashed) {
            // The test may have started or wiped it meanwhile.
            if (!cluster.running().contains(id) && world.server(id).hasDisk()) {
                cluster.start(id);
            }
        }
        crashed.clear();
    }

    private void end(Faults before) {
        isActive = false;
        awaited = null;
        awaitsSnapshot = false;
        deaf = null;
        world.faults(before);
        world.network.noise(0);
        repair();
    }
}
