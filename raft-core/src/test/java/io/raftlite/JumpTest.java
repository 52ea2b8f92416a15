package io.raftlite;

import static io.raftlite.TestServer.A;
import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static io.raftlite.TestServer.D;
import static io.raftlite.TestServer.E;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Message.AppendRequest;
import io.raftlite.Message.AppendResponse;
import io.raftlite.Message.InstallSnapshot;
import io.raftlite.Message.VoteRequest;
import io.raftlite.Message.VoteResponse;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class JumpTest {
    private static final long TARGET = 5_000_000;
    private static final Jump JUMP = new Jump(new EntryId(2, 1), TARGET);

    /** Returns a follower whose log ends with an announcement of term 1 that it does not know to be committed. */
    private static TestServer announced() {
        SnapshotMeta birth = SnapshotMeta.birth(Configuration.ofVoters(List.of(A, B, C)));
        List<Entry> entries = List.of(TestServer.entry(1, 1), JUMP.toEntry(JUMP.announcement(), 0));
        return TestServer.of(TestServer.settings().build(), new HardState(1, NodeId.NONE), birth, entries);
    }

    private static TestServer jumped() {
        TestServer follower = announced();
        follower.receive(new AppendRequest(follower.from(B), 1, JUMP.announcement(), List.of(), 2, 0));
        takeSnapshot(follower);
        var _ = follower.sent();
        return follower;
    }

    /** Does what a driver does when the core asks for the snapshot of a jump. */
    static void takeSnapshot(TestServer server) {
        server.persistAll();
        server.endIteration();
        long index = server.raft.snapshotIndex(server.status().appliedIndex());
        server.raft.snapshotTaken(server.raft.snapshotAt(index, 0).orElseThrow());
        server.endIteration();
        server.persistAll();
    }

    private static Entry lastEntry(TestServer server) {
        List<Entry> entries = server.writes.stream()
                .flatMap(write -> write.entries().stream())
                .toList();
        return entries.get(entries.size() - 1);
    }

    @Test
    void the_next_command_is_above_the_index_and_the_time_and_no_entry_fills_the_gap() {
        TestServer leader = TestServer.leader(3);
        leader.runUntilIdle(B, C);

        leader.raft.jump(1, TARGET, 77_000);
        leader.endIteration();
        leader.runUntilIdle(B, C);
        takeSnapshot(leader);
        leader.propose(2, "x");

        assertThat(lastEntry(leader).index()).isEqualTo(TARGET + 2);
        assertThat(lastEntry(leader).timeMillis()).isEqualTo(77_000);
        assertThat(leader.writes.stream().flatMap(write -> write.entries().stream()))
                .hasSizeLessThan(6);
    }

    @Test
    void a_log_that_is_above_the_index_only_raises_its_time() {
        TestServer leader = TestServer.leader(3);
        long before = leader.status().lastIndex();

        leader.raft.jump(1, 1, 77_000);
        leader.raft.jump(2, 1, 5);
        leader.propose(3, "x");

        assertThat(lastEntry(leader).index()).isEqualTo(before + 3);
        assertThat(lastEntry(leader).timeMillis()).isEqualTo(77_000);
    }

    @Test
    void a_follower_refuses_to_jump_and_to_repair() {
        TestServer follower = TestServer.of(3, 1, NodeId.NONE, 1);

        follower.raft.jump(1, TARGET, 0);
        follower.raft.repair(2, new RepairStep(RepairStep.Kind.BAR, C, 0, false));
        follower.endIteration();

        assertThat(follower.failure(1)).isInstanceOf(RaftException.NotLeader.class);
        assertThat(follower.failure(2)).isInstanceOf(RaftException.NotLeader.class);
    }

    @Test
    void a_recovered_log_is_jumping_only_if_it_ends_with_the_announcement() {
        SnapshotMeta birth = SnapshotMeta.birth(Configuration.ofVoters(List.of(B, C)));
        List<Entry> entries = List.of(TestServer.entry(1, 1), JUMP.toEntry(JUMP.announcement(), 0));

        for (int last = 1; last <= 2; last++) {
            RecoveredState log = new RecoveredState(
                    new HardState(1, NodeId.NONE),
                    0,
                    birth,
                    List.of(),
                    List.of(new EntryId(1, 1)),
                    last,
                    entries.subList(0, last));

            assertThat(log.isJumping()).isEqualTo(last == 2);
        }
    }

    @Test
    void a_leader_appends_no_command_and_no_configuration_in_the_gap() {
        TestServer leader = TestServer.leader(3);
        leader.runUntilIdle(B, C);
        leader.raft.jump(1, TARGET, 0);
        leader.endIteration();
        leader.runUntilIdle(B, C);

        leader.propose(2, "x");
        leader.change(3, new ConfigurationChange.Remove(C));

        assertThat(leader.failure(2)).isInstanceOf(RaftException.Overloaded.class);
        assertThat(leader.failure(3)).isInstanceOf(RaftException.Overloaded.class);
    }

    @Test
    void no_snapshot_is_due_before_the_announcement_is_applied_and_none_replaces_it_afterwards() {
        TestServer follower = announced();
        assertThat(follower.raft.snapshotAt(TARGET, 0)).isEmpty();

        follower.receive(new AppendRequest(follower.from(B), 1, JUMP.announcement(), List.of(), 2, 0));

        assertThat(follower.raft.snapshotIndex(1)).isEqualTo(1);
        assertThat(follower.raft.snapshotAt(2, 0)).isEmpty();
        assertThat(follower.raft.snapshotAt(TARGET, 0).map(SnapshotMeta::last)).contains(JUMP.target());
    }

    @Test
    void the_next_leader_finishes_the_jump_and_confirms_reads_only_after_an_entry_beyond_it() {
        TestServer leader = announced().elected();
        leader.persistAll();
        leader.raft.read(1);
        leader.endIteration();
        leader.runUntilIdle(B, C);
        assertThat(leader.status().commitIndex()).as("without the repetition").isEqualTo(2);

        takeSnapshot(leader);

        assertThat(leader.installed).extracting(SnapshotMeta::last).containsExactly(JUMP.target());
        assertThat(lastEntry(leader).id()).isEqualTo(new EntryId(TARGET + 1, 2));
        assertThat(leader.results).contains(new Ready.ReadConfirmed(1, TARGET + 1));
    }

    /** Returns a leader that has committed an announcement, and has not written its snapshot. */
    private static TestServer jumping(int size) {
        TestServer leader = TestServer.leader(size);
        leader.raft.jump(1, TARGET, 0);
        leader.endIteration();
        leader.runUntilIdle(B, C, D, E);
        return leader;
    }

    /** Lets time pass while all peers respond, and some report that they have jumped. */
    private static void live(TestServer leader, Duration time, NodeId... jumped) {
        for (long millis = 0; millis < time.toMillis() && leader.status().isLeader(); millis += 100) {
            for (Message.Heartbeat heartbeat : leader.sent(Message.Heartbeat.class)) {
                long applied = List.of(jumped).contains(heartbeat.envelope().to()) ? TARGET : 2;
                leader.receive(new Message.HeartbeatResponse(
                        leader.replyTo(heartbeat),
                        heartbeat.term(),
                        2,
                        heartbeat.readSequence(),
                        0,
                        OptionalLong.of(applied)));
            }
            leader.advance(Duration.ofMillis(100));
        }
    }

    @Test
    void a_leader_without_its_snapshot_hands_over_to_one_of_a_majority_that_has_jumped() {
        TestServer leader = jumping(5);

        live(leader, Duration.ofSeconds(3), C, D, E);

        assertThat(leader.status().isLeader()).isFalse();
        assertThat(leader.sent(Message.TimeoutNow.class))
                .extracting(order -> order.envelope().to())
                .singleElement()
                .isIn(C, D, E);
    }

    @Test
    void a_leader_without_its_snapshot_keeps_serving_reads_while_no_majority_has_jumped() {
        TestServer leader = jumping(3);

        live(leader, Duration.ofSeconds(10), B);
        leader.raft.read(2);
        live(leader, Duration.ofSeconds(1), B);

        assertThat(leader.results).contains(new Ready.ReadConfirmed(2, 2));
    }

    @Test
    void a_leader_that_jumps_a_little_after_the_others_keeps_leading() {
        TestServer leader = jumping(3);
        live(leader, Duration.ofSeconds(1), B, C);

        takeSnapshot(leader);
        live(leader, Duration.ofSeconds(10), B, C);

        assertThat(leader.status().isLeader()).isTrue();
    }

    @Test
    void a_follower_downloads_no_snapshot_that_it_can_take_itself() {
        TestServer follower = announced();

        follower.receive(new InstallSnapshot(follower.from(B), 1, TestServer.snapshot(TARGET, 1, A, B, C), 9, 0));

        assertThat(follower.fetches).isEmpty();
        assertThat(follower.status().commitIndex()).isEqualTo(2);
    }

    @Test
    void a_server_that_has_jumped_acknowledges_a_repetition() {
        TestServer follower = jumped();
        List<Entry> repetition = List.of(JUMP.toEntry(new EntryId(3, 2), 0));

        follower.receive(new AppendRequest(follower.from(C), 2, JUMP.announcement(), repetition, 0, 0));
        follower.persistAll();

        assertThat(follower.sent(AppendResponse.class))
                .extracting(AppendResponse::matchIndex)
                .containsExactly(3L);
        assertThat(follower.status().lastIndex()).isEqualTo(TARGET);
    }

    /** Figure 8 of the Raft paper: C has another entry 2, of term 2, and only the repetition of term 3 keeps it from winning. */
    @Test
    void a_jump_does_not_free_the_vote_for_a_log_that_lacks_the_announcement() {
        TestServer follower = announced();
        List<Entry> repetition = List.of(JUMP.toEntry(new EntryId(3, 3), 0));
        follower.receive(new AppendRequest(follower.from(B), 3, JUMP.announcement(), repetition, 2, 0));
        takeSnapshot(follower);

        follower.receive(new VoteRequest(follower.from(C), 4, new EntryId(2, 2), true));
        follower.persistAll();

        assertThat(follower.sent(VoteResponse.class))
                .extracting(VoteResponse::granted)
                .containsExactly(false);
    }

    @Test
    void a_server_that_has_jumped_halts_rather_than_acknowledge_a_command_in_the_gap() {
        TestServer follower = jumped();
        AppendRequest ofOldRelease =
                new AppendRequest(follower.from(C), 2, JUMP.announcement(), TestServer.entries(3, 2), 0, 0);

        assertThatThrownBy(() -> follower.receive(ofOldRelease)).hasMessageContaining("upgrade the leader");
        assertThat(follower.sent()).isEmpty();
    }

    @Test
    void a_server_does_not_jump_over_the_commands_of_a_leader_that_ignores_the_announcement() {
        TestServer follower = announced();

        follower.receive(new AppendRequest(follower.from(C), 2, JUMP.announcement(), TestServer.entries(3, 2), 3, 0));

        assertThat(follower.raft.snapshotIndex(3)).isEqualTo(3);
    }
}
