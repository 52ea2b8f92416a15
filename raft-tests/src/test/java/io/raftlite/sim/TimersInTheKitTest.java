package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.VisibilityQueue.Bug;
import io.raftlite.typed.Codec;
import io.raftlite.typed.TypedMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test kit passes a correct queue with visibility timeouts of minutes and days, and finds the bugs of others. */
class TimersInTheKitTest {
    private static final int SEEDS = Integer.getInteger("raft.timers.seeds", 10);
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong queriedMillis = new AtomicLong();

    private ByteBuffer command(Lots random, List<CommandResult> earlier) {
        if (!earlier.isEmpty()
                && VisibilityQueue.result(earlier.get(earlier.size() - 1)) == VisibilityQueue.ACKNOWLEDGED) {
            acknowledged.incrementAndGet();
        }
        return VisibilityQueue.command(random, earlier);
    }

    private VisibilityQueue queue(Bug bug) {
        return new VisibilityQueue(bug) {
            @Override
            protected Long query(long nowMillis, Command any) {
                queriedMillis.accumulateAndGet(nowMillis, Math::max);
                return super.query(nowMillis, any);
            }
        };
    }

    private StateMachineContract contract(Supplier<StateMachine> queue) {
        return StateMachineContract.of(queue)
                .commandsFromResults(this::command)
                .queriesFromResults(VisibilityQueue::command)
                .timedInvariant("timeouts", VisibilityQueue.class, VisibilityQueue::keepsTimeouts);
    }

    private ClusterSimulation cluster(Supplier<StateMachine> queue) {
        return ClusterSimulation.of(queue)
                .commandsFromResults(this::command)
                .queriesFromResults(VisibilityQueue::command)
                .timedInvariant("timeouts", VisibilityQueue.class, VisibilityQueue::keepsTimeouts);
    }

    @Test
    void correct_queue_keeps_the_contract_for_days_with_receipts_that_match() {
        contract(() -> queue(Bug.NONE)).seeds(1, SEEDS).check();

        assertThat(acknowledged).hasValueGreaterThan(10);
        assertThat(queriedMillis).hasValueGreaterThan(3 * DAY_MILLIS);
    }

