package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.RaftException;
import io.raftlite.node.calls.OutOfResourceErrors;
import io.raftlite.node.kv.EquivalentCommands;
import io.raftlite.node.kv.OldLoad;
import io.raftlite.node.route.Problem;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StoreCapacityTest {
    private final AtomicLong all = new AtomicLong();
    private final StoreCapacity capacity = new StoreCapacity("A", () -> 1_000, all);

    private static ByteBuffer command(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void store_that_is_too_large_may_shrink_and_is_replicated_but_does_not_grow() {
        capacity.holds(1_001);

        assertThat(capacity.isFull()).isTrue();
        for (String growing : List.of("SET a=1", "update a=1", "CAS a 1 2", "INCR a")) {
            assertThatThrownBy(() -> capacity.requireCapacity(command(growing)))
                    .isInstanceOfSatisfying(
                            RaftException.Overloaded.class,
                            refusal -> assertThat(Problem.of(refusal)).isEqualTo(Problem.MEMORY_FULL));
        }
        for (String other : List.of("DEL a b", "a note")) {
            assertThatCode(() -> capacity.requireCapacity(command(other))).doesNotThrowAnyException();
        }
        assertThatCode(() -> capacity.requireCapacity(OldLoad.end(1, 0))).doesNotThrowAnyException();
        assertThatCode(() -> capacity.requireCapacity(EquivalentCommands.of(Step.of(Action.DELETE_PREFIX, "a"))))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> capacity.requireCapacity(EquivalentCommands.of(Step.set("a b", "1"))))
                .isInstanceOf(RaftException.Overloaded.class);
    }

    @Test
    void it_accepts_writes_again_once_a_twentieth_is_free() {
        capacity.holds(1_001);

        capacity.holds(951);
        assertThat(capacity.isFull()).isTrue();
        capacity.holds(950);
        assertThat(capacity.isFull()).isFalse();
        capacity.holds(1_000);
        assertThat(capacity.isFull()).isFalse();
    }

    @Test
    void the_smallest_member_counts_as_long_as_it_is_one() {
        capacity.holds(500);

        capacity.limitOfOthers(400);
        assertThat(capacity.isFull()).isTrue();
        capacity.limitOfOthers(Long.MAX_VALUE);
        assertThat(capacity.isFull()).isFalse();
        assertThat(capacity.ownLimitBytes()).isEqualTo(1_000);
    }

    @Test
    void a_node_is_too_small_only_if_the_store_exceeds_its_limit_and_the_voters_have_a_larger_one() {
        capacity.holds(1_000);
        assertThat(capacity.isTooSmall()).isFalse();

        capacity.holds(1_200);
        assertThat(capacity.isTooSmall()).isTrue();
        capacity.limitOfVoters(5_000);
        assertThat(capacity.isTooSmall()).isTrue();
        assertThat(capacity.isFull()).isFalse();

        capacity.limitOfVoters(1_010);
        assertThat(capacity.isTooSmall()).isFalse();
    }

    @Test
    void a_store_refuses_to_grow_as_soon_as_the_other_stores_have_taken_the_memory() {
        ByteBuffer set = ByteBuffer.wrap("SET x=1".getBytes(StandardCharsets.UTF_8));
        capacity.requireCapacity(set);

        new StoreCapacity("B", () -> 1_000, all).holds(1_001);

        assertThatThrownBy(() -> capacity.requireCapacity(set)).isSameAs(OutOfResourceErrors.MEMORY);
    }

    @Test
    void stores_of_one_process_share_its_memory() {
        StoreCapacity other = new StoreCapacity("B", () -> 1_000, all);
        capacity.holds(300);

        other.holds(800);
        capacity.limitOfOthers(Long.MAX_VALUE);
        other.limitOfOthers(Long.MAX_VALUE);

        assertThat(capacity.ownLimitBytes()).isEqualTo(200);
        assertThat(other.ownLimitBytes()).isEqualTo(700);
        assertThat(capacity.isFull()).isTrue();
        assertThat(other.isFull()).isTrue();

        other.release();
        other.holds(900);
        capacity.limitOfOthers(Long.MAX_VALUE);

        assertThat(capacity.ownLimitBytes()).isEqualTo(1_000);
        assertThat(capacity.isFull()).isFalse();
    }
}
