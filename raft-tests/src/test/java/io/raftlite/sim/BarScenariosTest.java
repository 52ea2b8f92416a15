package io.raftlite.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.RepairStep;
import io.raftlite.replica.Applied;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader A bars C, and a follower does not know whether that is committed. {@link RepairStep} has the argument. */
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
        var unused = bar(a, c);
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

    private static Simulation ledByA(int size, SimAdmission.Mode mode) {
        Simulation cluster = Simulation.of(size).admission(mode).start();
        cluster.server("A").campaign();
        cluster.awaitUntil("all members are bound to their disks", () -> cluster.configuration().members().stream()
                .allMatch(member -> member.incarnation() != 0));
        cluster.awaitCalm();
        return cluster;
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