    @Test
    @Tag("long")
    void correct_queue_survives_faults_for_days_with_receipts_that_match() {
        ClusterSimulation.Report report =
                cluster(() -> queue(Bug.NONE)).seeds(1, SEEDS).run();

        assertThat(report.timers()).isGreaterThan(3L * SEEDS);
        assertThat(acknowledged).hasValueGreaterThan(10);
        assertThat(queriedMillis).hasValueGreaterThan(3 * DAY_MILLIS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NEVER_SCHEDULED     | the next timer is none           | the next timer is none
            SCHEDULED_LATE      | does not hold at the log time    | does not hold at the log time
            SCHEDULED_EARLY     | a timer removes its deadline     | a timer removes its deadline
            NOT_REMOVED         | a timer removes its deadline     | a timer removes its deadline
            LOST_IN_RESTORE     | differ in their timers           | differ in their timers
            EXPIRES_EARLY       | does not hold at the log time    | does not hold at the log time
            TIMER_CHANGES_STATE | scheduledCommand changes nothing | state
            TIMER_THROWS        | scheduledCommand throws nothing  | scheduledCommand throws nothing
            """)
    @Tag("long")
    void broken_timeout_is_found_alone_and_in_a_cluster(Bug bug, String alone, String inCluster) {
        assertFails(contract(() -> queue(bug))::check, alone);
        assertFails(cluster(() -> queue(bug))::run, inCluster);
    }

    @Test
    void timer_that_ignores_its_cancellation_by_a_command_in_flight_is_found() {
        assertFails(contract(() -> queue(Bug.EXPIRES_UNCHECKED))::check, "does not hold at the log time");
    }

    @Test
    void timer_that_differs_between_machines_is_found() {
        AtomicLong machines = new AtomicLong();

        assertFails(
                withTimer(() -> new ScheduledCommand<>(
                        Long.MAX_VALUE - machines.incrementAndGet(), command(new Lots(1, "timer"), List.of())))::check,
                "timers are deterministic");
    }

    @Test
    void timer_with_an_invalid_command_is_found() {
        assertFails(
                withTimer(() -> new ScheduledCommand<>(5, ByteBuffer.allocate(0)))::check,
                "validate accepts the command of a timer");
    }

    private static StateMachineContract withTimer(Supplier<ScheduledCommand<ByteBuffer>> timers) {
        return StateMachineContract.of(() -> new ForwardingDatabase(new SqliteVisibilityQueue()) {
                    private final ScheduledCommand<ByteBuffer> timer = timers.get();

                    @Override
                    public Optional<ScheduledCommand<ByteBuffer>> scheduledCommand(ApplyContext last) {
                        return Optional.of(timer);
                    }
                })
                .commandsFromResults(VisibilityQueue::command);
    }

    @Test
    @Tag("long")
    void machine_without_timers_is_idle_for_days_on_request() {
        StateMachineContract.of(() -> queue(Bug.NEVER_SCHEDULED))
                .commandsFromResults(this::command)
                .queriesFromResults(this::command)
                .maxIdle(Duration.ofDays(7))
                .seeds(1, 3)
                .check();
        assertThat(queriedMillis.getAndSet(0)).isGreaterThan(DAY_MILLIS);

        ClusterSimulation.of(() -> queue(Bug.NEVER_SCHEDULED))
                .commandsFromResults(this::command)
                .queriesFromResults(this::command)
                .maxIdle(Duration.ofDays(7))
                .seeds(1, SEEDS / 3)
                .run();
        assertThat(queriedMillis).hasValueGreaterThan(DAY_MILLIS);
    }

    @Test
    @Tag("long")
    void earlier_version_needs_no_timers() {
        assertThatNoException()
                .isThrownBy(cluster(() -> queue(Bug.NONE))
                        .upgradedFrom(() -> queue(Bug.NEVER_SCHEDULED))
                        .seeds(1, SEEDS / 3)::run);
    }

    @Test
    @Tag("long")
    void periodic_timer_lets_a_check_end() {
        ByteBuffer nothing = new Ticker().commands().encode(0L);

        StateMachineContract.of(Ticker::new)
                .commands(random -> nothing)
                .seeds(1, 3)
                .check();
        ClusterSimulation.Report report = ClusterSimulation.of(Ticker::new)
                .commands(random -> nothing)
                .maxIdle(Duration.ofDays(1))
                .seeds(1, SEEDS / 3)
                .run();

        assertThat(report.timers()).isPositive();
    }

    /** Has a timer for every 200 ms of log time, and leaves none out. */
    private static final class Ticker extends TypedMachine<Long, Long, Long> {
        private long nextMillis;

        @Override
        protected Long apply(Long stepMillis) {
            nextMillis += stepMillis;
            return nextMillis;
        }

        @Override
        protected Optional<ScheduledCommand<Long>> nextTimer() {
            return Optional.of(new ScheduledCommand<>(nextMillis, 200L));
        }

        @Override
        protected Long state() {
            return nextMillis;
        }

        @Override
        protected void restore(Long state) {
            nextMillis = state;
        }
    }

    @Test
    @Tag("long")
    void queue_in_a_database_passes_with_views_that_need_the_time() {
        int seeds = 2 + SEEDS / 50;

        contract(SqliteVisibilityQueue::new).seeds(1, seeds).check();
        ClusterSimulation.Report report =
                cluster(SqliteVisibilityQueue::new).seeds(1, seeds).run();

        assertThat(report.timers()).isPositive();
        assertThat(report.served()).isPositive();
    }

    @Test
    @Tag("long")
    void database_that_loses_its_timer_when_it_is_opened_again_is_found() {
        Supplier<StateMachine> queue = () -> new SqliteVisibilityQueue(Bug.LOST_IN_RESTORE);

        assertFails(contract(queue)::check, "differ in their timers");
        assertFails(cluster(queue)::run, "differ in their timers");
    }

    @Test
    @Tag("long")
    void timers_fire_once_under_all_faults() {
        Codec<Alarms.Command> commands = new Alarms().commands();

        ClusterSimulation.Report report = ClusterSimulation.of(Alarms::new)
                .commands(random -> commands.encode(new Alarms.Schedule(random.between(0, 60_000))))
                .invariant(
                        "no timer is early",
                        Alarms.class,
                        alarms -> alarms.state().lateMillis().stream().allMatch(late -> late >= 0))
                .seeds(1, SEEDS / 3)
                .run();

        assertThat(report.timers()).isPositive();
    }

    private static void assertFails(Runnable check, String rule) {
        assertThatThrownBy(check::run)
                .isInstanceOfSatisfying(
                        SimulationException.class,
                        failure -> assertThat(
                                        failure.getMessage().lines().findFirst().orElseThrow())
                                .contains(rule));
    }
}
