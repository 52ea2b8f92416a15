package io.raftlite.sim;

import static io.raftlite.sim.Journal.CODECS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.RaftException;
import io.raftlite.driver.ReplicaDriver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DriverClientTest {

    private final DriverCluster<Journal, ReplicaDriver> cluster =
            DriverCluster.of(3, 1, Journal::new, DriverProcess::start);

    @Test
    void each_command_is_applied_once_and_each_read_is_current_under_faults() {
        DriverCluster.forSeeds(1, 8, seed -> {
            var faulty = DriverCluster.of(3, seed, Journal::new, DriverProcess::start);
            faulty.injectFaults(Duration.ofSeconds(15));
            for (int i = 0; i < 30; i++) {
                int position = i % 2 == 0
                        ? faulty.await(faulty.client().submit(CODECS, (long) i))
                        : CODECS.results()
                                .decode(faulty.await(faulty.client()
                                                .submit(CODECS.commands().encode((long) i)))
                                        .result());
                assertThat(position).isEqualTo(i);
                int size = faulty.await(faulty.client().read(journal -> journal.commands.size()));
                assertThat(size).isEqualTo(i + 1);
                faulty.run(Duration.ofMillis(100));
            }
            faulty.awaitCalm();

            assertThat(faulty.machine("A").commands)
                    .isEqualTo(LongStream.range(0, 30).boxed().toList());
        });
    }

    @Test
    void a_request_outlives_the_restart_of_the_only_member() {
        var single = DriverCluster.of(1, 1, Journal::new, DriverProcess::start);
        single.awaitCalm();

        var position = single.client().submit(CODECS, 7L);
        single.restart("A");

        assertThat(single.await(position)).isZero();
        assertThat(single.machine("A").commands).isEqualTo(List.of(7L));
    }

    @Test
    void a_cluster_is_not_calm_while_a_request_is_open() {
        cluster.awaitCalm();

        var _ = cluster.client().submit(CODECS, 7L);
        cluster.awaitCalm();

        assertThat(cluster.running())
                .allSatisfy(id -> assertThat(cluster.machine(id).commands).containsExactly(7L));
    }

    @Test
    void a_query_of_bytes_gets_its_result() {
        var echo = DriverCluster.of(3, 1, EchoMachine::new, DriverProcess::start);
        ByteBuffer query = ByteBuffer.wrap(new byte[] {1, 2});

        assertThat(echo.await(echo.client().read(query)).result()).isEqualTo(query);
    }

    @Test
    void a_rejection_is_not_retried() {
        assertThatThrownBy(() -> cluster.await(cluster.client().submit(ByteBuffer.allocate(2 << 20))))
                .hasCauseInstanceOf(RaftException.Rejected.class);
    }

    @Test
    void the_exception_of_a_query_is_not_retried() {
        assertThatThrownBy(() -> cluster.await(cluster.client().read(journal -> journal.commands.get(9))))
                .hasCauseInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("Index 9");
    }

    @Test
    void a_request_without_a_majority_ends_after_a_minute() {
        cluster.crash("B");
        cluster.crash("C");

        assertThatThrownBy(() -> cluster.await(cluster.client().submit(CODECS, 1L)))
                .hasCauseInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("no leader has responded");
    }

    @Test
    void a_wait_for_an_open_request_fails_instead_of_hanging() {
        var position = cluster.client().submit(CODECS, 1L).thenApply(first -> first);

        assertThatThrownBy(position::join).hasMessageContaining("cluster.await(future)");
        assertThatThrownBy(position::get).hasMessageContaining("cluster.await(future)");
    }
}
