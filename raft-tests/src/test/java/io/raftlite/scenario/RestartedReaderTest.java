package io.raftlite.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.sim.scenario.Scenario;
import org.junit.jupiter.api.Test;

/** A server of a scenario has other nonces after a restart. */
class RestartedReaderTest {
    @Test
    void a_response_to_the_earlier_run_confirms_no_stale_read() {
        String steps = """
                cluster 3
                elect A
                propose A x=1
                run 200ms
                read C x
                deliver C->A
                delay A->C
                crash C
                restart C
                run 200ms
                propose A x=2
                deliver A->B
                deliver B->A
                read C x
                deliver A->C late
                run 200ms
                """;

        assertThat(Scenario.of("restart", steps).run()).contains("C answers read x: 2");
    }
}
