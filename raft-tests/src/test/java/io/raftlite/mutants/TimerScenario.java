package io.raftlite.mutants;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import io.raftlite.sim.Alarms;
import io.raftlite.sim.Faults;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.nio.ByteBuffer;
import java.util.List;

/** Scripts around a timer that is due in 30 s. Each throws an {@link IllegalStateException} with the rule that is broken. */
final class TimerScenario {
    private final Simulation cluster = Simulation.of(3).machine(Alarms::new).start();
    private final SimServer leader = cluster.awaitLeader();
    private final SimServer next = follower(0);
    private final SimServer third = follower(1);

    TimerScenario() {
        cluster.awaitCalm();
        cluster.await(leader.submit(schedule(30_000)));
        cluster.run(ofSeconds(2));
    }

    static void run() {
        new TimerScenario().heartbeatArrivesAfterAnOutage();
        new TimerScenario().followerReturnsToALiveLeader();
        new TimerScenario().transferIsRepeatedOnASlowDisk();
        new TimerScenario().leaderWithAStalledDiskHandsOver();
        new TimerScenario().commandsAreAppliedWhileTheTimerIsInFlight();
    }

    void heartbeatArrivesAfterAnOutage() {
        next.pause(ofSeconds(40).toNanos());
        third.pause(ofSeconds(40).toNanos());
        cluster.run(ofMillis(300));
        leader.crash();

        cluster.run(ofSeconds(45));

        require(!hasFired(), "log time stands still without a leader");
    }

    void followerReturnsToALiveLeader() {
        cluster.network().partition(List.of(next.id()), cluster.othersThan(next.id()));
        cluster.run(ofSeconds(20));
        cluster.network().heal();
        cluster.run(ofSeconds(2));

        // The two others restart, and so have measured nothing.
        for (SimServer server : List.of(leader, third)) {
            server.crash();
            server.start();
        }
        cluster.run(ofSeconds(9));

        require(next.isLeader(), "the follower that has lost its connection campaigns first");
        require(hasFired(), "idle time under a leader counts");
    }

    void transferIsRepeatedOnASlowDisk() {
        next.storage().faults(Faults.NONE.withFlush(ofMillis(600), ofMillis(600)));

        for (int attempt = 0; attempt < 2; attempt++) {
            var _ = leader.transfer(next.id());
            cluster.run(ofSeconds(2));
        }

        require(next.isLeader(), "an idle leader can hand over to a slow disk");
    }

    void leaderWithAStalledDiskHandsOver() {
        cluster.run(ofSeconds(20));
        next.crash();
        next.start();
        cluster.run(ofSeconds(2));
        leader.storage().hold();

        cluster.await(leader.transfer(next.id()));
        cluster.run(ofMillis(6_100));

        require(hasFired(), "a handover loses no time");
    }

    /** {@link Alarms} halts its server if a timer fires twice. */
    void commandsAreAppliedWhileTheTimerIsInFlight() {
        cluster.faults(Faults.NONE.withDelay(ofMillis(20), ofMillis(20)));
        for (int command = 0; command < 20; command++) {
            var _ = leader.submit(schedule(command == 0 ? 100 : 600_000));
            cluster.run(ofMillis(10));
        }

        cluster.run(ofSeconds(100));

        require(lateMillis().size() == 2, "only the timers that are due fire");
    }

    private SimServer follower(int position) {
        return cluster.server(cluster.othersThan(leader.id()).get(position).value());
    }

    private static ByteBuffer schedule(long delayMillis) {
        return new Alarms().commands().encode(new Alarms.Schedule(delayMillis));
    }

    private boolean hasFired() {
        return !lateMillis().isEmpty();
    }

    private List<Long> lateMillis() {
        return ((Alarms) cluster.awaitLeader().machine()).state().lateMillis();
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalStateException(rule);
        }
    }
}
