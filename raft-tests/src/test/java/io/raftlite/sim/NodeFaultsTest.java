package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.sim.NodeFailoverChecks.Election;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * Nodes with several groups, and random faults that hit whole nodes.
 *
 * <p>{@code -Draft.seed=N} runs one seed, and {@code -Draft.first=N} sets the first one. A run has many groups, so the long
 * search takes only one seed for every {@value #SCALE} of {@code -Draft.seeds=N}.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class NodeFaultsTest {
    private static final int SAMPLE = 1;
    private static final int SCALE = 100;
    private static final int SHRINKING_RUNS = 60;

    /** A seed with few groups. */
    private static final long SMALL = 6;

    private static final String REPLAY = "replay it: mvn -pl raft-tests -am verify -Dtest=NodeFaultsTest ";

    @Test
    void groups_keep_their_guarantees_under_faults_of_their_nodes() {
        search(SAMPLE);
    }

    @Test
    @Tag("long")
    @DisabledIfSystemProperty(named = "raft.seed", matches = ".+")
    @Tag("search")
    void groups_keep_their_guarantees_in_many_runs() {
        search(Math.max(1, Integer.getInteger("raft.seeds", 3_000) / SCALE));
    }

    @Test
    @Tag("long")
    void a_seed_that_failed_once_does_not_fail_again() {
        RunPlan plan = RunPlan.of(607);

        assertThat(MultiGroupRun.failure(plan)).as(() -> failureReport(plan)).isEmpty();
    }

    private static void search(int seeds) {
        Optional<RunPlan> only = RunPlan.requested(System::getProperty);
        if (only.isPresent()) {
            assertThat(MultiGroupRun.failure(only.get()))
                    .as(() -> failureReport(only.get()))
                    .isEmpty();
            return;
        }
        long first = Long.getLong("raft.first", 1);
        Queue<MultiGroupRun.Report> reports = new ConcurrentLinkedQueue<>();
        SortedSet<Long> failed = new ConcurrentSkipListSet<>();

        LongStream.range(first, first + seeds).parallel().forEach(seed -> {
            try {
                reports.add(MultiGroupRun.of(RunPlan.of(seed)));
            } catch (SimulationException broken) {
                failed.add(seed);
            }
        });

        System.out.println(summary(List.copyOf(reports)));
        assertThat(failed).as(() -> failureReport(RunPlan.of(failed.first()))).isEmpty();
    }

    private static String failureReport(RunPlan failing) {
        RunPlan shrunk =
                Shrinker.shrink(failing, MultiGroupRun::failure, SHRINKING_RUNS).plan();
        String events = MultiGroupRun.failure(shrunk)
                .map(SimulationException::getMessage)
                .orElse("");
        return events + System.lineSeparator() + shrunk + REPLAY + shrunk.settings();
    }

    private static String summary(List<MultiGroupRun.Report> reports) {
        List<Election> elections =
                reports.stream().flatMap(report -> report.elections().stream()).toList();
        return String.format(
                Locale.ROOT,
                "%d runs, %d groups, %d faults, %d events, %d writes, %d servers ended by another group;"
                        + " %d leaders lost in sleep, %d needed several terms, %d over two election timeouts, at most %d ms",
                reports.size(),
                reports.stream().mapToLong(MultiGroupRun.Report::groups).sum(),
                reports.stream().mapToLong(MultiGroupRun.Report::faults).sum(),
                reports.stream().mapToLong(MultiGroupRun.Report::events).sum(),
                reports.stream().mapToLong(MultiGroupRun.Report::acknowledged).sum(),
                reports.stream().mapToLong(MultiGroupRun.Report::sharedEnds).sum(),
                elections.size(),
                elections.stream().filter(one -> one.terms() > 1).count(),
                elections.stream()
                        .filter(one -> one.millis() > NodeFailoverChecks.MAX_TERM_TIME.toMillis())
                        .count(),
                elections.stream().mapToLong(Election::millis).max().orElse(0));
    }

    @Test
    void a_seed_always_gives_the_same_run() {
        MultiGroupRun.Report first = MultiGroupRun.of(RunPlan.of(SMALL));

        assertThat(MultiGroupRun.of(RunPlan.of(SMALL))).isEqualTo(first);
        assertThat(first.groups()).isGreaterThan(1);
        assertThat(first.elections()).isNotEmpty();
    }

    @Test
    void a_torn_write_of_one_group_ends_all_groups_of_its_node() {
        SimNodes nodes = new SimNodes();
        Simulation torn = nodes.add(Simulation.of(3).seed(1));
        Simulation other = nodes.add(Simulation.of(3).seed(2));
        nodes.each(group -> group.servers().forEach(SimServer::start));

        torn.server("B").storage().failNextWrite();
        nodes.run(Duration.ofSeconds(2), Long.MAX_VALUE);

        assertThat(other.servers())
                .filteredOn(SimServer::isRunning)
                .containsExactly(other.server("A"), other.server("C"));
    }

    @Test
    void a_leader_whose_end_nobody_reports_is_found() {
        Simulation group = quiescentGroup();
        SimServer leader = group.awaitLeader();

        group.network().drop(message -> message.envelope().from().equals(leader.id()));

        assertThatThrownBy(() -> NodeFailoverChecks.awaitSuccessor(group, leader))
                .hasMessageStartingWith("waited in vain until a sleeping group has another leader");
    }

    @Test
    void a_leader_whose_end_is_noticed_late_is_found() {
        Simulation group = quiescentGroup();
        SimServer leader = group.awaitLeader();

        leader.crash();
        group.servers().forEach(server -> server.pause(2 * NodeFailoverChecks.MAX_TERM_TIME.toNanos()));

        assertThatThrownBy(() -> NodeFailoverChecks.awaitSuccessor(group, leader))
                .hasMessageStartingWith("a sleeping group has another leader too late");
    }

    private static Simulation quiescentGroup() {
        Simulation group =
                Simulation.of(3).config(config -> config.sleeps(true)).start();
        group.awaitUntil("all members sleep", group::isQuiescent);
        return group;
    }
}
