package io.raftlite.explore.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Bootstrap;
import io.raftlite.bootstrap.Reason;
import io.raftlite.explore.bootstrap.BootstrapExploration.Report;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Explores the bootstrap rule: every build the quick scopes, {@code -Pfull} the usual ones, and {@code -Draft.exhaustive=true} the deep ones too. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class BootstrapExplorationTest {

    @Test
    void no_order_of_steps_in_a_quick_scope_violates_a_guarantee() {
        BootstrapScopes.quick().forEach(BootstrapExplorationTest::explore);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("search")
    void no_order_of_steps_violates_a_guarantee_and_each_reason_and_excuse_is_needed(Bootstrap policy) {
        List<Report> reports = explore(BootstrapScopes.usual(), policy);
        if (Boolean.getBoolean("raft.exhaustive")) {
            assertThat(explore(BootstrapScopes.exhaustive(), policy)).isNotEmpty();
        }

        assertThat(reports.stream().flatMap(report -> report.reasons().stream()))
                .hasSameElementsAs(Arrays.stream(Reason.values())
                        .filter(reason -> occursWith(policy, reason))
                        .toList());
        assertThat(reports.stream().flatMap(report -> report.excuses().keySet().stream()))
                .hasSameElementsAs(Arrays.stream(Excuse.values())
                        .filter(excuse -> excuse.holdsWith(policy))
                        .toList());
    }

    /** Each policy has its own reason to wait for a founder's response. */
    private static boolean occursWith(Bootstrap policy, Reason reason) {
        return reason != (policy == Bootstrap.ALL ? Reason.NO_RESPONSE_YET : Reason.FOUNDER_MISSING);
    }

    private static List<Report> explore(List<BootstrapScope> scopes, Bootstrap policy) {
        return scopes.stream()
                .filter(scope -> scope.policy() == policy)
                .map(BootstrapExplorationTest::explore)
                .toList();
    }

    private static Report explore(BootstrapScope scope) {
        long start = System.nanoTime();
        Report report = BootstrapExploration.of(scope);
        System.out.printf(
                "%s: %,d states, %,d steps, depth %d%s, %.1f s, excuses %s%n",
                scope,
                report.states(),
                report.steps(),
                report.depth(),
                report.isComplete() ? " (all there are)" : "",
                (System.nanoTime() - start) / 1e9,
                report.excuses());
        return report;
    }
}
