package io.raftlite.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The plan of a {@link RandomRun}: the faults and their times, the number of clients, and the length of the time with
 * faults. It follows from a seed. Parts can be left out without changing the others.
 *
 * <p>Each seed first draws which kinds of faults there are, how often they happen, and how long they last: a run with
 * few kinds explores their consequences better than one with all of them (Groce et al.: <i>Swarm Testing</i>, ISSTA
 * 2012).
 *
 * @hidden
 */
public final class RunPlan {
    private static final double[] SHARES = {0.05, 0.1, 0.2, 0.3, 0.5};
    private static final long[] GAPS_MILLIS = {100, 200, 400, 600, 1_000};
    private static final long[] DURATION_PERCENT = {10, 40, 100, 100};
    private static final Duration FAULT_PHASE = Duration.ofSeconds(6);
    private static final int MAX_CLIENTS = 6;
    private static final double DURABLE_SHARE = 0.2;

    /**
     * One planned fault.
     *
     * @param number determines the fault's random numbers; it does not change when others are left out
     * @param at when it is injected, relative to the start of the run
     */
    record Step(int number, Duration at, FaultKind kind) {}

    private final long seed;
    private final List<Step> steps;
    private final long durationPercent;
    private final int clients;
    private final Duration storm;
    private final boolean isDurable;

    private RunPlan(long seed, List<Step> steps, long durationPercent, int clients, Duration storm, boolean isDurable) {
        this.seed = seed;
        this.steps = List.copyOf(steps);
        this.durationPercent = durationPercent;
        this.clients = clients;
        this.storm = storm;
        this.isDurable = isDurable;
    }

    /** Returns the whole plan of a seed. */
    public static RunPlan of(long seed) {
        Lots random = new Lots(seed, "plan");
        double share = SHARES[(int) random.between(0, SHARES.length - 1L)];
        long gap = GAPS_MILLIS[(int) random.between(0, GAPS_MILLIS.length - 1L)];
        long lasting = DURATION_PERCENT[(int) random.between(0, DURATION_PERCENT.length - 1L)];
        int clients = (int) random.between(1, MAX_CLIENTS);
        List<FaultKind> kinds = kinds(seed, share);
        List<Step> steps = new ArrayList<>();
        if (random.happens(0.4)) {
            steps.add(new Step(0, Duration.ZERO, FaultKind.CHANGE_CONDITIONS));
        }
        Duration at = gap(seed, 1, gap);
        for (int number = 1; at.compareTo(FAULT_PHASE) < 0; number++) {
            Lots own = new Lots(seed, "kind " + number);
            steps.add(new Step(number, at, kinds.get((int) own.between(0, kinds.size() - 1L))));
            at = at.plus(gap(seed, number + 1, gap));
        }
        return new RunPlan(
                seed, steps, lasting, clients, FAULT_PHASE, new Lots(seed, "durable").happens(DURABLE_SHARE));
    }

    private static List<FaultKind> kinds(long seed, double share) {
        FaultKind[] all = FaultKind.values();
        List<FaultKind> drawn = new ArrayList<>();
        for (FaultKind kind : all) {
            if (new Lots(seed, "draws " + kind).happens(share)) {
                drawn.add(kind);
            }
        }
        return drawn.isEmpty() ? List.of(all[(int) new Lots(seed, "draws one").between(0, all.length - 1L)]) : drawn;
    }

    private static Duration gap(long seed, int number, long maxMillis) {
        return Duration.ofNanos(
                new Lots(seed, "gap " + number).between(10 * FaultContext.MILLI, maxMillis * FaultContext.MILLI));
    }

    /**
     * Reads a plan from settings like the system properties: {@code raft.seed}, for a part of the plan {@code
     * raft.only}, {@code raft.clients} and {@code raft.storm}, {@code raft.durable} for the kind of state machine, and {@code raft.version} for the version to which it
     * belongs.
     *
     * @param settings returns the value of a setting, or null; {@code System::getProperty} for example
     * @throws IllegalArgumentException if the version differs from this one, or a setting is invalid
     */
    public static Optional<RunPlan> requested(UnaryOperator<String> settings) {
        String seed = settings.apply("raft.seed");
        if (seed == null) {
            return Optional.empty();
        }
        RunPlan plan = of(number("raft.seed", seed));
        String version = settings.apply("raft.version");
        if (version != null && !version.equals(CodeVersion.OF_A_RUN)) {
            throw new IllegalArgumentException(
                    "seed " + seed + " was run by version " + version + ", and this is version "
                            + CodeVersion.OF_A_RUN
                            + ": it cannot be the same run; take the sources of that version, or leave out"
                            + " -Draft.version to see what the seed does here");
        }
        String only = settings.apply("raft.only");
        if (only != null) {
            List<Integer> numbers = new ArrayList<>();
            for (String one : only.split(",", -1)) {
                if (!one.isEmpty()) {
                    numbers.add((int) number("raft.only", one));
                }
            }
            plan = plan.only(numbers);
        }
        String clients = settings.apply("raft.clients");
        if (clients != null) {
            plan = plan.withClients((int) number("raft.clients", clients));
        }
        String durable = settings.apply("raft.durable");
        if (durable != null) {
            if (!durable.equals("true") && !durable.equals("false")) {
                throw new IllegalArgumentException("raft.durable is neither true nor false: '" + durable + "'");
            }
            plan = plan.withDurableMachines(durable.equals("true"));
        }
        String storm = settings.apply("raft.storm");
        return Optional.of(storm == null ? plan : plan.withStorm(Duration.ofMillis(number("raft.storm", storm))));
    }

