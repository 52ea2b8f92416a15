package io.raftlite.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallSlotsTest {
    private final List<String> started = new ArrayList<>();
    private CallSlots slots = new CallSlots(12, true);

    private CallSlots.Slot call(int port, String group) {
        URI address = URI.create("http://localhost:" + port + "/groups/" + group);
        CallSlots.Slot slot = new CallSlots.Slot(address, group, () -> started.add(group));
        slots.acquire(slot);
        return slot;
    }

    private List<CallSlots.Slot> callOfEachGroup(int groups) {
        return IntStream.range(0, groups).mapToObj(i -> call(1, "g" + i)).toList();
    }

    @Test
    void calls_beyond_the_limit_start_in_order_as_others_end() {
        List<CallSlots.Slot> all = callOfEachGroup(20);
        assertThat(started).hasSize(12);

        slots.release(all.get(3));
        slots.release(all.get(3));

        assertThat(started).hasSize(13).endsWith("g12");
    }

    @Test
    void slow_groups_leave_slots_to_the_others() {
        for (String slow : List.of("a", "b", "c")) {
            IntStream.range(0, 50).forEach(i -> call(1, slow));
        }

        call(1, "quick");

        assertThat(started).endsWith("quick").filteredOn("a"::equals).hasSize(6);
    }

    @Test
    void a_node_that_hangs_takes_no_slot_from_calls_to_another() {
        callOfEachGroup(20);

        call(2, "elsewhere");

        assertThat(started).endsWith("elsewhere");
    }

    @Test
    void only_a_call_that_waits_can_be_withdrawn() {
        List<CallSlots.Slot> all = callOfEachGroup(14);

        assertThat(slots.withdraw(all.get(0))).isFalse();
        assertThat(slots.withdraw(all.get(12))).isTrue();
        slots.release(all.get(0));

        assertThat(started).endsWith("g11", "g13");
    }

    @Test
    void a_plain_node_uses_all_slots() {
        slots = new CallSlots(12, false);

        IntStream.range(0, 50).forEach(i -> call(1, "plain"));

        assertThat(started).hasSize(12);
    }
}
