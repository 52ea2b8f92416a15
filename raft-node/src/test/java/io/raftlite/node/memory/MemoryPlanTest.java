package io.raftlite.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.http.ByteBudget;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.memory.MemoryPlan.Part;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryPlanTest {
    @ParameterizedTest
    @ValueSource(longs = {56, 64, 128, 256, 8 << 10})
    void all_limits_together_fit_into_the_heap(long mebibytes) {
        long heap = mebibytes << 20;
        // Collectors differ in the size of the old generation.
        for (long old : new long[] {heap / 2, heap / 3 * 2, heap}) {
            MemoryPlan plan = new MemoryPlan(heap, old);

            long parts = Arrays.stream(Part.values()).mapToLong(plan::bytes).sum();

            assertThat(MemoryPlan.PROGRAM_BYTES + plan.storeBytes() + parts).isBetween(heap / 4 * 3, heap / 8 * 7);
            assertThat(plan.warning()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {16, 56, 64})
    void the_largest_command_of_a_client_with_a_token_fits_into_the_smallest_heap(long mebibytes) {
        MemoryPlan plan = new MemoryPlan(mebibytes << 20, mebibytes << 20);

        ByteBudget.Share body =
                ByteBudget.within(plan.bytes(Part.REQUESTS)).part().open("client");

        assertThat(body.take(Calls.MAX_COMMAND_BYTES + (64 << 10))).isTrue();
    }

    @Test
    void a_store_gets_as_much_as_in_earlier_releases() {
        assertThat(new MemoryPlan(64 << 20, 64 << 20).storeBytes()).isEqualTo(14_913_080);
        assertThat(new MemoryPlan(256 << 20, 256 << 20).storeBytes()).isEqualTo(100_104_055);
    }

    @Test
    void a_heap_below_the_minimum_gets_a_warning() {
        assertThat(new MemoryPlan(48 << 20, 48 << 20).warning())
                .hasValueSatisfying(warning -> assertThat(warning).contains("48 MiB", "-Xmx64m"));
    }
}
