package io.raftlite.sim;

import io.raftlite.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Injects random faults into a {@link DriverCluster} for a time, and then ends them. One process at least keeps running. */
final class DriverNemesis {
    private static final long MIN_PAUSE_NANOS = 100_000_000;
    private static final long MAX_PAUSE_NANOS = 1_500_000_000;

    private final DriverCluster<?, ?> cluster;
    private final DriverWorld world;
    private final Lots random;
    private final List<String> crashed = new ArrayList<>();
    private long endNanos;
    private boolean isActive;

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
        List<String> running = cluster.active().map(DriverProcess::id).toList();
        if (running.isEmpty()) {
            repair();
            return;
        }
        String id = cluster.leader().filter(leader -> random.happens(0.5)).orElseGet(() -> random.oneOf(running));
        switch ((int) random.between(0, 9)) {
            case 0 -> cluster.isolate(id);
            case 1 ->
                cluster.partition(
                        running.stream().filter(any -> random.happens(0.5)).toArray(String[]::new));
            case 2 -> cutOneWay(id, random.oneOf(running));
            case 3 -> crash(id, running.size());
            case 4 -> cluster.restart(id);
            case 5 -> {
                running.forEach(cluster::cutPower);
                running.forEach(cluster::start);
            }
            default -> repair();
        }
    }

    private void cutOneWay(String from, String to) {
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
        world.faults(before);
        world.network.noise(0);
        repair();
    }
}
