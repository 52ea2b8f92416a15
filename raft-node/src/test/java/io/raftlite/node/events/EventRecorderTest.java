package io.raftlite.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.Status.RoleName;
import io.raftlite.http.Inbox;
import io.raftlite.junit.Values;
import io.raftlite.node.metrics.Meters;
import io.raftlite.node.metrics.SlowCommandMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class EventRecorderTest {
    private static final NodeId A = NodeId.of("A");
    private static final NodeId B = NodeId.of("B");
    private static final NodeId C = NodeId.of("C");
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Configuration THREE = Configuration.ofVoters(List.of(A, B, C));

    private final Meters meters = new Meters(A, new SlowCommandMonitor("A", TIMEOUT, NodeId::value, () -> 0), false);
    private final List<String> events = new ArrayList<>();
    private final EventRecorder recorder = new EventRecorder(
            status(RoleName.FOLLOWER, 1, B),
            meters,
            NodeId::value,
            TIMEOUT,
            () -> nowNanos(),
            (kind, term, text) -> events.add(kind + " " + term + ": " + text));
    private long nanos;

    private long nowNanos() {
        return nanos;
    }

    private static Status status(RoleName role, long term, NodeId leader, Status.Peer... peers) {
        return status(role, term, leader, THREE, 0, peers);
    }

    private static Status status(
            RoleName role, long term, NodeId leader, Configuration members, long snapshot, Status.Peer... peers) {
        return Values.of(
                Status.class,
                A,
                role,
                term,
                NodeId.NONE,
                leader,
                10,
                10,
                10,
                10,
                members,
                0,
                new EntryId(snapshot, snapshot == 0 ? 0 : 1),
                1,
                NodeId.NONE,
                false,
                Duration.ofMillis(612).toNanos(),
                List.of(peers));
    }

    private static Status.Peer peer(NodeId id, Duration silence) {
        return new Status.Peer(id, 10, 11, false, silence.toNanos(), OptionalLong.empty());
    }

    private static Status.Peer unheard(NodeId id) {
        return new Status.Peer(id, 0, 11, false, Long.MAX_VALUE, OptionalLong.empty());
    }

    private void afterStep(Status status) {
        meters.afterStep(status, nanos);
        recorder.afterStep(status);
    }

    @Test
    void an_election_has_a_reason_and_a_leader_its_votes() {
        afterStep(status(RoleName.FOLLOWER, 1, B));
        afterStep(status(RoleName.PRE_CANDIDATE, 1, NodeId.NONE));
        afterStep(status(RoleName.CANDIDATE, 2, NodeId.NONE));
        vote(C, 2, true);
        vote(B, 2, false);
        afterStep(status(RoleName.LEADER, 2, A));

        assertThat(events)
                .containsExactly(
                        "election 1: would start an election: no message from the leader B for at least 612 ms",
                        "election 2: asks for votes in term 2: a majority would vote for it",
                        "leader 2: became leader of term 2: votes from A, C");
    }

    private void vote(NodeId from, long term, boolean isGranted) {
        Inbox inbox = meters.metered(new Inbox() {
            @Override
            public void receive(Message message) {}

            @Override
            public void disconnected(NodeId peer) {}
        });
        inbox.receive(new Message.VoteResponse(new Envelope("cluster", from, A, 1, 1, 1), term, isGranted));
    }

    @Test
    void a_follower_reports_whom_it_follows_once() {
        afterStep(status(RoleName.FOLLOWER, 1, B));
        afterStep(status(RoleName.FOLLOWER, 2, NodeId.NONE));
        afterStep(status(RoleName.FOLLOWER, 2, C));
        afterStep(status(RoleName.FOLLOWER, 2, C));

        assertThat(events).containsExactly("follower 2: follows C");
    }

    @Test
    void the_leader_reports_who_does_not_respond() {
        afterStep(status(RoleName.LEADER, 2, A, unheard(B), peer(C, Duration.ofMillis(10))));
        nanos += TIMEOUT.toNanos();
        afterStep(status(RoleName.LEADER, 2, A, unheard(B), peer(C, Duration.ofMillis(10))));
        events.clear();
        nanos += Duration.ofMillis(1).toNanos();
        afterStep(status(RoleName.LEADER, 2, A, unheard(B), peer(C, Duration.ofMillis(600))));
        afterStep(status(RoleName.LEADER, 2, A, unheard(B), peer(C, Duration.ofMillis(700))));
        afterStep(status(RoleName.LEADER, 2, A, unheard(B), peer(C, Duration.ofMillis(1))));

        assertThat(events)
                .containsExactly(
                        "unreachable 2: B has not responded for 501 ms",
                        "unreachable 2: C has not responded for 600 ms",
                        "reachable 2: C responds again");
    }

    @Test
    void a_change_of_members_is_published_in_words() {
        Configuration other = Configuration.ofMembers(List.of(
                Member.of(A, THREE.member(A).orElseThrow().address(), Member.Kind.VOTER),
                Member.of(B, "http://b", Member.Kind.VOTER),
                Member.of(NodeId.of("D"), "", Member.Kind.LEARNER)));
        Configuration bound = Configuration.ofMembers(
                other.members().stream().map(member -> member.boundTo(7)).toList());

        afterStep(status(RoleName.FOLLOWER, 1, B, other, 0));
        afterStep(status(RoleName.FOLLOWER, 1, B, bound, 0));

        assertThat(events).containsExactly("membership 1: B moved to http://b, added D (learner), removed C");
    }

    @Test
    void a_snapshot_was_written_or_received() {
        afterStep(status(RoleName.FOLLOWER, 1, B, THREE, 9));
        afterStep(status(RoleName.FOLLOWER, 1, B, THREE, 20));

        assertThat(events)
                .containsExactly(
                        "snapshot 1: has written a snapshot of everything up to index 9",
                        "snapshot 1: has received a snapshot of everything up to index 20");
    }
}
