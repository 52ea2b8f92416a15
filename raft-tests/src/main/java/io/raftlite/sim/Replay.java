package io.raftlite.sim;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Repeats one seed of {@link RandomRun}, prints the result, and writes an HTML page on request.
 *
 * <pre>{@code
 * java -cp … io.raftlite.sim.Replay --seed 7 --html run.html
 * }</pre>
 *
 * @hidden
 */
public final class Replay {
    private static final String USAGE = "usage: io.raftlite.sim.Replay --seed N [--html FILE] [--events N]";
    private static final String DEFAULT_EVENTS = "5000";

    private Replay() {}

    /**
     * Runs a seed: {@code --seed N}, {@code --html FILE} for a page, and {@code --events N} for the number of events on
     * it, 5,000 by default. The system properties of {@link RunPlan#requested} can leave out parts of the run. The exit
     * code is 0 if there was no violation, 1 if there was one, 2 for invalid arguments.
     */
    public static void main(String[] arguments) throws IOException {
        System.exit(run(arguments));
    }

    static int run(String... arguments) throws IOException {
        Map<String, String> options = new TreeMap<>();
        for (int i = 0; i + 1 < arguments.length; i += 2) {
            options.put(arguments[i], arguments[i + 1]);
        }
        String html = options.remove("--html");
        String seed = options.remove("--seed");
        Optional<RunPlan> plan;
        int events;
        try {
            plan = RunPlan.requested(setting -> setting.equals("raft.seed") ? seed : System.getProperty(setting));
            events = Integer.parseInt(
                    Optional.ofNullable(options.remove("--events")).orElse(DEFAULT_EVENTS));
        } catch (IllegalArgumentException wrong) {
            System.err.println(wrong.getMessage());
            return misused();
        }
        if (plan.isEmpty() || !options.isEmpty() || arguments.length % 2 != 0 || events < 1) {
            return misused();
        }
        Recording recording = html == null ? Recording.off() : new Recording(events);
        String failure = run(plan.get(), recording);
        if (html != null) {
            recording.writeTo(html, failure);
            System.out.println("the run is shown in " + html);
        }
        return failure.isEmpty() ? 0 : 1;
    }

    private static int misused() {
        System.err.println(USAGE);
        return 2;
    }

    /** Runs a plan, prints the result, and returns the failure message; empty if there was no violation. */
    private static String run(RunPlan plan, Recording recording) {
        try {
            System.out.println("all promises were kept: " + RandomRun.of(plan, recording));
            return "";
        } catch (SimulationException broken) {
            System.out.println(broken.getMessage());
            return String.valueOf(broken.getMessage());
        }
    }
}
