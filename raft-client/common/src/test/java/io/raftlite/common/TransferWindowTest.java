package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TransferWindowTest {
    private final TransferWindow window = new TransferWindow(4, 16);

    /** Returns the size after many chunks. */
    private int transfer(long distanceMillis, long chunkMillis) {
        for (int i = 0; i < 500; i++) {
            window.onRound(1_000_000 * Math.max(distanceMillis + chunkMillis, window.size() * chunkMillis));
        }
        return window.size();
    }

    @Test
    void a_long_link_is_filled_again_after_a_refusal() {
        assertThat(transfer(200, 5)).isEqualTo(16);

        window.onRefusal();

        assertThat(window.size()).isEqualTo(8);
        assertThat(transfer(200, 5)).isEqualTo(16);
    }

    @Test
    void a_busy_node_nearby_gets_the_usual_chunks() {
        assertThat(transfer(0, 5)).isEqualTo(4);
    }

    @Test
    void a_link_of_one_megabit_gets_one_chunk_at_a_time() {
        assertThat(transfer(20, 2_100)).isOne();
    }

    @Test
    void a_full_window_shrinks_when_its_chunks_begin_to_queue() {
        assertThat(transfer(200, 5)).isEqualTo(16);

        assertThat(transfer(200, 100)).isEqualTo(6);
    }
}
