package io.raftlite.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each leader fences its commands by its term, and keeps submitting them after it is deposed. */
@Tag("long")
class FencedCommandsTest {
    private static final int LEADERSHIPS = 6;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void no_command_of_a_deposed_leader_is_applied_behind_the_first_one_of_its_successor(long seed) {
        // Replication rounds are short here, so commands are batched for a while before they are proposed.
        Simulation cluster = Simulation.of(3)
                .seed(seed)
                .machine(WordListMachine::new)
                .calm(Faults.NEARBY)
                .start();
        for (int i = 0; i < LEADERSHIPS; i++) {
            SimServer old = cluster.awaitLeader();
            long term = old.status().term();
            keepSubmitting(cluster, old, term);

            cluster.network().partition(List.of(old.id()), cluster.othersThan(old.id()));
            keepSubmitting(cluster, old, term);
            SimServer successor = cluster.awaitLeader();
            submit(successor, successor.status().term());
            cluster.network().heal();
            // The old leader leads again, but its commands still carry the fence of its earlier term.
            cluster.awaitUntil("the old leader is back", () -> old.status().term() > term);
            cluster.run(Duration.ofSeconds(1));
            cluster.await(successor.transfer(old.id()));
            cluster.awaitUntil("the old leader leads again", old::isLeader);
            keepSubmitting(cluster, old, term);
        }
        cluster.awaitCalm();

        List<Long> terms = ((WordListMachine) cluster.awaitLeader().machine())
                .words.stream().map(Long::valueOf).toList();
        assertThat(terms).isSorted();
        assertThat(terms.stream().distinct()).hasSizeGreaterThanOrEqualTo(LEADERSHIPS);
    }

    private static void keepSubmitting(Simulation cluster, SimServer server, long term) {
        for (int i = 0; i < 300; i++) {
            submit(server, term);
            cluster.run(Duration.ofNanos(i % 10 == 0 ? 20_000_000 : 20_000));
        }
    }

    private static void submit(SimServer server, long term) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        server.perform(
                replica -> replica.submitIf(
                        term, () -> true, WordListMachine.bytes("" + term), new Origin.Anonymous(), result),
                () -> server + " submits in term " + term,
                term);
    }
}
