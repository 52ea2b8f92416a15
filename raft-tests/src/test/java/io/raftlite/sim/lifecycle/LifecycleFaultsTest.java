package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SeedRunner.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.sim.jvm.SeedRunner;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Whole nodes under operators and faults. {@code -Draft.seed=N} runs one seed and prints its events, {@code -Draft.first=N} sets the
 * first seed, and {@code -Draft.lifecycle.seeds=N} the number of seeds of the long search.
 */
@Timeout(value = 6, unit = TimeUnit.HOURS)
class LifecycleFaultsTest {
    /** The last of these seeds is an everyday run. */
    private static final int SAMPLE = 3;

    /** The number of seeds that reach every operation, fault and situation. Few of them restore a whole directory. */
    private static final int ENOUGH = 680;

    private static final int MAX_VARIANTS = 3_000;

    private static final List<String> REFUSALS =
            List.of("conflict", "invalid-change", "no-leader", "catalog-changed", "bad-backup");

    private static final List<String> OUTCOMES = List.of("kept", "recovered", "lost");

    @Test
    void nodes_keep_their_guarantees_while_they_are_operated() {
        if (!runner().replay()) {
            search(SAMPLE, 1);
        }
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    @Tag("search")
    void nodes_keep_their_guarantees_in_many_runs() {
        int seeds = Integer.getInteger("raft.lifecycle.seeds", ENOUGH);

        Map<String, Long> totals = search(seeds, SeedRunner.threads());

        // Other seeds may miss a rare situation by chance.
        if (seeds >= ENOUGH && Long.getLong("raft.first", 1) == 1) {
            assertThat(totals.keySet())
                    .containsAll(names("", LifecycleSituation.values()))
                    .containsAll(names("operation ", LifecycleOperator.Operation.values()))
                    .containsAll(names("operation ", LifecycleBackups.Operation.values()))
                    .containsAll(names("operation ", LifecycleRecovery.Operation.values()))
                    .containsAll(names("operation ", LifecyclePlacement.Operation.values()))
                    .containsAll(names("harm ", LifecycleRepairs.Harm.values()))
                    .containsAll(names("image before ", LifecycleRollbacks.Change.values()))
                    .containsAll(names("proof ", OldCopyChecker.Proof.values()))
                    .containsAll(names(
                            "flip in ",
                            List.of("identity", "group", "wal", "snapshot").toArray()))
                    .containsAll(names("plan ", OUTCOMES.toArray()))
                    .containsAll(names("fault ", LifecycleNemesis.Fault.values()))
                    .containsAll(names("refusal ", REFUSALS.toArray()));
        }
    }

    /**
     * A change of the code gives a seed another run, but the same settings, which favour its situation. So the search goes on from the
     * variant that has reached it last. If that takes long, enter the variant that is printed.
     */
    @ParameterizedTest
    @CsvSource({
        "17988544000081, 7, UNSEEN_COPY_WIPED",
        "17990565310007, 339, UNBOUND_FOUNDER_REPAIRED",
        "54916, 0, NAME_FREED_BY_LATE_REGISTRATION"
    })
    @Tag("long")
    @Tag("search")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    void nodes_keep_their_guarantees_in_a_rare_situation(long seed, long firstVariant, String situation) {
        SeedRunner runner = runner();
        for (long variant = firstVariant; variant < firstVariant + MAX_VARIANTS; variant++) {
            SeedRunner.Result result = runner.run(seed + "+" + variant, SeedRunner.REPORTED_EVENTS);
            assertThat(result.violation()).as(result::report).isEmpty();
            if (result.counts().keySet().stream().anyMatch(what -> what.contains(situation))) {
                System.out.println("seed " + seed + "+" + variant + " reaches " + situation);
                return;
            }
        }
        throw new AssertionError("no variant of seed " + seed + " reaches " + situation);
    }

    @Test
    void an_excuse_for_safety_fails_only_an_everyday_run() {
        LifecycleRun withDisasters = LifecycleRun.of("2");
        LifecycleRun everyday = LifecycleRun.of("3");

        assertThat(withDisasters.excuse(LifecycleExcuse.UNRECORDED_FOUNDER, true))
                .isTrue();
        assertThat(everyday.excuse(LifecycleExcuse.UNRECORDED_FOUNDER, true)).isFalse();
        assertThatThrownBy(() -> everyday.eventQueue().step(0))
                .hasMessageContaining("an everyday run needs an excuse: UNRECORDED_FOUNDER");
    }

    @Test
    void every_excuse_documents_what_it_excuses() {
        for (LifecycleExcuse excuse : LifecycleExcuse.values()) {
            assertThat(Path.of("src/test/java/io/raftlite/sim/lifecycle/LifecycleExcuse.java"))
                    .content()
                    .containsPattern("<p>Excused: .+(\\R +\\* .+)*\\R +\\*/\\R +" + excuse + "[,;]");
        }
    }

    @Test
    @Tag("long")
    void a_seed_gives_the_same_run_whatever_ran_before() {
        SeedRunner runner = runner();
        SeedRunner.Result first = runner.run("7", Integer.MAX_VALUE);

        runner.run("8", 0);

        assertThat(runner.run("7", Integer.MAX_VALUE)).isEqualTo(first);
    }

    private static Map<String, Long> search(int seeds, int threads) {
        long first = Long.getLong("raft.first", 1);
        List<String> plans =
                LongStream.range(first, first + seeds).mapToObj(Long::toString).toList();
        return SeedRunner.search(LifecycleFaultsTest::runner, plans, threads);
    }

    private static SeedRunner runner() {
        return LifecycleRun.runner(Map.of());
    }
}
