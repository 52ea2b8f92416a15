package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.replica.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A state that a snapshot would change is reported after a few commands, and a correct one is not. */
class StateCheckTest {
    private record Order(List<String> items) {}

    private record Shop(Map<Integer, Order> byId, Queue<Order> open) {}

    private record Board(Map<String, Integer> scores, TreeSet<String> ranking) {}

    private static final class Account {
        private long balance;

        Account(long balance) {
            this.balance = balance;
        }
    }

    /** Keeps the state that it is restored with. A test changes the state between two commands. */
    private abstract static class Holder<S> extends TypedMachine<String, Order, S> {
        S state;
        int calls;
        long nanos;
        long nanosOfCall;

        Holder(S state) {
            super(
                    new Adapter<>(Account.class, Long.class, account -> account.balance, Account::new),
                    new Adapter<>(URI.class, String.class, URI::toString, URI::create));
            this.state = state;
            programOf(this).monitor("A", () -> nanos);
        }

        @Override
        protected Order apply(String item) {
            return new Order(Collections.singletonList(item.isEmpty() ? null : item));
        }

        @Override
        protected S state() {
            calls++;
            nanos += nanosOfCall;
            return state;
        }

        @Override
        protected void restore(S restored) {
            throw new AssertionError("the check must not restore");
        }

        String faultAfter(int count) {
            for (int i = 0; i < count; i++) {
                var _ = apply(1, 0, commands().encode("lamp"));
            }
            return programOf(this).stateFault().orElse("");
        }
    }

    private static Shop shopWithOneOrderTwice(List<String> items) {
        Order order = new Order(items);
        return new Shop(new TreeMap<>(Map.of(1, order)), new ArrayDeque<>(List.of(order)));
    }

    @Test
    void a_mutable_object_in_two_indexes_is_reported_with_both_paths() {
        assertThat(new Holder<Shop>(shopWithOneOrderTwice(new ArrayList<>())) {}.faultAfter(1))
                .startsWith("state.open[].items is the same mutable object as state.byId[].items");
        assertThat(new Holder<List<Account>>(Collections.nCopies(2, new Account(1))) {}.faultAfter(1))
                .contains("the same mutable object");
    }

    @Test
    void no_snapshot_is_written_while_a_restore_would_change_results() throws IOException {
        var machine = new Holder<Shop>(shopWithOneOrderTwice(new ArrayList<>())) {};
        Snapshot unfaithful = machine.snapshot();
        machine.state.open.clear();

        assertThatThrownBy(() -> unfaithful.writeTo(OutputStream.nullOutputStream()))
                .hasMessageContainingAll("results would differ", "state.open[].items");
        unfaithful.writeCanonicalTo(OutputStream.nullOutputStream());
        machine.snapshot().writeTo(OutputStream.nullOutputStream());
        assertThat(TypedMachine.programOf(machine).snapshotFault()).isPresent();
    }

    @Test
    void a_finding_still_prevents_a_snapshot_when_the_state_has_outgrown_the_check() {
        var machine = new Holder<List<Set<Integer>>>(new ArrayList<>(List.of(new TreeSet<>()))) {};
        assertThat(machine.faultAfter(1)).contains("would no longer sort");

        machine.state.addAll(0, Collections.nCopies(50_000, Set.of()));

        assertThatThrownBy(() -> machine.snapshot().writeTo(OutputStream.nullOutputStream()))
                .hasMessageContaining("would no longer sort");
    }

    @Test
    void a_concurrent_collection_prevents_a_snapshot_only_if_it_would_lose_its_order() throws IOException {
        var hashed = new Holder<List<Map<String, Long>>>(List.of(new ConcurrentHashMap<>())) {};
        var sorted = new Holder<List<Map<String, Long>>>(List.of(new ConcurrentSkipListMap<>())) {};

        hashed.snapshot().writeTo(OutputStream.nullOutputStream());

        assertThat(TypedMachine.programOf(hashed).stateFault()).isPresent();
        assertThat(TypedMachine.programOf(hashed).snapshotFault()).isEmpty();
        assertThatThrownBy(() -> sorted.snapshot().writeTo(OutputStream.nullOutputStream()))
                .hasMessageContaining("would no longer sort");
    }

