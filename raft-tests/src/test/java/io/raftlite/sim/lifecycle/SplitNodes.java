package io.raftlite.sim.lifecycle;

import io.raftlite.sim.Lots;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Stops and starts nodes for {@link LifecycleSplits}, and runs commands on their disks. Faults aim at these steps. The methods block. */
final class SplitNodes {

    private final LifecycleRun run;
    private final SplitNemesis faults;
    private final Lots random;

    SplitNodes(LifecycleRun run, SplitNemesis faults, Lots random) {
        this.run = run;
        this.faults = faults;
        this.random = random;
    }

    void command(LifecycleHost host, Predicate<Consumer<String>> command) {
        faults.aimAt(host);
        faults.repeat(
                "a command fails on a stopped node: " + host.id(),
                () -> host.runCommand(() -> command.test(line -> host.note(() -> "prints: " + line))));
    }

    void stop(List<LifecycleHost> hosts) {
        hosts.forEach(LifecycleHost::hold);
        faults.repeat("a node does not stop", () -> hosts.stream().allMatch(host -> host.jvm() == null));
    }

    void start(List<LifecycleHost> hosts) {
        hosts.forEach(LifecycleHost::release);
        if (!hosts.isEmpty()) {
            faults.aimAt(random.oneOf(hosts));
        }
    }

    /** Waits, often long enough for an election. */
    void pause() {
        run.threads()
                .sleep(random.between(0, 5 * run.settings().electionTimeout().toNanos()));
    }

    /** Restarts some or all of production, and sometimes the other side while production is silent. */
    void restartSides(List<LifecycleHost> old, List<LifecycleHost> other) {
        for (long left = random.between(1, 2); left > 0; left--) {
            List<LifecycleHost> down = random.happens(0.5) ? old : List.of(random.oneOf(old));
            stop(down);
            if (random.happens(0.6)) {
                stop(other);
                start(other);
            }
            pause();
            start(down);
            pause();
        }
    }
}
