package io.raftlite.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RepairStep;
import io.raftlite.replica.Applied;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader A bars C, and a follower does not know whether that is committed. {@code UncommittedBar} has the argument. */
class BarScenariosTest {

    /**
     * <pre>
     *   A   1   2   appended the bar, and lost it in a crash
     *   B   1 bar   must follow C
     *   C   1   2   leads
     * </pre>
     */
    @ParameterizedTest
    @EnumSource(names = {"PER_REQUEST", "PER_STREAM"})
    void a_follower_with_a_lost_bar_catches_up_with_the_barred_leader(SimAdmission.Mode mode) {
        Simulation cluster = ledByA(3, mode);
        SimServer a = cluster.server("A");
        SimServer b = cluster.server("B");
        SimServer c = cluster.server("C");
        cluster.network().cut(a.id(), c.id());
        a.storage().hold();
        var _ = bar(a, c);
        cluster.awaitUntil(
                "B has stored the bar", () -> bars(b, c) && !b.storage().isWriting());
        cluster.network().heal();
        cluster.network().partition(List.of(b.id()), cluster.othersThan(b.id()));
        cluster.network().reset(a.id(), c.id());
        a.storage().cutPower();
        a.crash();
        a.storage().release();
        a.start();
        c.campaign();
        cluster.awaitUntil("C leads", c::isLeader);
        Applied written = write(cluster, c);
        assertThat(bars(b, c)).isTrue();

        cluster.network().heal();
        cluster.awaitUntil("B has caught up", () -> b.status().appliedIndex() >= written.index());

        assertThat(b.status().leader()).isEqualTo(c.id());
        assertThat(bars(b, c)).isFalse();
    }

    /**
     * <pre>
     *   A   1 x bar   has committed both, and is down
     *   B   1 x bar   does not know that the bar is committed
     *   C   1         has acknowledged x, and now runs on an old copy
     *   D   1 x bar   like B; it gave C its pre-vote before it had x
     *   E   1         votes for C
     * </pre>
     */
    @ParameterizedTest
    @EnumSource(names = {"PER_REQUEST", "PER_STREAM"})
    void an_old_copy_wins_no_later_term_while_followers_do_not_know_its_bar_as_committed(SimAdmission.Mode mode) {
        Simulation cluster = ledByA(5, mode);
        SimNetwork network = cluster.network();
        SimServer a = cluster.server("A");
        SimServer b = cluster.server("B");
        SimServer c = cluster.server("C");
        SimServer d = cluster.server("D");
        SimServer e = cluster.server("E");
        c.takeImage();
        network.partition(List.of(a.id()), List.of(d.id(), e.id()));
        Applied written = write(cluster, a);
        network.partition(List.of(a.id()), List.of(c.id()));
        c.crash();
        c.restoreImage();
        c.start();

        // Only C campaigns. Its requests for votes are late.
        network.drop(message -> message instanceof Message.PreVoteRequest
                && !message.envelope().from().equals(c.id()));
        network.copy(message -> message instanceof Message.VoteRequest);
        network.drop(message -> message instanceof Message.VoteRequest);
        List.of(d, e).forEach(server -> server.disconnected(a.id()));
        c.campaign();
        cluster.awaitUntil("C asks for votes", () -> c.storage().durableState().term() > written.term());

        network.heal(a.id(), d.id());
        network.heal(d.id(), a.id());
        network.drop(message -> leaderCommit(message) > written.index());
        long barIndex = cluster.await(bar(a, c)).index();
        a.crash();
        cluster.awaitUntil("B and D have lost the leader", () -> hasNoLeader(b) && hasNoLeader(d));

        network.deliverCopies();
        cluster.run(Duration.ofSeconds(3));

        assertThat(e.status().votedFor()).isEqualTo(c.id());
        assertThat(List.of(b, d)).allSatisfy(follower -> {
            assertThat(follower.status().commitIndex()).isLessThan(barIndex);
            assertThat(follower.status().term()).as("it has admitted C").isGreaterThan(written.term());
            assertThat(follower.status().votedFor()).isNotEqualTo(c.id());
        });
        assertThat(c.storage().last().term()).as("C has never led").isEqualTo(written.term());
        cluster.awaitCalm();
        assertThat(List.of(a, b, d, e))
                .allMatch(server -> server.storage().durableTerm(written.index()) == written.term() && bars(server, c));
    }

