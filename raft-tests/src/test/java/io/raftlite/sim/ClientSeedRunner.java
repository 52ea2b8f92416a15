package io.raftlite.sim;

import io.raftlite.sim.LifecycleSeedRunner.Result;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/** Runs plans of the client's simulation behind an {@link EngineClassLoader}, one at a time. Only classes of the JDK cross its border. */
public final class ClientSeedRunner {
    /** After a seed, it selects a run with {@linkplain ClientPlan#floods floods}. */
    private static final String FLOOD = "+flood";

    /** After a seed, it selects a run with a {@link SecondCluster}. */
    private static final String SECOND = "+second";

    /** Of so many seeds, one has a further run with floods, and one with a second cluster. The number is odd, so that half of those are mild. */
    private static final int DISTANCE = 5;

    private static final String REPLAY =
            "replay it: mvn -pl raft-tests -am verify -Dtest=ClientFaultsTest -Draft.seed=";

    private final BiFunction<String, Integer, Object[]> entryPoint;

    /** @param mutated classes to load instead of the compiled ones, by name */
    @SuppressWarnings("unchecked")
    public ClientSeedRunner(Map<String, byte[]> mutated) {
        try {
            this.entryPoint =
                    (BiFunction<String, Integer, Object[]>) new EngineClassLoader(mutated, Redirects.OF_CLIENTS)
                            .loadClass(EntryPoint.class.getName())
                            .getConstructor()
                            .newInstance();
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /**
     * Runs a plan; the report has the last {@code events} events.
     *
     * @param plan a seed, or the arguments of {@link ClientPlan#scripted}, such as {@code 1,FIREWALL,HANG,follower}; either may end
     *     with a pattern for the activities
     */
    @SuppressWarnings("unchecked")
    public Result run(String plan, int events) {
        Object[] parts = entryPoint.apply(plan, events);
        return new Result((String) parts[0], (Map<String, Long>) parts[1], (String) parts[2]);
    }

    /** Returns the plans that a search runs for a seed. */
    public static List<String> plans(long seed) {
        String plain = Long.toString(seed);
        return switch (Math.floorMod(seed, DISTANCE)) {
            case 0 -> List.of(plain, plain + FLOOD);
            case 2 -> List.of(plain, plain + SECOND);
            default -> List.of(plain);
        };
    }

    /** Prints the report of one plan, with all its events. */
    public static void main(String[] arguments) throws IOException {
        System.out.write(new ClientSeedRunner(Map.of())
                .run(arguments[0], Integer.MAX_VALUE)
                .report()
                .getBytes(StandardCharsets.UTF_8));
        System.out.flush();
    }

    /** Runs a plan inside the {@link EngineClassLoader}. */
    public static final class EntryPoint implements BiFunction<String, Integer, Object[]> {
        @Override
        public Object[] apply(String plan, Integer events) {
            ClientRun run = new ClientRun(parse(plan.split(",", -1)), rules());
            Optional<Throwable> failure = run.run();
            String violation = failure.map(
                            cause -> cause instanceof SimulationException ? cause.getMessage() : cause.toString())
                    .orElse("");
            StringWriter text = new StringWriter();
            PrintWriter report = new PrintWriter(text);
            report.println(run.plan());
            run.trace(events).forEach(report::println);
            failure.filter(cause -> !(cause instanceof SimulationException) || cause.getCause() != null)
                    .ifPresent(bug -> bug.printStackTrace(report));
            report.println("seed " + plan + ": " + violation);
            report.println(REPLAY + plan);
            return new Object[] {violation, run.counts(), text.toString()};
        }

        private static ClientPlan parse(String[] parts) {
            boolean floods = parts[0].contains(FLOOD);
            long seed = Long.parseLong(parts[0].replace(FLOOD, "").replace(SECOND, ""));
            String activities = parts.length == 2 || parts.length == 5 ? parts[parts.length - 1] : ".*";
            return parts.length <= 2
                    ? ClientPlan.of(seed, activities, floods, parts[0].contains(SECOND))
                    : ClientPlan.scripted(
                            seed,
                            ClientPlan.Access.valueOf(parts[1]),
                            ClientFault.valueOf(parts[2]),
                            parts[3].equals("leader"),
                            activities,
                            floods);
        }

        private static Set<ClientRule> rules() {
            String only = System.getProperty("raft.rules", "");
            return only.isEmpty()
                    ? EnumSet.allOf(ClientRule.class)
                    : EnumSet.copyOf(Arrays.stream(only.split(",", -1))
                            .map(ClientRule::valueOf)
                            .toList());
        }
    }
}
