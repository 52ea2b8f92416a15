package io.raftlite.sim.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeedRunnerTest {
    /** A run with a task that repeats itself at once, like a retry without a pause. */
    public static final class BusyRun extends SimRun {
        private BusyRun() {
            super(1);
        }

        public static BusyRun of(String plan) {
            return new BusyRun();
        }

        @Override
        protected void script() {
            retry();
            threads().sleep(SECOND);
        }

        private void retry() {
            note(() -> "retries");
            eventQueue().in(0, this::retry);
        }

        @Override
        protected String choices() {
            return "none";
        }

        @Override
        protected SimConnection connect(SimJvm opener, NodeId address, SimNode node) {
            return new SimConnection(this, opener, address, node);
        }

        @Override
        public SimMachine host(NodeId id) {
            throw new IllegalArgumentException("this run has no machine " + id);
        }

        @Override
        public Connections connections() {
            return new Connections(1, 0, 0);
        }

        @Override
        public boolean hasFaults() {
            return false;
        }
    }

    @Test
    void a_run_in_which_no_time_passes_fails_with_its_seed_and_its_last_events() {
        SeedRunner.Result result = runner().run("7", 2);

        assertThat(result.report().lines())
                .containsExactly(
                        "none",
                        "     0.000 ms  retries",
                        "     0.000 ms  retries",
                        "seed 7: no time has passed in 20000 events",
                        "replay it: mvn -pl raft-tests -am verify -Dtest=SomeTest -Draft.seed=7");
    }

    @Test
    void a_search_fails_with_the_report_of_a_failed_plan() {
        assertThatThrownBy(() -> SeedRunner.search(SeedRunnerTest::runner, List.of("7", "8"), 1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("seed 7: no time has passed");
    }

    private static SeedRunner runner() {
        return new SeedRunner(BusyRun.class, "SomeTest", Redirects.OF_NODES_AND_CLIENTS, Map.of());
    }
}
