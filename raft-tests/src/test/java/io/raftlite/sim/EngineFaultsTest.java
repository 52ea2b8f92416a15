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

        assertThat(counts.get("failovers")).isGreaterThan(1);
    }

    /** In this run the group's fsync finds no space between a write of the checkpoint and its fsync. */
    @Test
    void a_checkpoint_keeps_the_records_that_a_failed_fsync_of_their_group_may_have_dropped() {
        search(LongStream.of(16_000_053));
    }

    /** In this run a leader appends a configuration, and learns of a failed fsync in the same iteration. */
    @Test
    void a_server_that_halts_before_it_has_issued_a_configuration_recovers_without_it() {
        search(LongStream.of(3_981));
    }

    /** In this run the removal of a segment is not fsynced for want of space, and the power fails while its file is reused. */
    @Test
    void a_reused_segment_does_not_return_under_its_old_name() {
        search(LongStream.of(5_541));
    }

    /** These runs have a pause that begins within a step, an append that a link trims, and a write after a reset. */
    @Test
    @Tag("long")
    void the_checks_accept_what_real_processes_and_links_do() {
        search(LongStream.of(4_037, 5_091, 6_454));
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
