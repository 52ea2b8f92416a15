package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.replica.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.DayOfWeek;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A machine that was restored from a snapshot behaves like the one that took it. */
class TypedSnapshotTest {
    /** The set of "wash", "dry" and "iron" as release 1.1 writes it. */
    private static final String OLD_JOBS = "0100000003" + "00000003647279" + "0000000469726f6e" + "0000000477617368";

    /** Keeps the set that it is restored with. */
    private static final class Jobs extends TypedMachine<String, String, Set<String>> {
        private Set<String> jobs;

        Jobs(Set<String> empty) {
            this.jobs = empty;
        }

        @Override
        protected String apply(String job) {
            jobs.add(job);
            return jobs.toString();
        }

        @Override
        protected Set<String> state() {
            return jobs;
        }

        @Override
        protected void restore(Set<String> state) {
            jobs = state;
        }
    }

    private record Plan(
            Map<String, Integer> cache,
            Map<String, Set<String>> tags,
            SortedMap<String, NavigableSet<Integer>> hours,
            Set<DayOfWeek> days,
            Map<String, Integer> counts) {}

    private static final class Planner extends TypedMachine<String, String, Plan> {
        private Plan plan = new Plan(
                new LinkedHashMap<>(16, 0.75f, true),
                new HashMap<>(),
                new TreeMap<>(),
                EnumSet.noneOf(DayOfWeek.class),
                new TreeMap<>(Comparator.reverseOrder()));

        @Override
        protected String apply(String command) {
            return command;
        }

        @Override
        protected Plan state() {
            return plan;
        }

        @Override
        protected void restore(Plan state) {
            plan = state;
        }
    }

    /** Orders its jobs by priorities that it has only after {@code restore} has begun. */
    private static final class Prioritised extends TypedMachine<String, String, Prioritised.State> {
        private record State(Map<String, Integer> priorities, Set<String> jobs) {}

        private final Map<String, Integer> priorities = new HashMap<>();
        private final TreeSet<String> jobs = new TreeSet<>(Comparator.comparing(priorities::get));

        @Override
        protected String apply(String job) {
            priorities.put(job, -priorities.size());
            jobs.add(job);
            return jobs.toString();
        }

        @Override
        protected State state() {
            return new State(new HashMap<>(priorities), new TreeSet<>(jobs));
        }

        @Override
        protected void restore(State state) {
            priorities.putAll(state.priorities);
            jobs.addAll(state.jobs);
        }
    }

    private static String apply(TypedMachine<String, String, ?> machine, String... commands) {
        String last = "";
        for (String command : commands) {
            last = machine.results()
                    .decode(machine.apply(1, 0, machine.commands().encode(command)));
        }
        return last;
    }

    private static <M extends StateMachine> M restored(StateMachine from, M fresh) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        from.snapshot().writeTo(bytes);
        fresh.restore(new ByteArrayInputStream(bytes.toByteArray()));
        return fresh;
    }

    static Stream<Supplier<Set<String>>> orderedSets() {
        return Stream.of(
                LinkedHashSet::new,
                () -> Collections.synchronizedSet(new LinkedHashSet<>()),
                TreeSet::new,
                () -> new TreeSet<>(Comparator.reverseOrder()),
                () -> new TreeSet<>(String.CASE_INSENSITIVE_ORDER));
    }

    @ParameterizedTest
    @MethodSource("orderedSets")
    void a_set_keeps_its_order_also_for_later_elements(Supplier<Set<String>> empty) throws IOException {
        Jobs original = new Jobs(empty.get());
        apply(original, "wash", "dry", "iron", "air out");

        Jobs restored = restored(original, new Jobs(empty.get()));

        assertThat(apply(restored, "fold", "DRY")).isEqualTo(apply(original, "fold", "DRY"));
    }

    @Test
    void the_components_of_a_record_keep_their_kinds_even_if_they_are_empty() throws IOException {
        Planner original = new Planner();
        original.plan.cache.put("b", 1);
        original.plan.cache.put("a", 2);

        Plan plan = restored(original, new Planner()).plan;
        plan.cache.merge("b", 1, Integer::sum);
        plan.days.addAll(List.of(DayOfWeek.FRIDAY, DayOfWeek.MONDAY));
        plan.counts.put("a", 1);
        plan.counts.put("b", 1);

        assertThat(plan.cache.keySet()).containsExactly("a", "b");
        assertThat(plan.days).containsExactly(DayOfWeek.MONDAY, DayOfWeek.FRIDAY);
        assertThat(plan.counts.keySet()).containsExactly("b", "a");
    }

    @Test
    void a_nested_set_keeps_its_order_and_stays_sorted_if_its_type_says_so() throws IOException {
        Planner original = new Planner();
        original.plan.tags.put("x", new LinkedHashSet<>(List.of("aa", "b")));
        original.plan.hours.put("x", new TreeSet<>());

        Plan plan = restored(original, new Planner()).plan;
        plan.hours.get("x").addAll(List.of(9, -1));

        assertThat(plan.tags.get("x")).containsExactly("aa", "b");
        assertThat(plan.hours.get("x")).containsExactly(-1, 9);
    }

    @Test
    void a_comparator_that_cannot_be_restored_is_refused() {
        Planner original = new Planner();
        original.plan.hours.put("x", new TreeSet<>(Comparator.reverseOrder()));

        assertThatThrownBy(() -> restored(original, new Planner()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("NavigableSet<Integer> has a comparator");
    }

    private record Unsortable(SortedSet<byte[]> keys) {}

    @Test
    void a_sorted_type_without_a_natural_order_is_refused_at_once() {
        assertThatThrownBy(() -> Codec.of(Unsortable.class)).hasMessageContaining("byte[] is not Comparable");
    }

    @Test
    void a_comparator_that_needs_the_restored_state_is_not_used_before_it() throws IOException {
        Prioritised original = new Prioritised();
        apply(original, "wash", "dry", "iron");

        assertThat(apply(restored(original, new Prioritised()), "fold")).isEqualTo("[fold, iron, dry, wash]");
    }

    @Test
    void a_text_keeps_half_of_a_surrogate_pair() throws IOException {
        List<String> texts = List.of("a\uD83D", "a?", "\uDE00\uD83D\uDE00\uD83D", "\uD7FF\uFFFD");

        Jobs restored = restored(new Jobs(new LinkedHashSet<>(texts)), new Jobs(new LinkedHashSet<>()));

        assertThat(restored.jobs).containsExactlyElementsOf(texts);
    }

    @Test
    void a_snapshot_of_release_1_1_is_read() throws IOException {
        Jobs jobs = new Jobs(new TreeSet<>());

        jobs.restore(new ByteArrayInputStream(HexFormat.of().parseHex(OLD_JOBS)));

        assertThat(apply(jobs, "fold")).isEqualTo("[dry, fold, iron, wash]");
    }

    @Test
    void only_the_order_of_elements_differs_from_release_1_1_and_members_do_not_compare_it() throws IOException {
        Jobs jobs = new Jobs(new LinkedHashSet<>(List.of("wash", "dry", "iron")));
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        ByteArrayOutputStream compared = new ByteArrayOutputStream();

        jobs.snapshot().writeTo(stored);
        jobs.snapshot().writeCanonicalTo(compared);

        assertThat(HexFormat.of().formatHex(stored.toByteArray()))
                .isEqualTo("0100000003" + "0000000477617368" + "00000003647279" + "0000000469726f6e");
        assertThat(HexFormat.of().formatHex(compared.toByteArray())).isEqualTo(OLD_JOBS);
    }
}
