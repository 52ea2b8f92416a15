package io.raftlite.http;

import static io.raftlite.http.Messages.append;
import static io.raftlite.http.codec.Samples.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message;
import io.raftlite.http.link.SendQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Many groups send more than their link takes. */
class FullLinkTest {
    private static final Duration ELECTION = Duration.ofSeconds(1);
    private static final int GROUPS = 40;
    private static final int APPEND_BYTES = 100 << 10;
    private static final PeerBudgets BUDGETS = PeerBudgets.within(2 << 20);

    private record Group(TestNode leader, TestNode follower) {
        void send(long index, int bytes) {
            leader.send(append(leader, follower, index, command(index, new byte[bytes])));
        }

        List<Long> receivedBytes() {
            return follower.received.stream().map(SendQueue::bytes).toList();
        }
    }

    private final FakeNetwork network = new FakeNetwork();
    private final TestLinks here = new TestLinks(new Links("here", ELECTION, Security.NONE, real -> network, BUDGETS));
    private final TestLinks there = new TestLinks(new Links("there", ELECTION, Security.NONE, real -> network));
    private final List<Group> groups = new ArrayList<>();

    @BeforeEach
    void connect() throws Exception {
        network.other = there.links;
        for (int i = 0; i < GROUPS; i++) {
            Group group = new Group(new TestNode("A", here, "g" + i), new TestNode("B", there, "g" + i));
            group.leader.join(group.follower);
            group.follower.join(group.leader);
            group.send(1, 1);
            network.advance(Duration.ZERO);
            assertThat(group.follower.drain()).hasSize(1);
            groups.add(group);
        }
    }

    @AfterEach
    void stop() {
        here.close();
        there.close();
    }

    @Test
    void the_first_appends_of_all_groups_stay_within_the_limit() throws Exception {
        here.links.batch(() -> groups.forEach(group -> group.send(2, APPEND_BYTES)));
        network.advance(Duration.ZERO);

        long held = groups.stream()
                .flatMap(group -> group.receivedBytes().stream())
                .mapToLong(bytes -> bytes)
                .sum();
        long bufferBytes = 256 << 10;
        assertThat(held).isBetween(BUDGETS.waitingBytes(), BUDGETS.waitingBytes() + bufferBytes + 2 * APPEND_BYTES);
    }

    @Test
    void a_small_append_passes_a_full_link() throws Exception {
        Group last = groups.remove(GROUPS - 1);

        here.links.batch(() -> {
            groups.forEach(group -> group.send(2, APPEND_BYTES));
            last.send(2, 1_000);
        });
        network.advance(Duration.ZERO);

        assertThat(last.receivedBytes()).singleElement().matches(bytes -> bytes >= 1_000);
    }

    @Test
    void one_group_that_catches_up_leaves_capacity_for_the_others() throws Exception {
        here.links.batch(() -> {
            for (int index = 2; index < 40; index++) {
                groups.get(0).send(index, APPEND_BYTES);
            }
            groups.get(1).send(2, APPEND_BYTES);
        });
        network.advance(Duration.ZERO);

        assertThat(groups.get(1).receivedBytes()).singleElement().matches(bytes -> bytes >= APPEND_BYTES);
    }

    @Test
    void appends_after_a_dropped_one_have_no_entries_until_the_leader_goes_back() throws Exception {
        Group last = groups.get(GROUPS - 1);
        here.links.batch(() -> groups.forEach(group -> group.send(2, APPEND_BYTES)));
        network.advance(Duration.ZERO);

        for (long index : new long[] {3, 4, 2, 3}) {
            last.send(index, APPEND_BYTES);
        }
        network.advance(Duration.ZERO);

        assertThat(last.follower.received)
                .map(Message.AppendRequest.class::cast)
                .map(Message.AppendRequest::lastIndex)
                .containsExactly(2L, 3L, 2L, 3L);
        assertThat(last.receivedBytes()).map(bytes -> bytes > 0).containsExactly(false, false, true, true);
    }
}
