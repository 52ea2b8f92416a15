package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.node.route.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WaitBudgetTest {
    private record Stream(boolean isIdle, long sinceNanos) implements IdleConnectionCloser.Upgraded {}

    private final WaitBudget budget = new ConnectionLimit(100).waits();

    private List<WaitBudget.Slot> admit(String client, int count) {
        return IntStream.range(0, count).mapToObj(i -> budget.admit(client)).toList();
    }

    @Test
    void a_token_gets_nine_tenths_of_its_requests_and_leaves_room_for_another() {
        List<WaitBudget.Slot> slots = admit("web", 45);

        assertThatThrownBy(() -> budget.admit("web")).hasMessageContaining("'web'");
        admit("jobs", 1);
        slots.get(0).close();
        slots.get(0).close();
        admit("web", 1);
        assertThat(budget.usedRatio("web")).isOne();
    }

    @Test
    void a_full_node_names_the_largest_token_only_to_the_operator_and_for_a_minute() {
        admit("web", 40);
        admit("jobs", 30);
        admit("", 20);
        assertThat(budget.recentRefusal(System.nanoTime())).isEmpty();

        assertThatThrownBy(() -> budget.admit("jobs")).hasMessageNotContaining("web");

        assertThat(budget.refusals()).isOne();
        assertThat(budget.recentRefusal(System.nanoTime()).orElseThrow()).contains("'web'");
        assertThat(budget.recentRefusal(System.nanoTime() + TimeUnit.MINUTES.toNanos(1)))
                .isEmpty();
    }

    @Test
    void a_full_node_still_takes_some_further_watches_and_then_those_that_resume() {
        admit("", 90);

        budget.admitWatch("", 2 * (int) MemoryPlan.CONNECTION_BYTES, false);

        assertThatThrownBy(() -> budget.admitWatch("", 1, false)).isInstanceOf(ProblemException.class);
        budget.admit("", /* isResuming= */ true);
        budget.admitWatch("", 1, /* isResuming= */ true);
        assertThat(budget.refusals()).isOne();
    }

    @Test
    void only_an_idle_batch_stream_of_the_same_token_yields_to_its_waiter() {
        long longAgo = System.nanoTime() - TimeUnit.MINUTES.toNanos(1);
        List<String> closed = new ArrayList<>();
        budget.addStream("jobs", new Stream(true, longAgo), () -> closed.add("other"));
        budget.addStream("web", new Stream(false, longAgo), () -> closed.add("busy"));
        budget.addStream("web", new Stream(true, longAgo), () -> closed.add("idle"));

        admit("web", 44);

        assertThatThrownBy(() -> budget.admit("web")).isInstanceOf(ProblemException.class);
        assertThat(closed).containsExactly("idle");
        assertThat(budget.fitsStream("web")).isFalse();
        assertThat(budget.fitsStream("jobs")).isTrue();
    }
}
