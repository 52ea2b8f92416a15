package io.raftlite;

import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message.AppendRequest;
import io.raftlite.Message.Heartbeat;
import io.raftlite.Message.HeartbeatResponse;
import io.raftlite.Message.PreVoteRequest;
import io.raftlite.Message.PreVoteResponse;
import io.raftlite.Message.ReadIndexRequest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An idle cluster quiesces, and wakes again. */
class QuiescenceTest {
    private static final RaftConfig SLEEPS = TestServer.settings().sleeps(true).build();
    private static final long NEVER = Long.MAX_VALUE;

    @Test
    void leader_quiesces_once_all_others_have() {
        TestServer leader = quietLeader(SLEEPS);
        List<Heartbeat> heartbeats = nextHeartbeats(leader);
        assertThat(heartbeats).hasSize(2).allMatch(Heartbeat::sleeps);

        response(leader, heartbeats.get(0), true);
        assertThat(leader.raft.nextDeadlineNanos()).isLessThan(NEVER);
        response(leader, heartbeats.get(1), true);

        assertThat(leader.raft.nextDeadlineNanos()).isEqualTo(NEVER);
        assertThat(leader.status().asleep()).isTrue();
        leader.advance(Duration.ofHours(1));
        assertThat(leader.sent()).isEmpty();
        assertThat(leader.status().isLeader()).isTrue();
    }

    @Test
    void leader_that_quiesces_reads_old_entries_from_its_disk() {
        TestServer leader = TestServer.leader(SLEEPS, 3);
        leader.propose(1, "one", "two");
        leader.runUntilIdle(B, C);
        beQuiet(leader);
        nextHeartbeats(leader).forEach(heartbeat -> response(leader, heartbeat, true));
        assertThat(leader.status().asleep()).isTrue();

        leader.change(3, new ConfigurationChange.Add(TestServer.D, "d", false));
        leader.advance(SLEEPS.heartbeat());
        AppendRequest probe = leader.sent(AppendRequest.class).stream()
                .filter(append -> append.envelope().to().equals(TestServer.D))
                .findFirst()
                .orElseThrow();
        leader.receive(new Message.AppendResponse(
                leader.replyTo(probe), probe.term(), false, probe.previous().index(), EntryId.ZERO, 0));

        assertThat(leader.loads).extracting(Ready.Load::from).containsExactly(1L);
    }

    @Test
    void leader_stays_active_for_a_member_that_does_not_quiesce() {
        TestServer leader = quietLeader(SLEEPS);

        for (int round = 0; round < 20; round++) {
            List<Heartbeat> heartbeats = nextHeartbeats(leader);
            response(leader, heartbeats.get(0), true);
            response(leader, heartbeats.get(1), false);
        }

        assertThat(nextHeartbeats(leader)).hasSize(2);
    }

    @Test
    void leader_quiesces_without_a_voter_that_has_been_unresponsive_for_an_election_timeout() {
        TestServer leader = quietLeader(SLEEPS);
        leader.propose(1, "missed by C");
        leader.runUntilIdle(B);
        for (int round = 0; round < 6; round++) {
            response(leader, nextHeartbeats(leader).get(0), false);
        }
        leader.raft.disconnected(C);

        Heartbeat last = nextHeartbeats(leader).get(0);
        response(leader, last, last.sleeps());
        leader.raft.disconnected(C);

        assertThat(leader.status().asleep()).isTrue();
    }

    @Test
    void leader_stays_active_for_an_unresponsive_learner_which_may_not_know_the_members() {
        TestServer leader = quietLeader(SLEEPS);
        leader.change(1, new ConfigurationChange.Add(TestServer.D, "d", true));
        leader.runUntilIdle(B, C);
        for (int round = 0; round < 20; round++) {
            nextHeartbeats(leader).subList(0, 2).forEach(heartbeat -> response(leader, heartbeat, heartbeat.sleeps()));
        }

        assertThat(leader.status().asleep()).isFalse();
    }

    @Test
    void quiescent_leader_that_loses_a_voter_stays_quiescent_and_does_not_count_it_as_present_later() {
        TestServer leader = quiescentLeader();
        leader.advance(Duration.ofHours(1));

        leader.raft.disconnected(B);

        assertThat(leader.status().asleep()).isTrue();
        leader.raft.read(1);
        assertThat(leader.status().peers())
                .extracting(peer -> peer.silenceNanos() >= Duration.ofHours(1).toNanos())
                .containsExactly(true, false);
    }

