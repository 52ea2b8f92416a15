package io.raftlite.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.endtoend.Jars;
import io.raftlite.sim.RandomRun;
import io.raftlite.sim.Recording;
import io.raftlite.sim.RunPlan;
import io.raftlite.sim.Shrinker;
import io.raftlite.sim.SimulationException;
import io.raftlite.sim.Situation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * Simulated clusters with random faults from a seed. A failure reports the smallest part of its run that still fails,
 * and how to repeat it.
 *
 * <p>Every build runs a sample; the long test runs enough seeds to reach every situation. {@code -Draft.seed=N} runs
 * one seed. {@code -Draft.seeds=N} sets the number of seeds, {@code -Draft.first=N} the first one. {@code
 * -Draft.record=FILE} records the seeds in a file, and continues after them. {@code -Draft.trace=N} sets the number of
 * events in a report. {@code -Draft.html=FILE} writes an HTML page of a repeated run. {@code -Draft.durable=true}
 * gives every seed state machines with a database, and {@code false} none.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class RandomFaultsTest {
    private static final int ENOUGH_FOR_EVERYTHING = 3_000;
    private static final int SAMPLE = 20;
    private static final long MAX_EVENTS = 100_000;
    private static final int EVENTS_ON_A_PAGE = 5_000;
    private static final int MAX_SHRUNK = 3;
    private static final int SHRINKING_RUNS = 400;
    private static final String REPLAY = "replay it: mvn -pl raft-tests -am verify -Dtest=RandomFaultsTest ";

    /** In RedisRaft (Jepsen 2020), partitions and crashes split a cluster in two while servers joined and left. */
    @Test
    void clusters_keep_their_guarantees_under_random_faults_and_recover() throws IOException {
        Optional<RunPlan> only = RunPlan.requested(System::getProperty);
        if (only.isPresent()) {
            replay(only.get());
        } else {
            search(SAMPLE, Optional.empty());
        }
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    @Tag("search")
    void every_situation_is_reached_and_survived() throws IOException {
        search(
                Integer.getInteger("raft.seeds", ENOUGH_FOR_EVERYTHING),
                Optional.ofNullable(System.getProperty("raft.record"))
                        .map(Path::of)
                        .map(SoakRecord::new));
    }

    @Test
    void an_old_sole_voter_that_has_added_a_voter_is_judged_like_any_old_copy() {
        RunPlan plan = RunPlan.of(17_987_361_610_005L).withDurableMachines(false);

        assertThat(RandomRun.of(plan).reached())
                .containsKeys(Situation.OLD_SOLE_VOTER, Situation.TERM_IN_BOTH_HISTORIES);
    }

    private static void search(int seeds, Optional<SoakRecord> record) {
        long first = Long.getLong("raft.first", record.map(SoakRecord::next).orElse(1L));
        RunTotals totals = new RunTotals();
        Set<Long> failures = new ConcurrentSkipListSet<>();
        long startNanos = System.nanoTime();

        LongStream.range(first, first + seeds).parallel().forEach(seed -> run(seed, totals, failures));

        Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
        System.out.printf("version %s, %d s, %s", RandomRun.version(), time.toSeconds(), totals);
        record.ifPresent(
                file -> System.out.println(file.add(first, first + seeds - 1, totals.events(), time, failures.size())));
        assertThat(failures).as(() -> failureReports(failures)).isEmpty();
        assertThat(totals.maxEvents()).isLessThanOrEqualTo(MAX_EVENTS);
        assertThat(totals.served()).isPositive();
        assertThat(totals.snapshots()).isPositive();
        // The rarest situation is reached by two seeds in a thousand, so other seeds may miss it.
        if (first == 1 && System.getProperty("raft.durable") == null && seeds >= ENOUGH_FOR_EVERYTHING) {
            // These are excuses that fewer seeds need, and no goals.
            assertThat(totals.reached().keySet())
                    .containsAll(EnumSet.complementOf(
                            EnumSet.of(Situation.HALT_BETWEEN_HISTORIES, Situation.SNAPSHOT_BEFORE_FIRST_RISE)));
        }
    }

    private static void replay(RunPlan plan) throws IOException {
        String html = System.getProperty("raft.html");
        Recording recording = html == null ? Recording.off() : new Recording(EVENTS_ON_A_PAGE);
        String broken = "";
        try {
            System.out.println(RandomRun.of(plan, recording));
        } catch (SimulationException failure) {
            broken = String.valueOf(failure.getMessage());
        }
        if (html != null) {
            recording.writeTo(html, broken);
        }
        assertThat(broken).as(() -> failureReport(plan)).isEmpty();
    }

    private static RunPlan plan(long seed) {
        return RunPlan.requested(name -> switch (name) {
                    case "raft.seed" -> String.valueOf(seed);
                    case "raft.durable" -> System.getProperty(name);
                    default -> null;
                })
                .orElseThrow();
    }

    private static void run(long seed, RunTotals totals, Set<Long> failures) {
        try {
            RandomRun.Report report = RandomRun.of(plan(seed));
            assertThat(report.acknowledged()).isPositive();
            totals.add(report);
        } catch (SimulationException broken) {
            failures.add(seed);
        }
    }

    /** Reports only a few failures, because most others have the same cause. */
    private static String failureReports(Set<Long> failed) {
        return failed.size() + " seeds failed: " + failed
                + failed.stream()
                        .limit(MAX_SHRUNK)
                        .map(seed -> failureReport(plan(seed)))
                        .collect(Collectors.joining());
    }

    private static String failureReport(RunPlan failing) {
        Shrinker.Result shrunk = Shrinker.shrink(failing, SHRINKING_RUNS);
        String events = RandomRun.failure(shrunk.plan())
                .map(SimulationException::getMessage)
                .orElse("");
        return String.format(
                "%n%s%nwhat is left of it after %d runs: %s%s%s%n",
                events, shrunk.runs(), shrunk.plan(), REPLAY, shrunk.plan().settings());
    }

    @Test
    void a_seed_always_gives_the_same_run() {
        RandomRun.Report first = RandomRun.of(42);

        assertThat(RandomRun.of(42)).isEqualTo(first);
        assertThat(RandomRun.of(43).traceHash()).isNotEqualTo(first.traceHash());
    }

    @Test
    @Tag("long")
    void another_jvm_gives_the_same_runs() throws IOException {
        Process other = new ProcessBuilder(
                        Jars.quickJava("-cp", System.getProperty("java.class.path"), TraceHashes.class.getName()))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();

        String printed = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(printed).isEqualTo(TraceHashes.text());
    }
}
