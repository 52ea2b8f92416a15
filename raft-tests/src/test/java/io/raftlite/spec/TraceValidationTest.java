package io.raftlite.spec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("spec")
class TraceValidationTest {
    private static final long FIRST_SEED = Long.getLong("raft.spec.seed", 1);
    private static final long SEEDS = Long.getLong("raft.spec.seeds", 50);
    private static final int MIN_LINES = 100;
    private static final int MAX_LINES = 500;
    private static final int SPLIT_FOUNDINGS = 15;

    @TempDir
    Path work;

    @Test
    void what_the_servers_do_is_a_behaviour_of_the_specification() {
        Tlc tlc = new Tlc(work);
        Set<String> actions = new TreeSet<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            List<String> trace = TracedRun.of(seed, lines(seed));
            trace.forEach(line -> actions.add(TraceMutations.kind(line)));

            Tlc.Outcome outcome = tlc.explain(trace);

            assertThat(outcome.violated())
                    .as(failureReport(seed, trace, outcome))
                    .contains("NotAtEnd");
        }
        System.out.println(SEEDS + " traces explained, with the actions " + actions);
    }

    /** Few random runs have two leaders that each begin a log. */
    @Test
    void a_split_founding_is_a_behaviour_of_the_specification() {
        Tlc tlc = new Tlc(work);
        long[] seeds = LongStream.range(FIRST_SEED, FIRST_SEED + 10_000)
                .filter(seed -> foundings(TracedRun.of(seed, lines(seed))) > 1)
                .limit(SPLIT_FOUNDINGS)
                .toArray();

        assertThat(seeds).hasSize(SPLIT_FOUNDINGS);
        for (long seed : seeds) {
            List<String> trace = TracedRun.of(seed, lines(seed));
            Tlc.Outcome outcome = tlc.explain(trace);
            assertThat(outcome.violated())
                    .as(failureReport(seed, trace, outcome))
                    .contains("NotAtEnd");
        }
    }

    /** Counts the different entries that were written at index 1. */
    private static long foundings(List<String> trace) {
        return trace.stream()
                .filter(line -> TraceMutations.kind(line).equals("issue"))
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .filter(write -> write.get("from").getAsLong() == 1)
                .map(write -> write.getAsJsonArray("entries").get(0))
                .distinct()
                .count();
    }

    /** Returns the length of a seed's trace, so that the seeds give a mixture of short and long ones. */
    private static int lines(long seed) {
        return MIN_LINES + (int) (seed * 83 % (MAX_LINES - MIN_LINES + 1));
    }

    static String failureReport(long seed, List<String> trace, Tlc.Outcome outcome) {
        String where = outcome.depth() > 0 && outcome.depth() < trace.size()
                ? "no step explains line " + (outcome.depth() + 1) + ": " + trace.get(outcome.depth())
                : String.join(System.lineSeparator(), outcome.output());
        return "seed " + seed + " (repeat with -Draft.spec.seed=" + seed + " -Draft.spec.seeds=1): " + where;
    }
}
