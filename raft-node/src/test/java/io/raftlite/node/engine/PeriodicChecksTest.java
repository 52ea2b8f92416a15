package io.raftlite.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.threads.SerialTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeriodicChecksTest {
    private final Queue<Runnable> threads = new ConcurrentLinkedQueue<>();
    private final PeriodicChecks checks = new PeriodicChecks(threads::add);
    private final List<String> runs = new ArrayList<>();

    /** The test plays the role of the timer. */
    @BeforeEach
    void stop_the_timer() {
        checks.close();
        threads.clear();
    }

    @Test
    void groups_that_have_nothing_to_do_get_no_task() {
        for (int group = 0; group < 1_000; group++) {
            checks.add("idle", () -> false, () -> runs.add("idle"));
        }
        checks.add("due", () -> true, () -> runs.add("due"));

        checks.test();

        assertThat(threads).hasSize(1);
        threads.remove().run();
        assertThat(runs).containsExactly("due");
    }

    @Test
    void a_check_that_waits_for_a_thread_is_not_repeated_and_one_that_has_ended_never_runs() {
        SerialTask task = checks.add("due", () -> true, () -> runs.add("due"));
        checks.test();
        checks.test();
        threads.remove().run();

        checks.test();
        task.end();
        threads.remove().run();
        checks.test();

        assertThat(runs).containsExactly("due");
        assertThat(threads).isEmpty();
    }
}
