package io.raftlite;

import static io.raftlite.TestServer.A;
import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static io.raftlite.TestServer.D;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange.Remove;
import io.raftlite.Message.ReadIndexRequest;
import io.raftlite.Message.ReadIndexResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower's read in one round trip, while members change or restart. */
class ReadWithoutRoundTest {
    @Test
    void the_old_half_counts_until_the_joint_configuration_is_committed() {
        TestServer leader = TestServer.leader(4);
        leader.change(1, new Remove(D));
        assertThat(respondsAtOnce(leader, B)).isFalse();

        commitLastEntry(leader);

        assertThat(respondsAtOnce(leader, B)).isTrue();
        assertThat(respondsAtOnce(leader, D)).isFalse();
    }

    @Test
    void a_leaving_follower_needs_a_round() {
        TestServer leader = TestServer.leader(3);
        leader.change(1, new Remove(C));

        assertThat(respondsAtOnce(leader, B)).isTrue();
        assertThat(respondsAtOnce(leader, C)).isFalse();
    }

    @Test
    void a_leaving_leader_does_not_count_itself() {
        TestServer leader = TestServer.leader(3);
        leader.change(1, new Remove(A));
        assertThat(respondsAtOnce(leader, B)).isFalse();

        commitLastEntry(leader);

        assertThat(leader.status().leader()).isEqualTo(A);
        assertThat(leader.status().configuration().contains(A)).isFalse();
        assertThat(respondsAtOnce(leader, B)).isFalse();
    }

    @Test
    void a_response_from_before_a_restart_serves_no_read() {
        TestServer before = readingFollower(1);
        ReadIndexRequest request = before.sent(ReadIndexRequest.class).get(0);
        TestServer after = readingFollower(2);

        after.receive(new ReadIndexResponse(before.replyTo(request), 1, true, 5, 5));

        assertThat(after.results).isEmpty();
    }

    @Test
    void a_restart_with_the_same_seed_repeats_no_nonce() {
        assertThat(firstNonceAt(1_000_000)).isGreaterThan(firstNonceAt(0) + 100);
    }

    private static long firstNonceAt(long startNanos) {
        SnapshotMeta birth = SnapshotMeta.birth(Configuration.ofVoters(List.of(TestServer.A, B, C)));
        RecoveredState disk =
                new RecoveredState(new HardState(0, NodeId.NONE), 0, birth, List.of(), List.of(), 0, List.of());
        List<Message> sent = new ArrayList<>();
        Raft raft = new Raft(TestServer.settings().build(), disk, sent::add, () -> startNanos);
        raft.campaign();
        var _ = raft.ready();
        return sent.get(0).envelope().nonce();
    }

    private static TestServer readingFollower(long seed) {
        TestServer follower = TestServer.of(TestServer.settings().seed(seed).build(), 3, 1, NodeId.NONE);
        follower.receive(new Message.Heartbeat(follower.from(B), 1, 0, 0));
        follower.raft.read(7);
        follower.endIteration();
        return follower;
    }

    private static void commitLastEntry(TestServer leader) {
        long index = leader.status().lastIndex();
        leader.persistAll();
        leader.matched(B, 0, index);
        leader.matched(C, 0, index);
    }

    private static boolean respondsAtOnce(TestServer leader, NodeId follower) {
        leader.sent();
        leader.receive(
                new ReadIndexRequest(leader.from(follower), leader.status().term()));
        return leader.sent(ReadIndexResponse.class).stream().anyMatch(ReadIndexResponse::success);
    }
}