    @Test
    void what_does_not_change_may_be_in_two_places() {
        assertThat(new Holder<Shop>(shopWithOneOrderTwice(List.of("lamp"))) {}.faultAfter(1))
                .isEmpty();
        assertThat(new Holder<List<URI>>(Collections.nCopies(2, URI.create("a:b"))) {}.faultAfter(1))
                .isEmpty();
        assertThat(new Holder<List<byte[]>>(Collections.nCopies(2, new byte[1])) {}.faultAfter(1))
                .isEmpty();
    }

    @Test
    void a_program_that_rebuilds_its_state_hears_only_of_what_cannot_be_written() {
        var machine = new Holder<Shop>(shopWithOneOrderTwice(new ArrayList<>())) {
            @Override
            protected boolean restoreRebuildsState() {
                return true;
            }
        };
        assertThat(machine.faultAfter(1)).isEmpty();

        machine.state.open.add(new Order(null));

        assertThat(machine.faultAfter(1)).isEqualTo("state.open[].items is null: make it an Optional");
    }

    @Test
    void a_warning_hides_no_error_of_the_same_check_or_of_a_later_one() {
        var atOnce = new Holder<Shop>(shopWithOneOrderTwice(new ArrayList<>())) {};
        var later = new Holder<Shop>(shopWithOneOrderTwice(new ArrayList<>())) {};
        assertThat(later.faultAfter(1)).contains("the same mutable object");

        atOnce.state.open.add(new Order(null));
        later.state.open.add(new Order(null));

        assertThat(List.of(atOnce.faultAfter(1), later.faultAfter(1)))
                .containsOnly("state.open[].items is null: make it an Optional");
        later.state.open.removeIf(order -> order.items == null);
        assertThat(later.faultAfter(2)).contains("is null");
    }

    @Test
    void the_advised_copies_are_not_reported_and_keep_their_order_in_a_snapshot() throws IOException {
        record Copies(Set<String> set, Map<String, Integer> map) {}
        List<String> order = List.of("pear", "apple", "quince", "fig", "date");
        Map<String, Integer> map = new LinkedHashMap<>();
        order.forEach(name -> map.put(name, 1));
        Copies copies = new Copies(
                Collections.unmodifiableSet(new LinkedHashSet<>(order)),
                Collections.unmodifiableMap(new LinkedHashMap<>(map)));
        var machine = new Holder<List<Copies>>(List.of(copies, copies)) {
            @Override
            protected void restore(List<Copies> restored) {
                state = restored;
            }
        };
        assertThat(machine.faultAfter(1)).isEmpty();
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();

        machine.snapshot().writeTo(snapshot);
        machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(machine.state.get(1).set).isNotSameAs(copies.set).containsExactlyElementsOf(order);
        assertThat(machine.state.get(1).map.keySet()).containsExactlyElementsOf(order);
    }

    /** A fault that prevents a snapshot, such as a null or a priority queue, must not end with this advice. */
    private static String withOptOut(CollectionFault fault) {
        return fault.text() + StateCheck.OPT_OUT;
    }

    private static String ofInner(Map<String, Integer> inner) {
        return new Holder<List<Map<String, Integer>>>(List.of(inner)) {}.faultAfter(1);
    }

    @Test
    void a_map_that_comes_back_as_another_kind_is_reported() {
        assertThat(ofInner(new TreeMap<>())).isEqualTo("state[] " + withOptOut(CollectionFault.SORTING));
        assertThat(ofInner(new TreeMap<>(Comparator.reverseOrder()))).endsWith(withOptOut(CollectionFault.COMPARATOR));
        assertThat(ofInner(Collections.synchronizedMap(new TreeMap<>()))).endsWith(withOptOut(CollectionFault.SORTING));
        assertThat(ofInner(new ConcurrentHashMap<>())).endsWith(withOptOut(CollectionFault.CONCURRENT_MAP));
        assertThat(ofInner(new LinkedHashMap<>(4, 1, true))).endsWith(withOptOut(CollectionFault.EVICTION));
    }

