package io.raftlite.sim;

import static io.raftlite.sim.Journal.CODECS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.driver.ReplicaDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The faults of {@link DriverCluster#injectFaults} hit short windows so often that ten seeds expose a mistake in them. */
class AimedFaultsTest {

    private static final Duration FAULTS = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final int COMMANDS = 50;

    private static void assertOneSeedInFive(LongPredicate exposes) {
        assertThat(LongStream.rangeClosed(1, 20).filter(exposes).limit(4)).hasSize(4);
    }

    private static DriverCluster<Journal, ReplicaDriver> underFaults(long seed) {
        var cluster = DriverCluster.of(3, seed, Journal::new, DriverProcess::start);
        cluster.injectFaults(FAULTS);
        return cluster;
    }

    @Test
    void a_retry_without_a_key_applies_a_command_twice() {
        assertOneSeedInFive(seed -> {
            var cluster = underFaults(seed);
            List<Long> open = new ArrayList<>();
            for (long next = 0; next < COMMANDS; next++) {
                open.add(next);
                ReplicaDriver leader = cluster.driver(cluster.awaitLeader());
                List<Long> due = List.copyOf(open);
                open.clear();
                for (long command : due) {
                    var _ = leader.submit(CODECS, command)
                            .handle((done, failure) -> failure != null && open.add(command));
                }
                cluster.run(PAUSE);
            }
            cluster.awaitCalm();
            List<Long> applied = cluster.machine("A").commands;
            return Set.copyOf(applied).size() < applied.size();
        });
    }

    @Test
    void a_leader_crashes_between_a_commit_and_its_response() {
        assertOneSeedInFive(seed -> {
            var cluster = underFaults(seed);
            for (long command = 0; command < COMMANDS; command++) {
                String id = cluster.awaitLeader();
                ReplicaDriver leader = cluster.driver(id);
                long index = leader.status().lastIndex() + 1;
                var result = leader.submit(CODECS, command);
                cluster.run(PAUSE);
                if (hasCrashed(cluster, id, leader)
                        && leader.status().commitIndex() == index
                        && leader.status().isLeader()
                        && !result.isDone()) {
                    return true;
                }
            }
            return false;
        });
    }

    @Test
    @Tag("long")
    void a_member_crashes_right_after_a_snapshot() {
        assertOneSeedInFive(seed -> {
            var cluster = underFaults(seed);
            for (long command = 0; command < COMMANDS; command++) {
                String id = cluster.awaitLeader();
                ReplicaDriver member = cluster.driver(id);
                long before = member.status().snapshot().index();
                var _ = member.submit(CODECS, command);
                cluster.runUntil(PAUSE, () -> member.status().snapshot().index() > before);
                cluster.run(Duration.ZERO);
                if (member.status().snapshot().index() > before && hasCrashed(cluster, id, member)) {
                    return true;
                }
            }
            return false;
        });
    }

    @Test
    void a_long_request_timeout_does_not_take_the_majority_away_for_as_long() {
        DriverCluster.forSeeds(1, 3, seed -> {
            var cluster = DriverCluster.of(
                    2,
                    seed,
                    Journal::new,
                    process -> process.builder()
                            .config(config -> config.requestTimeout(Duration.ofMinutes(2)))
                            .start(process.scheduler()));
            cluster.injectFaults(Duration.ofMinutes(5));
            for (long command = 0; command < COMMANDS; command++) {
                var _ = cluster.driver(cluster.awaitLeader()).submit(CODECS, command);
                cluster.run(PAUSE);
            }

            assertThat(cluster.awaitLeader()).isIn("A", "B");
        });
    }

    private static boolean hasCrashed(DriverCluster<?, ?> cluster, String id, ReplicaDriver member) {
        return !cluster.running().contains(id) || !cluster.driver(id).equals(member);
    }
}
