package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.RaftException;
import io.raftlite.node.http.Problem;
import io.raftlite.node.kv.Load;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StoreRoomTest {
    private final AtomicLong all = new AtomicLong();
    private final StoreRoom room = new StoreRoom("A", 1_000, all);

    private static ByteBuffer command(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void store_that_is_too_large_may_shrink_and_is_replicated_but_does_not_grow() {
        room.holds(1_001);

        assertThat(room.isFull()).isTrue();
        for (String growing : List.of("SET a=1", "update a=1", "CAS a 1 2", "INCR a")) {
            assertThatThrownBy(() -> room.requireRoom(command(growing)))
                    .isInstanceOfSatisfying(RaftException.Overloaded.class, refusal -> assertThat(Problem.of(refusal))
                            .isEqualTo(Problem.MEMORY_FULL));
        }
        for (String other : List.of("DEL a b", "a note")) {
            assertThatCode(() -> room.requireRoom(command(other))).doesNotThrowAnyException();
        }
        assertThatCode(() -> room.requireRoom(Load.end(1, 0))).doesNotThrowAnyException();
    }

    @Test
    void it_has_room_again_once_a_twentieth_is_free() {
        room.holds(1_001);

        room.holds(951);
        assertThat(room.isFull()).isTrue();
        room.holds(950);
        assertThat(room.isFull()).isFalse();
        room.holds(1_000);
        assertThat(room.isFull()).isFalse();
    }

    @Test
    void the_smallest_member_counts_as_long_as_it_is_one() {
        room.holds(500);

        room.limitOfOthers(400);
        assertThat(room.isFull()).isTrue();
        room.limitOfOthers(Long.MAX_VALUE);
        assertThat(room.isFull()).isFalse();
        assertThat(room.ownLimitBytes()).isEqualTo(1_000);
    }

    @Test
    void a_node_is_too_small_only_if_the_store_exceeds_its_limit_and_the_voters_have_a_larger_one() {
        room.holds(1_000);
        assertThat(room.isTooSmall()).isFalse();

        room.holds(1_200);
        assertThat(room.isTooSmall()).isTrue();
        room.limitOfVoters(5_000);
        assertThat(room.isTooSmall()).isTrue();
        assertThat(room.isFull()).isFalse();

        room.limitOfVoters(1_010);
        assertThat(room.isTooSmall()).isFalse();
    }

    @Test
    void a_process_has_room_for_a_store_that_leaves_some_of_its_heap() {
        assertThat(StoreRoom.ofHeap("A").ownLimitBytes())
                .isPositive()
                .isLessThan(Runtime.getRuntime().maxMemory() / 10 * 9);
    }

    @Test
    void stores_of_one_process_share_its_memory() {
        StoreRoom other = new StoreRoom("B", 1_000, all);
        room.holds(300);

        other.holds(800);
        room.limitOfOthers(Long.MAX_VALUE);
        other.limitOfOthers(Long.MAX_VALUE);

        assertThat(room.ownLimitBytes()).isEqualTo(200);
        assertThat(other.ownLimitBytes()).isEqualTo(700);
        assertThat(room.isFull()).isTrue();
        assertThat(other.isFull()).isTrue();

        other.release();
        other.holds(900);
        room.limitOfOthers(Long.MAX_VALUE);

        assertThat(room.ownLimitBytes()).isEqualTo(1_000);
        assertThat(room.isFull()).isFalse();
    }
}
