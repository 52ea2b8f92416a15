package io.raftlite.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.sim.explore.Exploration;
import io.raftlite.sim.explore.OldDiskScopes;
import io.raftlite.sim.explore.Scope;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Explores small clusters without a violation: every build the quickest scopes, {@code -Pfull} all. With {@code
 * -Pexhaustive}, or {@code -Draft.exhaustive=true}, they go deeper, which takes minutes.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class ExplorationTest {
    static Stream<Scope> sample() {
        return Scopes.quick().stream().limit(4);
    }

    @ParameterizedTest
    @MethodSource("sample")
    void no_interleaving_of_a_quick_scope_violates_a_guarantee(Scope scope) {
        explore(scope);
    }

    static Stream<Scope> scopes() {
        return (Boolean.getBoolean("raft.exhaustive") ? Scopes.exhaustive() : Scopes.usual()).stream();
    }

    @ParameterizedTest
    @MethodSource("scopes")
    @Tag("long")
    @Tag("search")
    void no_interleaving_violates_a_guarantee(Scope scope) {
        explore(scope);
    }

    private static void explore(Scope scope) {
        long start = System.nanoTime();

        OldDiskScopes.Result result = OldDiskScopes.explore(scope);

        Exploration.Report report = result.report();
        double seconds = (System.nanoTime() - start) / 1e9;
        System.out.printf(
                "%s: %,d states, %,d steps, %,d excused, depth %d%s, %.1f s, %,d states/s%n",
                report.scope(),
                report.states(),
                report.steps(),
                result.excused(),
                report.depth(),
                report.complete() ? " (all there are)" : "",
                seconds,
                (long) (report.states() / seconds));
        assertThat(report.terms()).isPositive();
        assertThat(Scopes.lacksEarlyCommit(report)).isFalse();
    }

    @Test
    void an_exploration_is_the_same_every_time() {
        Scope scope = Scopes.quick().get(1);

        assertThat(Exploration.of(scope)).isEqualTo(Exploration.of(scope));
    }
}
