package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftlite.sim.MemoryDirectories.Content;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Random runs in which the state machines have a database. */
class DurableRunTest {
    private static RunPlan plan(long seed) {
        return RunPlan.of(seed).withDurableMachines(true);
    }

    @Test
    void a_database_whose_index_is_too_high_is_found() {
        // The state that was there before each commit, by the state after it.
        Map<Registers, Registers> earlier = new HashMap<>();

        assertFound((directories, sendsFiles) -> new DurableRegisters(directories, sendsFiles) {
            private Path directory;

            @Override
            public void commit(long index, byte[] record, List<Long> obsolete) {
                Registers before = directories.read(directory).registers();
                super.commit(index, record, obsolete);
                earlier.put(directories.read(directory).registers(), before);
            }

            // Simulates a broken database: the record of the last batch has survived, but its commands have not.
            @Override
            public void open(Path opened) {
                directory = opened;
                Content found = directories.read(opened);
                if (found.records().size() > 1) {
                    directories.write(opened, new Content(earlier.get(found.registers()), found.records()));
                }
                super.open(opened);
            }
        });
    }

    @Test
    void a_database_whose_index_is_too_low_is_found() {
        assertFound((directories, sendsFiles) -> new DurableRegisters(directories, sendsFiles) {
            // Simulates a broken database: the commands of the last batch have survived, but its record has not.
            @Override
            public void open(Path opened) {
                Content found = directories.read(opened);
                int records = found.records().size();
                if (records > 1) {
                    directories.write(
                            opened,
                            new Content(found.registers(), found.records().subList(0, records - 1)));
                }
                super.open(opened);
            }
        });
    }

    private static void assertFound(BiFunction<MemoryDirectories, Boolean, DurableRegisters> liar) {
        assertThatExceptionOfType(SimulationException.class)
                .isThrownBy(() -> LongStream.rangeClosed(1, 20)
                        .forEach(seed -> RandomRun.of(plan(seed), builder -> builder, liar)))
                .withMessageContaining(" has another state at index ");
    }

    @Test
    void a_query_during_the_replay_has_the_index_of_the_database() {
        assertThatCode(() -> RandomRun.of(plan(41))).doesNotThrowAnyException();
    }

    @Test
    void a_seed_gives_the_same_run_again_by_its_settings() {
        long seed = LongStream.iterate(1, next -> next + 1)
                .filter(next -> !RunPlan.of(next).isDurable())
                .findFirst()
                .orElseThrow();
        Map<String, String> settings = Map.of("raft.seed", String.valueOf(seed), "raft.durable", "true");

        assertThat(plan(seed).settings()).contains(" -Draft.durable=true ");
        assertThat(RandomRun.of(RunPlan.requested(settings::get).orElseThrow()))
                .isEqualTo(RandomRun.of(plan(seed)))
                .isNotEqualTo(RandomRun.of(seed));
    }
}
