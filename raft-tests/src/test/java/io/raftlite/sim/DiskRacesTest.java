package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.sim.jvm.EngineClassLoader;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The threads of one log race for its files. {@code -Draft.races.seeds=N} sets the number of seeds, and {@code -Draft.first=N} the first one. */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class DiskRacesTest {
    @Test
    @Tag("long")
    @Tag("search")
    void a_log_keeps_what_was_durable_wherever_its_threads_switch() {
        DiskRaceSeedRunner runner = new DiskRaceSeedRunner(Map.of());
        long first = Long.getLong("raft.first", 1);
        long end = first + Long.getLong("raft.races.seeds", 500);

        for (long seed = first; seed < end; seed++) {
            assertThat(runner.violation(seed))
                    .as(
                            "replay it: mvn -pl raft-tests -am verify -Dtest=DiskRacesTest -Draft.races.seeds=1 -Draft.first="
                                    + seed)
                    .isEmpty();
        }
    }

    @Test
    void a_checkpoint_keeps_the_records_that_a_failed_fsync_of_their_group_may_have_dropped()
            throws ReflectiveOperationException {
        Supplier<?> scenario = (Supplier<?>) new EngineClassLoader(Map.of())
                .loadClass(CheckpointRaceScenario.class.getName())
                .getConstructor()
                .newInstance();

        assertThat(scenario.get()).isEqualTo(Optional.empty());
    }
}
