package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * The production engine under random faults. {@code -Draft.seed=N} runs one seed, {@code -Draft.first=N} sets the first one,
 * and {@code -Draft.seeds=N} the number of seeds of the long search.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class EngineFaultsTest {
    private static final int SAMPLE = 5;

    /** The number of seeds that reach every {@link EngineSituation}. */
    private static final int ENOUGH = 500;

    /** One runner per thread, because a class loader has one run at a time, and takes a second to load. */
    private static final ThreadLocal<EngineSeedRunner> RUNNER =
            ThreadLocal.withInitial(() -> new EngineSeedRunner(Map.of()));

    private final EngineSeedRunner search = RUNNER.get();

    @AfterAll
    static void unload() {
        RUNNER.remove();
    }

    @Test
    void groups_keep_their_guarantees_on_the_production_engine() {
        Long only = Long.getLong("raft.seed");
        if (only == null) {
            search(seeds(SAMPLE));
        } else {
            assertThat(search.counts(only)).as(() -> search.failureReport(only)).isNotEmpty();
        }
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    @Tag("search")
    void groups_keep_their_guarantees_in_many_runs() {
        int seeds = Integer.getInteger("raft.seeds", ENOUGH);

        Map<String, Long> totals = search(seeds(seeds).parallel());

        // Other seeds may miss a rare situation by chance.
        if (seeds >= ENOUGH && Long.getLong("raft.first", 1) == 1) {
            assertThat(totals.keySet())
                    .containsAll(Arrays.stream(EngineSituation.values())
                            .map(EngineSituation::name)
                            .toList());
        }
    }

    @Test
    void quiescent_groups_of_a_large_run_replace_their_leaders_in_time() {
        Map<String, Long> counts = search(LongStream.of(18));

        assertThat(EngineSettings.of(18).isLarge()).isTrue();
        assertThat(counts).containsKey(EngineSituation.QUIESCENT_LEADER_LOST.name());
        assertThat(counts.get("failovers")).isGreaterThan(1);
    }

    private static LongStream seeds(int count) {
        long first = Long.getLong("raft.first", 1);
        return LongStream.range(first, first + count);
    }

    /** Returns the sums of the counts of all runs. */
    private Map<String, Long> search(LongStream seeds) {
        Map<String, Long> totals = new ConcurrentSkipListMap<>();
        SortedSet<Long> failed = new ConcurrentSkipListSet<>();
        seeds.forEach(seed -> {
            Map<String, Long> counts = RUNNER.get().counts(seed);
            counts.forEach((name, count) -> totals.merge(name, count, Long::sum));
            if (counts.isEmpty()) {
                failed.add(seed);
            }
        });
        System.out.println("runs of the engine: " + totals);
        assertThat(failed).as(() -> search.failureReport(failed.first())).isEmpty();
        return totals;
    }

    @Test
    void a_seed_gives_the_same_run_whatever_ran_before() {
        Map<String, Long> first = search.counts(3);
        search.counts(4);

        assertThat(search.counts(3)).isNotEmpty().isEqualTo(first);
    }
}
