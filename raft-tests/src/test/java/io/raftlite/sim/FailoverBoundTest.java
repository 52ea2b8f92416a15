package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverBoundTest {
    private final Simulation group = quiescentGroup();
    private final SimServer leader = group.awaitLeader();
    private final List<FailoverBound> failover = List.of(new FailoverBound(group, leader, /* isSilent= */ false));

    private static Simulation quiescentGroup() {
        Simulation group =
                Simulation.of(3).config(config -> config.sleeps(true)).start();
        group.awaitUntil("all members are quiescent", group::isQuiescent);
        return group;
    }

    @Test
    void a_leader_whose_end_nobody_reports_is_found() {
        group.network().drop(message -> message.envelope().from().equals(leader.id()));

        assertThatThrownBy(() -> FailoverBound.awaitAll(failover))
                .hasMessageStartingWith("waited in vain until a quiescent group has another leader");
    }

    @Test
    void a_leader_whose_end_is_noticed_late_is_found() {
        leader.crash();
        group.servers().forEach(server -> server.pause(2 * FailoverBound.MAX_TERM_TIME.toNanos()));

        assertThatThrownBy(() -> FailoverBound.awaitAll(failover))
                .hasMessageStartingWith("a quiescent group replaces its lost leader too late");
    }
}
