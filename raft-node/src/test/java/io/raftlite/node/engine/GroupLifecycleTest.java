package io.raftlite.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GroupLifecycleTest {
    private final GroupLifecycle lifecycle = new GroupLifecycle();

    @Test
    void asking_a_running_group_for_the_cause_leaves_no_callback() {
        int callbacks = lifecycle.stopped().getNumberOfDependents();

        assertThat(lifecycle.cause()).isEmpty();

        assertThat(lifecycle.stopped().getNumberOfDependents()).isEqualTo(callbacks);
    }

    @Test
    void a_halted_group_keeps_its_cause_when_it_is_closed() {
        Throwable cause = new IllegalStateException("broken");

        lifecycle.halt(cause);
        lifecycle.close();

        assertThat(lifecycle.cause()).containsSame(cause);
    }
}
