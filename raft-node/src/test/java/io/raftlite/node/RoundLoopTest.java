package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class RoundLoopTest {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private RoundLoop loop() {
        return new RoundLoop("test-loop", round -> {
            try {
                round.run();
            } finally {
                events.add("output");
            }
        });
    }

    @Test
    void a_group_that_becomes_ready_in_a_round_waits_until_the_output_of_that_round_has_left() {
        try (RoundLoop loop = loop()) {
            loop.execute(() -> {
                events.add("first");
                loop.execute(() -> events.add("second"));
                loop.execute(() -> done.complete(null));
            });

            done.join();
            assertThat(events).startsWith("first", "output", "second");
        }
    }

    @Test
    void a_step_that_fails_does_not_stop_the_other_groups() {
        try (RoundLoop loop = loop()) {
            loop.execute(() -> {
                loop.execute(() -> {
                    throw new OutOfMemoryError("in one group");
                });
                loop.execute(() -> {
                    events.add("other");
                    done.complete(null);
                });
            });

            done.join();
            assertThat(events).contains("other");
        }
    }

    @Test
    void a_closed_loop_runs_the_steps_that_wait_and_takes_no_more() {
        RoundLoop loop = loop();
        loop.execute(() -> {
            loop.execute(() -> done.complete(null));
            loop.close();
        });

        done.join();
        assertThatThrownBy(() -> loop.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