    @Test
    void leader_that_quiesces_without_a_voter_probes_it_within_a_minute() {
        TestServer leader = quiescentLeader();
        leader.advance(Duration.ofHours(1));
        leader.raft.disconnected(B);
        leader.advance(Duration.ofSeconds(29));
        assertThat(leader.sent(Heartbeat.class)).isEmpty();

        leader.sleep();

        assertThat(leader.sent(Heartbeat.class)).hasSize(2);
        assertThat(leader.status().isLeader()).isTrue();
    }

    @Test
    void quiescent_follower_of_an_unresponsive_leader_asks_it_and_campaigns_only_after_an_election_timeout() {
        TestServer follower = quiescentFollower();
        NodeId leader = follower.status().leader();

        follower.raft.silent(leader);
        follower.advance(Duration.ofMillis(499));

        assertThat(follower.status().leader()).isEqualTo(leader);
        assertThat(follower.sent()).singleElement().isInstanceOf(Message.ReadIndexRequest.class);
        follower.advance(Duration.ofMillis(501));
        assertThat(follower.sent(Message.PreVoteRequest.class)).hasSize(2);
    }

    @Test
    void quiescent_leader_without_an_unresponsive_voter_probes_it_later_and_wakes_when_its_majority_is_silent() {
        TestServer leader = quiescentLeader();

        leader.raft.silent(B);

        assertThat(leader.status().asleep()).isTrue();
        assertThat(leader.raft.nextDeadlineNanos()).isLessThan(Long.MAX_VALUE);
        leader.raft.silent(C);
        assertThat(leader.status().asleep()).isFalse();
    }

    @Test
    void quiescent_follower_stays_quiescent_after_the_end_of_another_follower() {
        TestServer follower = quiescentFollower();

        follower.raft.disconnected(C);

        assertThat(follower.status().asleep()).isTrue();
    }

    @Test
    void leader_prevents_quiescence_while_a_member_does_not_report_what_it_has_applied() {
        TestServer leader = TestServer.leader(SLEEPS, 3);

        leader.live(Duration.ofSeconds(2), B, C);

        assertThat(nextHeartbeats(leader)).noneMatch(Heartbeat::sleeps);
    }

    @Test
    void late_response_does_not_let_a_busy_leader_quiesce() {
        TestServer leader = quietLeader(SLEEPS);
        List<Heartbeat> before = nextHeartbeats(leader);
        leader.raft.disconnected(C);
        leader.endIteration();
        beQuiet(leader);

        before.forEach(heartbeat -> response(leader, heartbeat, true));

        assertThat(leader.status().asleep()).isFalse();
    }

    @Test
    void server_alone_in_its_cluster_quiesces() {
        TestServer leader = TestServer.leader(SLEEPS, 1);

        leader.live(Duration.ofSeconds(1));

        assertThat(leader.raft.nextDeadlineNanos()).isEqualTo(NEVER);
    }

    @Test
    void server_without_the_setting_never_quiesces() {
        TestServer leader = quietLeader(TestServer.settings().build());
        TestServer follower = quietFollower(TestServer.settings().build());

        assertThat(nextHeartbeats(leader)).noneMatch(Heartbeat::sleeps);
        follower.receive(sleep(follower));
        assertThat(follower.raft.nextDeadlineNanos()).isLessThan(NEVER);
        assertThat(follower.sent(HeartbeatResponse.class)).noneMatch(HeartbeatResponse::sleeps);
    }

