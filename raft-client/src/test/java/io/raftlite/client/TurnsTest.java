package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final Turns turns = new Turns((nanos, task) -> timers.add(task));
    private final List<Integer> begunLater = new ArrayList<>();

    /** Asks for turns with the numbers from 0 on, and returns how many begin at once. */
    private long ask(int count) {
        return IntStream.range(0, count)
                .filter(i -> turns.begin(() -> begunLater.add(i)))
                .count();
    }

    private void overload() {
        ask(1);
        turns.end(true);
    }

    @Test
    void a_node_that_keeps_up_gets_all_requests_at_once() {
        assertThat(ask(1_000)).isEqualTo(1_000);
        assertThat(timers).isEmpty();
    }

    @Test
    void the_groups_of_a_busy_node_take_turns_in_their_order() {
        overload();
        assertThat(ask(20)).isEqualTo(8);

        turns.end(true);
        turns.end(true);

        assertThat(begunLater).containsExactly(8, 9);
    }

    @Test
    void the_limit_falls_by_one_with_each_late_answer_and_rises_with_each_other() {
        ask(30);
        turns.end(true);
        assertThat(ask(5)).isZero();

        turns.end(true);
        assertThat(begunLater).isEmpty();
        turns.end(false);
        assertThat(begunLater).containsExactly(0, 1);
    }

    @Test
    void groups_that_hang_do_not_keep_the_others_waiting() {
        overload();
        ask(30);

        timers.remove().run();
        assertThat(begunLater).hasSize(8);
        timers.remove().run();
        assertThat(begunLater).hasSize(22);
        assertThat(timers).isEmpty();
    }

    @Test
    void the_limit_stays_while_requests_end() {
        overload();
        ask(30);
        turns.end(true);

        timers.remove().run();

        assertThat(begunLater).containsExactly(8);
    }

    @Test
    void all_go_on_when_a_request_fails() {
        overload();
        ask(30);

        turns.fail();

        assertThat(begunLater).hasSize(22);
    }

    @Test
    void a_batch_is_late_by_the_best_time_of_its_own_group_and_by_its_size() {
        Turns.Pace pace = new Turns.Pace();

        assertThat(pace.isLate(50_000, 1)).as("far away").isFalse();
        assertThat(pace.isLate(140_000, 1)).isFalse();
        assertThat(pace.isLate(200_000, 1)).isTrue();
        assertThat(pace.isLate(500_000, 10)).as("a slow state machine").isFalse();
    }

    @Test
    void a_group_that_has_become_slower_for_good_is_not_late_for_ever() {
        Turns.Pace pace = new Turns.Pace();
        pace.isLate(1_000, 1);
        assertThat(pace.isLate(10_000, 1)).isTrue();

        IntStream.range(0, 1_000).forEach(i -> pace.isLate(10_000, 1));

        assertThat(pace.isLate(10_000, 1)).isFalse();
    }
}
