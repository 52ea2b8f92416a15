package io.raftlite.mutants;

import io.raftlite.explore.Scopes;
import io.raftlite.explore.bootstrap.BootstrapExploration;
import io.raftlite.explore.bootstrap.BootstrapScopes;
import io.raftlite.node.storage.SimulatedDataDirectory;
import io.raftlite.sim.ContractCheck;
import io.raftlite.sim.ForkedLogScenario;
import io.raftlite.sim.RandomRun;
import io.raftlite.sim.RunPlan;
import io.raftlite.sim.SecondBootstrapScenario;
import io.raftlite.sim.StoreTreeRun;
import io.raftlite.sim.explore.Exploration;
import io.raftlite.sim.explore.Scope;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Searches for a violation within one class loader; only classes of the JDK cross its border.
 *
 * <p>The arguments are a search method and a number: a seed, the index of a scope, or the number of a scripted
 * scenario. Scenario 0 runs all scripts that have no seed; any other number is a seed for lease reads.
 * The result is the violation as text, or the empty text if there is none.
 */
public final class ViolationSearch implements BiFunction<String, Long, String> {
    static final String SEED = "seed";
    static final String DURABLE_SEED = "durable seed";
    static final String STORE_SEED = "store seed";
    static final String SCOPE = "scope";
    static final String BOOTSTRAP_SCOPE = "bootstrap scope";
    static final String SCENARIO = "story";
    static final String STORAGE_CONTRACT = "storage contract";

    @Override
    public String apply(String way, Long number) {
        try {
            if (way.equals(SEED) || way.equals(DURABLE_SEED)) {
                RandomRun.of(RunPlan.of(number).withDurableMachines(way.equals(DURABLE_SEED)));
                return "";
            }
            if (way.equals(STORE_SEED)) {
                StoreTreeRun.of(number);
                return "";
            }
            if (way.equals(SCENARIO)) {
                return scenario(number);
            }
            if (way.equals(STORAGE_CONTRACT)) {
                SimulatedDataDirectory.contract().forEach(ContractCheck::run);
                return "";
            }
            if (way.equals(BOOTSTRAP_SCOPE)) {
                BootstrapExploration.check(BootstrapScopes.usual().get(number.intValue()));
                return "";
            }
            return explore(Scopes.quick(), number.intValue());
        } catch (RuntimeException violation) {
            return String.valueOf(violation.getMessage());
        }
    }

    private static String scenario(long number) {
        if (number > 0) {
            return LeaseScenario.of(number);
        }
        LogTimeScenario.run();
        TimerScenario.run();
        ForkedLogScenario.run();
        JumpScenario.readThroughout();
        ReceivedDatabaseScenario.run();
        return Stream.<Supplier<String>>of(
                        FollowerReadScenario::run,
                        ReadRequestScenario::run,
                        RejoinScenario::run,
                        QuiescenceScenario::run,
                        JumpScenario::run,
                        SecondBootstrapScenario::run)
                .map(Supplier::get)
                .filter(violation -> !violation.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static String explore(List<Scope> scopes, int number) {
        if (number >= scopes.size()) {
            return "";
        }
        Exploration.Report report = Exploration.of(scopes.get(number));
        return Scopes.lacksEarlyCommit(report) ? "no leader is ahead of its disk: " + report : "";
    }
}
