package io.raftlite;

import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which applied entries a leader keeps in memory, and which in its log. */
class AppliedEntriesTest {
    /** Ten such commands fit into the cache. */
    private static final String COMMAND = "x".repeat(100_000);

    private final TestServer leader =
            TestServer.leader(TestServer.settings().logCacheBytes(1 << 20).build(), 3);

    @Test
    void entries_that_a_responsive_peer_lacks_stay_in_memory() {
        write(8, C);

        reconnectB();

        assertThat(leader.loads).isEmpty();
        assertThat(leader.status().peers().get(0).matchIndex()).isEqualTo(9);
    }

    @Test
    void a_silent_peer_keeps_no_entries_in_memory() {
        write(8, C);
        leader.live(Duration.ofSeconds(1), C);

        reconnectB();

        assertThat(leader.loads).extracting(Ready.Load::from).containsExactly(2L);
    }

    @Test
    void a_snapshot_leaves_as_many_entries_in_the_log_as_fit_into_the_cache() {
        write(30, B, C);

        leader.raft.snapshotTaken(leader.raft.snapshotAt(31, 0).orElseThrow());
        leader.endIteration();

        assertThat(leader.compactions).isEqualTo(List.of(21L));
    }

    @Test
    void a_follower_keeps_durable_entries_in_memory_until_it_has_applied_them() {
        TestServer follower = TestServer.of(leader.config, 3, 1, NodeId.NONE);
        List<Entry> entries = LongStream.rangeClosed(1, 3)
                .mapToObj(index -> Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, TestServer.bytes(COMMAND)))
                .toList();
        follower.receive(new Message.AppendRequest(follower.from(B), 1, EntryId.ZERO, entries, 0, 0));
        follower.persistAll();

        follower.receive(new Message.AppendRequest(follower.from(B), 1, new EntryId(3, 1), List.of(), 3, 0));

        assertThat(follower.applied).flatMap(Ready.Apply::entries).isEqualTo(entries);
    }

    private void write(int commands, NodeId... peers) {
        for (int i = 1; i <= commands; i++) {
            leader.propose(i, COMMAND);
            leader.runUntilIdle(peers);
        }
    }

    private void reconnectB() {
        leader.raft.disconnected(B);
        leader.live(Duration.ofMillis(200), B, C);
    }
}