    private static long number(String setting, String value) {
        try {
            return Long.parseLong(value.trim());
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException(setting + " is no number: '" + value + "'", wrong);
        }
    }

    public long seed() {
        return seed;
    }

    List<Step> steps() {
        return steps;
    }

    long durationPercent() {
        return durationPercent;
    }

    /** Returns how many clients there are. */
    public int clients() {
        return clients;
    }

    /** Returns the length of the fault phase, in simulated time. */
    public Duration storm() {
        return storm;
    }

    /** Returns the numbers of the remaining faults. */
    public List<Integer> strikes() {
        return steps.stream().map(Step::number).toList();
    }

    /** Returns how often each kind of fault is in the plan. */
    SortedMap<String, Long> faultCounts() {
        TreeMap<String, Long> counts = new TreeMap<>();
        strikesByKind().forEach((kind, numbers) -> counts.put(kind, (long) numbers.size()));
        return counts;
    }

    /** Returns the numbers of the remaining faults, by kind. */
    public SortedMap<String, List<Integer>> strikesByKind() {
        TreeMap<String, List<Integer>> byKind = new TreeMap<>();
        steps.forEach(step -> byKind.computeIfAbsent(step.kind.toString(), kind -> new ArrayList<>())
                .add(step.number));
        return byKind;
    }

    /** Leaves out every fault except those with these numbers. */
    public RunPlan only(Collection<Integer> numbers) {
        TreeSet<Integer> wanted = new TreeSet<>(numbers);
        List<Step> left =
                steps.stream().filter(step -> wanted.contains(step.number)).toList();
        return new RunPlan(seed, left, durationPercent, clients, storm, isDurable);
    }

    /** Keeps only {@code count} of the clients. */
    public RunPlan withClients(int count) {
        if (count < 1 || count > clients) {
            throw new IllegalArgumentException("of " + clients + " clients, " + count + " cannot be left");
        }
        return new RunPlan(seed, steps, durationPercent, count, storm, isDurable);
    }

    /** Ends the faults earlier; later ones are left out. */
    public RunPlan withStorm(Duration length) {
        if (length.isNegative() || length.compareTo(storm) > 0) {
            throw new IllegalArgumentException("of a storm of " + storm + ", " + length + " cannot be left");
        }
        List<Step> left =
                steps.stream().filter(step -> step.at.compareTo(length) < 0).toList();
        return new RunPlan(seed, left, durationPercent, clients, length, isDurable);
    }

    /** Sets whether the state machines of a {@link RandomRun} keep their state in a database; they do for a fifth of the seeds. */
    public RunPlan withDurableMachines(boolean areDurable) {
        return new RunPlan(seed, steps, durationPercent, clients, storm, areDurable);
    }

    boolean isDurable() {
        return isDurable;
    }

    /** Returns the settings with which {@link #requested} returns this run again, with the version. */
    public String settings() {
        RunPlan whole = of(seed);
        StringBuilder all = new StringBuilder("-Draft.seed=" + seed);
        if (!steps.equals(whole.withStorm(storm).steps)) {
            List<String> numbers =
                    steps.stream().map(step -> String.valueOf(step.number)).toList();
            all.append(" -Draft.only=").append(String.join(",", numbers));
        }
        if (clients != whole.clients) {
            all.append(" -Draft.clients=").append(clients);
        }
        if (!storm.equals(whole.storm)) {
            all.append(" -Draft.storm=").append(storm.toMillis());
        }
        if (isDurable != whole.isDurable) {
            all.append(" -Draft.durable=").append(isDurable);
        }
        return all.append(" -Draft.version=").append(CodeVersion.OF_A_RUN).toString();
    }

    /** Describes the plan, with one line per fault. */
    @Override
    public String toString() {
        StringBuilder all = new StringBuilder(String.format(
                Locale.ROOT,
                "seed %d: a storm of %d ms, clients: %d, strikes: %d, %s%n",
                seed,
                storm.toMillis(),
                clients,
                steps.size(),
                Limits.of(seed)));
        for (Step step : steps) {
            all.append(String.format(
                    Locale.ROOT, "  %10.3f ms  strike %d: %s%n", step.at.toNanos() / 1e6, step.number, step.kind));
        }
        return all.toString();
    }
}