    @Test
    void a_queue_that_comes_back_as_another_kind_is_reported() {
        assertThat(new Holder<Queue<String>>(new ArrayBlockingQueue<>(3)) {}.faultAfter(1))
                .endsWith(withOptOut(CollectionFault.BOUND));
        assertThat(new Holder<Queue<String>>(new PriorityQueue<>()) {}.faultAfter(1))
                .endsWith(CollectionFault.HEAP.text());
    }

    @Test
    void the_usual_collections_and_the_remedies_are_not_reported() {
        assertThat(List.of(ofInner(new HashMap<>()), ofInner(new LinkedHashMap<>()), ofInner(Map.of())))
                .containsOnly("");
        assertThat(List.<Holder<?>>of(
                        new Holder<Map<String, Long>>(new TreeMap<>(String.CASE_INSENSITIVE_ORDER)) {},
                        new Holder<Set<String>>(new TreeSet<>(Comparator.comparingInt(String::length))) {},
                        new Holder<Map<String, Long>>(new LinkedHashMap<>(4, 1, true)) {},
                        new Holder<Collection<Long>>(new ConcurrentHashMap<String, Long>().values()) {},
                        new Holder<List<TreeMap<String, Long>>>(List.of(new TreeMap<>())) {},
                        new Holder<ConcurrentHashMap<String, Long>>(new ConcurrentHashMap<>()) {}))
                .extracting(machine -> machine.faultAfter(1))
                .containsOnly("");
    }

    @Test
    void a_collection_in_a_final_field_keeps_its_kind() {
        var machine = new Holder<Map<String, Long>>(null) {
            private final Map<String, Long> refilled = new ConcurrentHashMap<>();

            @Override
            protected Map<String, Long> state() {
                return refilled;
            }
        };

        assertThat(machine.faultAfter(1)).isEmpty();
    }

    @Test
    void a_comparator_that_reads_the_state_is_reported() {
        Map<String, Integer> scores = new HashMap<>();
        for (Comparator<String> order : List.<Comparator<String>>of(
                (one, other) -> scores.get(one) - scores.get(other),
                Comparator.<String, Integer>comparing(scores::get)
                        .reversed()
                        .thenComparing(Comparator.naturalOrder()))) {
            assertThat(new Holder<Board>(new Board(scores, new TreeSet<>(order))) {}.faultAfter(1))
                    .isEqualTo("state.ranking " + CollectionFault.COMPARATOR_READS_STATE.text());
        }
    }

    @Test
    void a_declared_sorted_type_needs_its_comparator_before_any_restore_can_help() {
        var machine = new Holder<Board>(null) {
            private final Map<String, Integer> scores = new HashMap<>();

            @Override
            protected Board state() {
                return new Board(new HashMap<>(scores), new TreeSet<>(Comparator.comparing(scores::get)));
            }

            @Override
            protected boolean restoreRebuildsState() {
                return true;
            }
        };

        assertThat(machine.faultAfter(1)).endsWith(CollectionFault.COMPARATOR_READS_STATE.text());
    }

    @Test
    void an_object_is_mutable_through_its_final_fields() {
        assertThat(ObjectGraph.isMutable(new Order(Collections.synchronizedList(new ArrayList<>()))))
                .isTrue();
        assertThat(ObjectGraph.isMutable(new Order(List.of()))).isFalse();
    }

    @Test
    void a_state_that_throws_is_reported() {
        var machine = new Holder<List<String>>(Collections.singletonList(null)) {
            @Override
            protected List<String> state() {
                return List.copyOf(state);
            }
        };

        assertThat(machine.faultAfter(1)).startsWith("state cannot be written").contains("NullPointerException");
    }