    /**
     * <pre>
     *   A   {B C D} {A B C} x bar   has committed both, and is down
     *   B   {B C D} {A B C} x bar   does not know that the bar is committed
     *   C   {B C D}                 runs on an old copy, and leads
     *   D   {B C D}                 was removed while it was down, and votes for C
     * </pre>
     */
    @ParameterizedTest
    @EnumSource(names = {"PER_REQUEST", "PER_STREAM"})
    void an_old_copy_that_removed_members_have_elected_stays_barred(SimAdmission.Mode mode) {
        Simulation cluster = Simulation.of(4)
                .members(List.of(NodeId.of("B"), NodeId.of("C"), NodeId.of("D")))
                .admission(mode)
                .start();
        SimServer a = cluster.server("A");
        SimServer b = cluster.server("B");
        SimServer c = cluster.server("C");
        SimServer d = cluster.server("D");
        elect(cluster, c);
        c.takeImage();
        d.crash();
        change(cluster, c, new ConfigurationChange.Remove(d.id()));
        change(cluster, c, new ConfigurationChange.Add(a.id(), "A", /* voter= */ true));
        cluster.await(c.transfer(a.id()));
        cluster.awaitUntil("A leads", a::isLeader);
        Applied written = write(cluster, a);
        c.crash();
        cluster.network()
                .drop(message -> message.envelope().from().equals(a.id()) && leaderCommit(message) > written.index());
        long barIndex = cluster.await(bar(a, c)).index();
        a.crash();

        // C and D are a second cluster, which the checker would report.
        cluster.checker().retire();
        cluster.network()
                .drop(message -> message instanceof Message.PreVoteRequest
                        && message.envelope().from().equals(d.id()));
        c.restoreImage();
        d.start();
        c.start();
        cluster.awaitUntil("C leads", c::isLeader);
        cluster.run(Duration.ofMillis(50));
        c.crash();
        c.start();
        cluster.awaitUntil(
                "C leads a later term than A", () -> c.isLeader() && c.status().term() > written.term());
        cluster.run(Duration.ofSeconds(3));

        assertThat(b.status().commitIndex()).isLessThan(barIndex);
        assertThat(b.status().leader()).isNotEqualTo(c.id());
        assertThat(b.storage().durableTerm(written.index())).isEqualTo(written.term());
    }

    /** C has opened its stream to E long before, so only a refusal makes it send its present handshake. */
    @Test
    void a_follower_that_missed_the_end_of_a_repair_catches_up_with_the_repaired_leader() {
        Simulation cluster =
                Simulation.of(5).admission(SimAdmission.Mode.PER_STREAM).start();
        SimServer a = cluster.server("A");
        SimServer c = cluster.server("C");
        SimServer e = cluster.server("E");
        elect(cluster, c);
        cluster.await(c.transfer(a.id()));
        cluster.awaitCalm();
        long barIndex = a.status().lastIndex() + 1;
        cluster.network().drop(message -> message.envelope().to().equals(e.id()) && leaderCommit(message) > barIndex);
        cluster.await(bar(a, c));
        cluster.run(Duration.ofMillis(200));
        cluster.await(a.repair(new RepairStep(RepairStep.Kind.READMIT, c.id(), 0, /* force= */ true)));
        cluster.awaitUntil(
                "C votes",
                () -> cluster.configuration().voters().contains(c.id())
                        && !cluster.configuration().isJoint());
        cluster.await(a.transfer(c.id()));
        cluster.awaitUntil("C leads", c::isLeader);
        assertThat(bars(e, c)).isTrue();
        assertThat(e.status().committedConfigurationIndex())
                .isLessThan(e.status().configurationIndex());

        cluster.network().heal();
        Applied written = write(cluster, c);

        cluster.awaitUntil("E has caught up", () -> e.status().appliedIndex() >= written.index());
    }

    private static Simulation ledByA(int size, SimAdmission.Mode mode) {
        Simulation cluster = Simulation.of(size).admission(mode).start();
        elect(cluster, cluster.server("A"));
        return cluster;
    }

    private static void elect(Simulation cluster, SimServer leader) {
        leader.campaign();
        cluster.awaitUntil(
                "all members are bound to their disks",
                () -> cluster.configuration().members().stream().allMatch(member -> member.incarnation() != 0));
        cluster.awaitCalm();
    }

    private static void change(Simulation cluster, SimServer leader, ConfigurationChange.Step step) {
        cluster.await(leader.change(new ConfigurationChange(List.of(step), 0, /* force= */ false)));
        cluster.run(Duration.ofSeconds(1));
    }

    private static Applied write(Simulation cluster, SimServer leader) {
        return cluster.await(leader.submit(UTF_8.encode("x")));
    }

    private static CompletableFuture<Applied> bar(SimServer leader, SimServer member) {
        member.allowBar();
        return leader.repair(new RepairStep(RepairStep.Kind.BAR, member.id(), 0, /* force= */ true));
    }

    private static boolean bars(SimServer server, SimServer member) {
        return server.status()
                .configuration()
                .member(member.id())
                .filter(Member::isBarred)
                .isPresent();
    }

    private static boolean hasNoLeader(SimServer server) {
        return server.status().leader().isNone();
    }

    private static long leaderCommit(Message message) {
        if (message instanceof Message.AppendRequest append) {
            return append.leaderCommit();
        }
        return message instanceof Message.Heartbeat heartbeat ? heartbeat.leaderCommit() : 0;
    }
}