    static List<Consumer<Raft>> calls() {
        return List.of(
                raft -> raft.propose(1, List.of(Proposal.command(TestServer.bytes("x")))),
                raft -> raft.read(1),
                raft -> raft.leaseRead(1),
                raft -> raft.transferLeadership(1, B),
                raft -> List.of(B, C).forEach(raft::disconnected));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void woken_leader_sends_heartbeats_at_once(Consumer<Raft> call) {
        TestServer leader = quiescentLeader();
        leader.advance(Duration.ofHours(1));

        call.accept(leader.raft);
        leader.advance(Duration.ZERO);

        assertThat(leader.sent(Heartbeat.class)).hasSize(2).noneMatch(Heartbeat::sleeps);
        assertThat(leader.status().isLeader()).isTrue();
    }

    @Test
    void woken_leader_that_hears_nobody_steps_down_after_an_election_timeout() {
        TestServer leader = quiescentLeader();
        leader.advance(Duration.ofHours(1));
        leader.raft.disconnected(B);
        leader.raft.disconnected(C);
        leader.advance(Duration.ofMillis(499));
        assertThat(leader.status().isLeader()).isTrue();

        leader.advance(Duration.ofMillis(1));

        assertThat(leader.status().isLeader()).isFalse();
    }

    @Test
    void woken_leader_hands_over_to_a_member_that_has_slept() {
        TestServer leader = quiescentLeader();
        leader.advance(Duration.ofHours(1));

        leader.raft.transferLeadership(1, NodeId.NONE);
        leader.endIteration();
        leader.sent(AppendRequest.class).forEach(leader::accept);

        assertThat(leader.sent(Message.TimeoutNow.class)).hasSize(1);
    }

    @Test
    void quiescence_does_not_make_the_state_of_a_leader_younger() {
        TestServer leader = quiescentLeader();

        leader.advance(Duration.ofHours(1));
        leader.raft.read(1);

        assertThat(Duration.ofNanos(leader.status().leaderSilenceNanos())).isEqualTo(Duration.ofHours(1));
        assertThat(leader.status().peers()).allMatch(peer -> peer.silenceNanos() == 0);
    }

    @Test
    void follower_stops_its_timer_when_its_leader_allows_it() {
        TestServer follower = quietFollower(SLEEPS);

        follower.receive(sleep(follower));

        assertThat(follower.raft.nextDeadlineNanos()).isEqualTo(NEVER);
        assertThat(follower.sent(HeartbeatResponse.class)).hasSize(1).allMatch(HeartbeatResponse::sleeps);
    }

    @Test
    void follower_that_lacks_an_entry_stays_active() {
        TestServer follower = quietFollower(SLEEPS);

        follower.receive(new Heartbeat(follower.from(B), 1, 3, 0, 0, true));

        assertThat(follower.raft.nextDeadlineNanos()).isLessThan(NEVER);
    }

    @Test
    void follower_whose_read_waits_for_a_response_stays_active() {
        TestServer follower = quietFollower(SLEEPS);
        follower.raft.read(1);
        for (int round = 0; round < 6; round++) {
            follower.advance(SLEEPS.heartbeat());
            follower.receive(new Heartbeat(follower.from(B), 1, 2, 0));
        }

        follower.receive(sleep(follower));

        assertThat(follower.status().asleep()).isFalse();
    }

    @Test
    void ordinary_heartbeat_starts_the_timer_again() {
        TestServer follower = quiescentFollower();
        follower.advance(Duration.ofHours(1));

        follower.receive(new Heartbeat(follower.from(B), 1, 2, 0));

        follower.sleep();
        assertThat(follower.sent(PreVoteRequest.class)).hasSize(2);
    }

    @Test
    void quiescent_follower_that_is_asked_for_a_pre_vote_refuses_it_and_asks_its_leader() {
        TestServer follower = quiescentFollower();
        follower.advance(Duration.ofHours(1));

        follower.receive(preVote(follower));

        List<Message> sent = follower.sent();
        assertThat(sent).hasSize(2);
        assertThat(sent.get(0))
                .isInstanceOfSatisfying(
                        ReadIndexRequest.class,
                        request -> assertThat(request.envelope().to()).isEqualTo(B));
        assertThat(sent.get(1))
                .isInstanceOfSatisfying(
                        PreVoteResponse.class,
                        response -> assertThat(response.granted()).isFalse());
    }

    @Test
    void woken_follower_whose_leader_is_silent_refuses_pre_votes_for_one_election_timeout() {
        TestServer follower = quiescentFollower();
        follower.receive(preVote(follower));
        follower.advance(Duration.ofMillis(500));
        follower.sent();

        follower.receive(preVote(follower));

        assertThat(follower.sent(PreVoteResponse.class)).hasSize(1).allMatch(PreVoteResponse::granted);
    }

    @Test
    void server_that_may_not_campaign_wakes_the_others_when_it_misses_its_leader() {
        TestServer follower =
                quietFollower(TestServer.settings().sleeps(true).priority(0).build());

        follower.sleep();

        assertThat(follower.sent(PreVoteRequest.class)).hasSize(2);
        assertThat(follower.status().role()).isEqualTo(Status.RoleName.FOLLOWER);
    }

    @Test
    void server_that_may_not_campaign_learns_that_it_was_removed() {
        TestServer follower =
                quietFollower(TestServer.settings().sleeps(true).priority(0).build());
        follower.sleep();
        PreVoteRequest asked = follower.sent(PreVoteRequest.class).get(0);

        follower.receive(new PreVoteResponse(follower.replyTo(asked), 1, false, new EntryId(3, 1)));
        follower.sleep();

        assertThat(follower.status().parked()).isTrue();
        assertThat(follower.sent()).isEmpty();
    }

    /** The id of the cluster decides whether A or C is first. */
    @ParameterizedTest
    @CsvSource({"b, 10", "c, 385"})
    void quiescent_followers_campaign_one_after_the_other_after_the_end_of_their_leader(String cluster, long millis) {
        RaftConfig config = RaftConfig.builder(TestServer.A, cluster)
                .incarnation(SLEEPS.incarnation())
                .sleeps(true)
                .build();
        TestServer follower = quietFollower(config);
        follower.receive(sleep(follower));
        follower.sent();

        follower.raft.disconnected(B);
        follower.advance(Duration.ofMillis(millis - 1));
        assertThat(follower.sent()).isEmpty();
        follower.advance(Duration.ofMillis(41));

        assertThat(follower.sent(PreVoteRequest.class)).hasSize(2);
    }

    @Test
    void heartbeat_that_the_end_of_its_sender_has_overtaken_prevents_quiescence() {
        TestServer follower = quietFollower(SLEEPS);
        Heartbeat late = sleep(follower);

        follower.raft.disconnected(B);
        follower.receive(late);

        follower.sleep();
        assertThat(follower.sent(PreVoteRequest.class)).hasSize(2);
    }

    @Test
    void leader_that_wakes_a_follower_is_not_asked() {
        TestServer follower = quiescentFollower();

        follower.receive(
                new AppendRequest(follower.from(B), 1, new EntryId(2, 1), List.of(TestServer.entry(3, 1)), 2, 0));

        assertThat(follower.sent(ReadIndexRequest.class)).isEmpty();
        assertThat(follower.raft.nextDeadlineNanos()).isLessThan(NEVER);
    }

    /** Leads B and C, which have applied everything; nothing has happened for an election timeout. */
    private static TestServer quietLeader(RaftConfig config) {
        TestServer leader = TestServer.leader(config, 3);
        beQuiet(leader);
        return leader;
    }

    private static void beQuiet(TestServer leader) {
        for (int round = 0; round < 5; round++) {
            nextHeartbeats(leader).forEach(heartbeat -> response(leader, heartbeat, false));
        }
    }

    private static TestServer quiescentLeader() {
        TestServer leader = quietLeader(SLEEPS);
        nextHeartbeats(leader).forEach(heartbeat -> response(leader, heartbeat, true));
        assertThat(leader.status().asleep()).isTrue();
        return leader;
    }

    private static List<Heartbeat> nextHeartbeats(TestServer leader) {
        leader.sent();
        leader.advance(leader.config.heartbeat());
        return leader.sent(Heartbeat.class);
    }

    private static void response(TestServer leader, Heartbeat heartbeat, boolean sleeps) {
        leader.receive(new HeartbeatResponse(
                leader.replyTo(heartbeat),
                heartbeat.term(),
                heartbeat.leaderCommit(),
                heartbeat.readSequence(),
                0,
                OptionalLong.of(heartbeat.leaderCommit()),
                sleeps));
    }

    /** Follows B, has applied both entries, and has heard nothing but heartbeats for an election timeout. */
    private static TestServer quietFollower(RaftConfig config) {
        TestServer follower = TestServer.of(config, 3, 1, NodeId.NONE, 1, 1);
        follower.receive(new AppendRequest(follower.from(B), 1, new EntryId(2, 1), List.of(), 2, 0));
        for (int round = 0; round < 5; round++) {
            follower.advance(config.heartbeat());
            follower.receive(new Heartbeat(follower.from(B), 1, 2, 0));
        }
        follower.sent();
        return follower;
    }

    private static TestServer quiescentFollower() {
        TestServer follower = quietFollower(SLEEPS);
        follower.receive(sleep(follower));
        assertThat(follower.status().asleep()).isTrue();
        follower.sent();
        return follower;
    }

    private static Heartbeat sleep(TestServer follower) {
        return new Heartbeat(follower.from(B), 1, 2, 0, 0, true);
    }

    private static PreVoteRequest preVote(TestServer follower) {
        return new PreVoteRequest(follower.from(C), 2, new EntryId(2, 1));
    }
}