    @Test
    @SuppressWarnings("serial")
    void a_check_clears_no_map_of_the_program() {
        AtomicInteger clears = new AtomicInteger();
        var machine = new Holder<Map<String, Long>>(new LinkedHashMap<>() {
            @Override
            public void clear() {
                clears.incrementAndGet();
            }
        }) {};
        machine.faultAfter(1);
        clears.set(0);

        machine.faultAfter(7);

        assertThat(clears).hasValue(0);
    }

    @Test
    void the_checks_get_rarer_and_end_after_a_slow_call() {
        var machine = new Holder<Long>(0L) {};
        machine.faultAfter(200);
        assertThat(machine.calls).as("the prototype, and commands 1 to 128").isEqualTo(9);

        machine.nanosOfCall = 1_000_000_000;
        machine.faultAfter(2_000);

        assertThat(machine.calls).isEqualTo(10);
    }

    @Test
    void a_large_state_is_later_checked_only_at_snapshots_but_in_every_component() {
        var machine = new Holder<Shop>(new Shop(new HashMap<>(), new ArrayDeque<>())) {};
        IntStream.range(0, 30_000).forEach(id -> machine.state.byId.put(id, new Order(List.of())));
        machine.faultAfter(200);
        assertThat(machine.calls).isEqualTo(9);
        machine.state = new Shop(machine.state.byId, new ArrayBlockingQueue<>(1));
        assertThat(machine.faultAfter(1_000)).isEmpty();

        machine.snapshot().release();

        assertThat(machine.faultAfter(0)).startsWith("state.open would lose its bound");
    }

    @Test
    void a_failure_of_the_check_fails_no_command() {
        var machine = new Holder<Long>(0L) {

            @Override
            protected Long state() {
                if (++calls > 1) {
                    throw new StackOverflowError();
                }
                return state;
            }
        };

        assertThat(machine.faultAfter(4)).isEmpty();
    }

    @Test
    void a_null_in_a_result_fails_only_its_decoding() {
        var machine = new Holder<Long>(0L) {};

        ByteBuffer result = machine.apply(1, 0, machine.commands().encode(""));

        assertThatThrownBy(() -> machine.results().decode(result)).hasMessageContaining("unreadable-result");
    }

    /** The sum is on disk, and a later release that computed another one would halt. */
    @Test
    void the_unordered_sum_is_fixed_and_ignores_the_order_of_a_list() throws IOException {
        assertThat(sumOf(new Holder<List<Long>>(List.of(1L, 2L)) {}))
                .isEqualTo(sumOf(new Holder<List<Long>>(List.of(2L, 1L)) {}))
                .isEqualTo(-4001901528120861962L);
    }

    @Test
    void a_balance_that_moves_to_another_slot_of_an_array_changes_the_unordered_sum() throws IOException {
        assertThat(sumOf(new Holder<long[]>(new long[] {100, 0}) {}))
                .isNotEqualTo(sumOf(new Holder<long[]>(new long[] {0, 100}) {}));
    }

    @Test
    void the_remedy_for_a_priority_queue_keeps_its_equal_elements_and_their_order() {
        Comparator<String> byLength = Comparator.comparingInt(String::length);
        Queue<String> live = new PriorityQueue<>(byLength);
        live.addAll(List.of("ccc", "a", "bb", "a", "d", "ee"));
        var machine = new Holder<Queue<String>>(new ArrayDeque<>(live)) {};
        Queue<String> restored = new PriorityQueue<>(byLength);

        restored.addAll(machine.state);

        assertThat(CollectionFault.HEAP.text()).contains("new ArrayDeque<>(queue)");
        assertThat(machine.faultAfter(1)).isEmpty();
        assertThat(restored).containsExactlyElementsOf(live);
    }

    private static long sumOf(Holder<?> machine) throws IOException {
        return TypedMachine.programOf(machine).writeTo(OutputStream.nullOutputStream());
    }
}
