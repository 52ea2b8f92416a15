package io.raftlite.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.explore.Scopes;
import io.raftlite.explore.bootstrap.BootstrapScope;
import io.raftlite.explore.bootstrap.BootstrapScopes;
import io.raftlite.sim.DiskRaceSeedRunner;
import io.raftlite.sim.EngineSeedRunner;
import io.raftlite.sim.client.ClientPlan;
import io.raftlite.sim.client.ClientRun;
import io.raftlite.sim.explore.Scope;
import io.raftlite.sim.jvm.SeedRunner;
import io.raftlite.sim.lifecycle.LifecycleRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Makes many deliberate changes to the core and to the engine, and requires that each is detected, by exploring small scopes or by
 * simulation.
 *
 * <p>{@code -Draft.mutant=REGEX} runs only the mutants whose name contains a match; each is printed as soon as it is
 * detected; {@code -Draft.mutant.seeds=N} says how many seeds to try at most. The table is written to
 * {@code target/mutants.md}.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class MutantsTest {
    private static final long SEEDS = Long.getLong("raft.mutant.seeds", 1_000);
    private static final long SCENARIOS = 20;
    private static final Pattern ONLY = Pattern.compile(System.getProperty("raft.mutant", ""));
    private static final Path TABLE = Path.of("target", "mutants.md");

    /** Separates the violated rule in a message from the details of one case, which follow a colon. */
    private static final Pattern FACTS = Pattern.compile("^(.{15,}?): .*$");

    /** How a mutant was detected. */
    private record Detection(Mutant mutant, String violation, String where, Duration time) {
        private String row() {
            String cell = where.replace("|", "\\|");
            return "| " + mutant.name() + " | " + mutant.breaks() + " | " + sentence() + " | " + cell + " | "
                    + String.format("%.1f s", time.toMillis() / 1_000.0) + " |";
        }

        private String sentence() {
            return violation.isEmpty()
                    ? "**nobody noticed**"
                    : FACTS.matcher(violation.lines().findFirst().orElse("").replace("broken invariant: ", ""))
                            .replaceFirst("$1");
        }
    }

    private final MutantCompiler compiler = new MutantCompiler();

    /** Runs one mutant for each search method; each needs only a few states. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "half is a majority",
                "log time goes by the leader's clock",
                "a response of an earlier membership counts"
            })
    @Tag("long")
    void deliberate_fault_is_noticed(String name) throws Exception {
        Mutant mutant = Mutants.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();

        assertThat(hunt(mutant).violation()).isNotEmpty();
    }

    @Test
    @Tag("mutants")
    void every_deliberate_fault_is_noticed() throws Exception {
        List<Mutant> mutants = Mutants.all().stream()
                .filter(mutant -> ONLY.matcher(mutant.name()).find())
                .toList();
        List<Detection> catches = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            List<Future<Detection>> hunts = new ArrayList<>();
            mutants.forEach(mutant -> hunts.add(threads.submit(() -> hunt(mutant))));
            for (Future<Detection> hunt : hunts) {
                catches.add(hunt.get());
            }
        } finally {
            threads.shutdownNow();
        }

        Files.writeString(TABLE, table(catches));
        assertThat(catches)
                .filteredOn(each -> each.violation().isEmpty())
                .extracting(each -> each.mutant().name())
                .as("faults that nobody noticed")
                .isEmpty();
    }

    /**
     * Checks only that each quoted text still exists. Running all mutants takes long, so an outdated quote would be
     * noticed late. A user's build does not run this check, which would fail after a harmless edit.
     */
    @Test
    @Tag("long")
    void every_deliberate_fault_still_matches_the_sources() {
        assertThat(Mutants.all().stream().flatMap(mutant -> Stream.concat(Stream.of(mutant), mutant.others().stream())))
                .allSatisfy(mutant -> assertThat(MutantCompiler.mutated(mutant)).contains(mutant.replacement()));
    }

    private static String table(List<Detection> catches) {
        return Stream.concat(
                        Stream.of("| fault | breaks | the checker says | found by | time |", "|---|---|---|---|---|"),
                        catches.stream().map(Detection::row))
                .collect(Collectors.joining(System.lineSeparator(), "", System.lineSeparator()));
    }

    private Detection hunt(Mutant mutant) throws IOException, ReflectiveOperationException {
        long start = System.nanoTime();
        Map<String, byte[]> mutated = compiler.compile(mutant);
        BiFunction<String, Long, String> search = search(new MutantLoader(mutated));
        List<Supplier<Optional<Detection>>> ways = switch (mutant.finder()) {
            case EXPLORATION -> List.of(() -> explore(mutant, search, start), () -> simulate(mutant, search, start));
            case SIMULATION -> List.of(() -> simulate(mutant, search, start), () -> explore(mutant, search, start));
            case DATABASE -> List.of(() -> simulate(mutant, search, start));
            case STORE ->
                List.of(() -> runSeeds(mutant, "store", seed -> search.apply(ViolationSearch.STORE_SEED, seed), start));
            case LIFECYCLE ->
                List.of(() -> runPlans(
                        mutant, LifecycleRun::runner, mutated, LifecycleMutants.plans(mutant, 2 * SEEDS), start));
            case CLIENT ->
                List.of(() ->
                        runPlans(mutant, ClientRun::runner, mutated, ClientPlan.ofSeeds(1, SEEDS).stream(), start));
            case BOOTSTRAP -> List.of(() -> exploreBootstrap(mutant, search, start));
            case SCENARIO -> List.of(() -> runScenarios(mutant, search, start));
            case STORAGE_CONTRACT -> List.of(() -> checkStorage(mutant, search, start));
            case ENGINE -> List.of(() -> runSeeds(mutant, "engine", new EngineSeedRunner(mutated)::violation, start));
            case DISK_RACES ->
                List.of(() -> runSeeds(mutant, "disk races", new DiskRaceSeedRunner(mutated)::violation, start));
        };
        return ways.stream()
                .flatMap(way -> way.get().stream())
                .findFirst()
                .orElseGet(() -> caught(mutant, "", "", start));
    }

    @SuppressWarnings("unchecked")
    private static BiFunction<String, Long, String> search(ClassLoader loader) throws ReflectiveOperationException {
        return (BiFunction<String, Long, String>) loader.loadClass(ViolationSearch.class.getName())
                .getDeclaredConstructor()
                .newInstance();
    }

    private static Optional<Detection> simulate(Mutant mutant, BiFunction<String, Long, String> search, long start) {
        String way = mutant.finder() == Mutant.Finder.DATABASE ? ViolationSearch.DURABLE_SEED : ViolationSearch.SEED;
        for (long seed = 1; seed <= SEEDS; seed++) {
            String violation = search.apply(way, seed);
            if (!violation.isEmpty()) {
                return Optional.of(caught(mutant, violation, "simulation, seed " + seed, start));
            }
        }
        return Optional.empty();
    }

    private static Optional<Detection> checkStorage(
            Mutant mutant, BiFunction<String, Long, String> search, long start) {
        return Optional.of(search.apply(ViolationSearch.STORAGE_CONTRACT, 0L))
                .filter(violation -> !violation.isEmpty())
                .map(violation -> caught(mutant, violation, "storage contract", start));
    }

    private static Optional<Detection> runSeeds(Mutant mutant, String name, LongFunction<String> search, long start) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            String violation = search.apply(seed);
            if (!violation.isEmpty()) {
                return Optional.of(caught(mutant, violation, name + ", seed " + seed, start));
            }
        }
        return Optional.empty();
    }

    /** Tries the plan that is known to find the mutant first. The plan that finds it must pass without it. */
    private static Optional<Detection> runPlans(
            Mutant mutant,
            Function<Map<String, byte[]>, SeedRunner> runners,
            Map<String, byte[]> mutated,
            Stream<String> plans,
            long start) {
        SeedRunner search = runners.apply(mutated);
        Stream<String> known = Stream.of(mutant.scope()).filter(plan -> !plan.isEmpty());
        for (String plan : Stream.concat(known, plans).toList()) {
            String violation = search.run(plan, 0).violation();
            if (!violation.isEmpty()) {
                runners.apply(Map.of()).requirePasses(plan);
                String simulation = mutant.finder().name().toLowerCase(Locale.ROOT);
                return Optional.of(caught(mutant, violation, simulation + ", seed " + plan, start));
            }
        }
        return Optional.empty();
    }

    private static Optional<Detection> runScenarios(
            Mutant mutant, BiFunction<String, Long, String> search, long start) {
        for (long seed = 0; seed < SCENARIOS; seed++) {
            String violation = search.apply(ViolationSearch.SCENARIO, seed);
            if (!violation.isEmpty()) {
                return Optional.of(caught(mutant, violation, "simulation, story " + seed, start));
            }
        }
        return Optional.empty();
    }

    private static Optional<Detection> explore(Mutant mutant, BiFunction<String, Long, String> search, long start) {
        for (long scope : scopes(mutant)) {
            String violation = search.apply(ViolationSearch.SCOPE, scope);
            if (!violation.isEmpty()) {
                return Optional.of(caught(mutant, violation, "exploration, " + where(violation), start));
            }
        }
        return Optional.empty();
    }

    private static Optional<Detection> exploreBootstrap(
            Mutant mutant, BiFunction<String, Long, String> search, long start) {
        List<String> names =
                BootstrapScopes.usual().stream().map(BootstrapScope::name).toList();
        assertThat(names).as("scopes").contains(mutant.scope());
        return Optional.of(search.apply(ViolationSearch.BOOTSTRAP_SCOPE, (long) names.indexOf(mutant.scope())))
                .filter(violation -> !violation.isEmpty())
                .map(violation -> caught(mutant, violation, "bootstrap, " + where(violation), start));
    }

    /** Returns the numbers of all scopes, that of the mutant first. */
    private static List<Long> scopes(Mutant mutant) {
        List<String> names = Scopes.quick().stream().map(Scope::name).toList();
        if (!mutant.scope().isEmpty()) {
            assertThat(names).as("scopes").contains(mutant.scope());
        }
        return LongStream.range(0, names.size())
                .boxed()
                .sorted(Comparator.comparing(
                        number -> !names.get(number.intValue()).equals(mutant.scope())))
                .toList();
    }

    private static String where(String violation) {
        Matcher scope = Pattern.compile("in the scope \"([^\"]+)\", after (\\d+) states")
                .matcher(violation);
        return scope.find() ? scope.group(1) + ", state " + scope.group(2) : "by what it never reached";
    }

    private static Detection caught(Mutant mutant, String violation, String where, long start) {
        Detection found = new Detection(mutant, violation, where, Duration.ofNanos(System.nanoTime() - start));
        System.out.println(found.row());
        return found;
    }
}
