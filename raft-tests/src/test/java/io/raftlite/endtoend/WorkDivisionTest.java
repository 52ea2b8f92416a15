package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.recipes.WorkDivision;
import io.raftlite.testing.StoreExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WorkDivisionTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String NAME = "jobs/all tenants";

    /** No test may rely on the end of a lease. */
    private static final Duration TTL = Duration.ofHours(1);

    @RegisterExtension
    final StoreExtension store = new StoreExtension();

    private final RaftClient observer = store.client().build();
    private final List<AutoCloseable> open = new ArrayList<>(List.of(observer));
    private final AtomicInteger starts = new AtomicInteger();

    /** An instance with a client of its own, whose tasks run until they are interrupted and may then stop. */
    private final class Instance {
        final RaftClient client = store.client().build();
        final Map<Integer, Long> running = new ConcurrentHashMap<>();
        final Map<Integer, CompletableFuture<Void>> mayStop = new ConcurrentHashMap<>();
        final WorkDivision division;

        Instance(String name, int parts) {
            open.add(client);
            division = new WorkDivision(client, NAME, name, parts, this::run, TTL);
            open.add(division);
            open.add(() -> mayStop.values().forEach(stop -> stop.complete(null)));
        }

        private void run(int part, long token) throws InterruptedException {
            starts.incrementAndGet();
            running.put(part, token);
            try {
                new CountDownLatch(1).await();
            } finally {
                mayStop.getOrDefault(part, CompletableFuture.completedFuture(null))
                        .join();
                running.remove(part);
            }
        }

        CompletableFuture<Void> block(int part) {
            return mayStop.computeIfAbsent(part, _ -> new CompletableFuture<>());
        }

        void awaitShare(int share) {
            until(() -> running.size() == share);
        }
    }

    @AfterEach
    void close() throws Exception {
        store.heal();
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(WAIT).pollInterval(Duration.ofMillis(5)).until(condition);
    }

    private List<KeyPage.Item> keys(String prefix) {
        return observer.scan(NAME + prefix, "", 1_000).join().items();
    }

    @Test
    void instances_get_even_shares_and_only_the_parts_move_that_must() {
        Instance a = new Instance("a", 16);
        a.awaitShare(16);
        Instance b = new Instance("b", 16);
        b.awaitShare(8);
        Instance c = new Instance("c", 16);
        c.awaitShare(5);
        assertThat(List.of(a.running.size(), b.running.size())).containsExactly(6, 5);
        Map<Integer, Long> ofB = Map.copyOf(b.running);

        b.division.close();

        assertThat(b.running).isEmpty();
        a.awaitShare(8);
        c.awaitShare(8);
        assertThat(starts).hasValue(16 + 8 + 5 + 5);
        ofB.forEach((part, token) ->
                assertThat(a.running.getOrDefault(part, c.running.get(part))).isGreaterThan(token));
    }

    @Test
    void members_and_other_processes_find_the_owner_of_a_part() {
        Instance a = new Instance("http://a:80 \n(new)", 2);
        Instance b = new Instance("b", 2);
        b.awaitShare(1);
        a.awaitShare(1);
        int ofA = a.running.keySet().iterator().next();

        until(() -> b.division.owner(ofA).equals(Optional.of("http://a:80 \n(new)")));
        until(() -> a.division.owner(1 - ofA).equals(Optional.of("b")));
        assertThat(WorkDivision.owner(observer, NAME, 1 - ofA)).contains("b");
        assertThat(WorkDivision.owner(observer, NAME, 2)).isEmpty();
        assertThat(List.of(a.division.owns(ofA), b.division.owns(ofA))).containsExactly(true, false);

        a.division.close();
        assertThat(a.division.owner(1 - ofA)).isEmpty();
    }

    @Test
    void instances_with_the_same_name_are_different_members() {
        Instance first = new Instance("host", 4);
        Instance second = new Instance("host", 4);

        second.awaitShare(2);
        first.awaitShare(2);
        assertThat(first.running.keySet()).doesNotContainAnyElementsOf(second.running.keySet());
    }

    @Test
    void a_task_that_does_not_stop_delays_only_its_own_part() {
        Instance a = new Instance("a", 8);
        a.awaitShare(8);
        CompletableFuture<Void> stop = a.block(4);

        Instance b = new Instance("b", 8);

        b.awaitShare(3);
        assertThat(WorkDivision.owner(observer, NAME, 4)).contains("a");
        assertThat(a.division.owns(4)).isFalse();
        stop.complete(null);
        b.awaitShare(4);
    }

    @Test
    void a_task_that_does_not_stop_at_a_close_delays_only_its_own_part() {
        Instance a = new Instance("a", 8);
        a.awaitShare(8);
        Instance b = new Instance("b", 8);
        b.awaitShare(4);
        CompletableFuture<Void> stop = a.block(0);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(a.division::close, Thread.ofVirtual()::start);

        b.awaitShare(7);
        assertThat(WorkDivision.owner(observer, NAME, 0)).contains("a");
        stop.complete(null);
        b.awaitShare(8);
        assertThat(closed).succeedsWithin(WAIT);
    }

    @Test
    void a_close_returns_when_the_tasks_have_ended_and_the_keys_are_gone() {
        Instance a = new Instance("a", 300);
        a.awaitShare(300);

        a.division.close();

        assertThat(a.running).isEmpty();
        assertThat(keys("/")).isEmpty();
    }

    @Test
    void a_task_may_close_its_own_division() {
        CompletableFuture<WorkDivision> division = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        division.complete(new WorkDivision(
                observer,
                NAME,
                "a",
                1,
                (_, _) -> {
                    division.join().close();
                    closed.complete(null);
                },
                TTL));

        assertThat(closed).succeedsWithin(Duration.ofSeconds(9));
        until(() -> keys("/").isEmpty());
    }

    @Test
    void an_instance_that_has_lost_its_lease_stops_and_joins_again_but_runs_no_part_twice() {
        Instance a = new Instance("a", 4);
        a.awaitShare(4);
        long before = Collections.max(a.running.values());
        CompletableFuture<Void> stop = a.block(0);

        store.expireLeases(a.client);

        until(() -> a.running.values().stream().filter(token -> token > before).count() == 3);
        assertThat(a.running.get(0)).isLessThanOrEqualTo(before);
        assertThat(a.division.owns(0)).isFalse();
        stop.complete(null);
        until(() -> a.running.getOrDefault(0, 0L) > before);
    }

    @Test
    void a_part_whose_task_hangs_after_a_lost_lease_stays_with_another_instance_until_it_has_ended() {
        Instance a = new Instance("a", 4);
        a.awaitShare(4);
        Instance b = new Instance("b", 4);
        b.awaitShare(2);
        long before = Collections.max(b.running.values());
        CompletableFuture<Void> stop = b.block(3);

        store.expireLeases(b.client);

        until(() -> b.running.values().stream().anyMatch(token -> token > before));
        until(() -> a.division.owns(3));
        assertThat(keys("/members/").getLast().value()).isEqualTo("4 active,3 b");
        stop.complete(null);
        until(() -> IntStream.range(0, 4).filter(b.division::owns).count() == 2);
    }

    @Test
    void another_instance_takes_over_from_one_that_is_cut_off_with_greater_tokens() {
        Instance a = new Instance("a", 4);
        a.awaitShare(4);
        store.cutOff(a.client);
        Instance b = new Instance("b", 4);

        store.expireLeases(a.client);

        b.awaitShare(4);
        assertThat(a.running).hasSize(4);
        assertThat(Collections.min(b.running.values())).isGreaterThan(Collections.max(a.running.values()));
    }

    @Test
    void a_closed_client_stops_the_tasks() {
        Instance a = new Instance("a", 4);
        a.awaitShare(4);

        a.client.close();

        a.awaitShare(0);
        until(() -> keys("/").isEmpty());
    }

    @Test
    void a_part_whose_key_is_deleted_starts_again_alone() {
        Instance a = new Instance("a", 2);
        a.awaitShare(2);
        Map<Integer, Long> before = Map.copyOf(a.running);

        observer.deletePrefix(NAME + "/parts/1/").join();

        until(() -> a.running.getOrDefault(1, 0L) > before.get(1));
        assertThat(a.running).containsEntry(0, before.get(0));
    }

    @Test
    void another_number_of_parts_is_refused_until_the_last_task_of_the_old_one_has_ended() {
        Instance a = new Instance("a", 4);
        a.awaitShare(4);
        CompletableFuture<Void> stop = a.block(3);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(a.division::close, Thread.ofVirtual()::start);
        until(() -> keys("/members/").getFirst().value().equals("4 leaving a"));

        assertThatThrownBy(() -> new Instance("b", 2))
                .isInstanceOfSatisfying(RaftClientException.Refused.class, refusal -> {
                    assertThat(refusal.code()).isEqualTo("conflict");
                    assertThat(refusal.hint()).contains("first stop all instances");
                })
                .hasMessageContaining("the instance 'a' divides 'jobs/all tenants' into 4 parts, not 2");

        stop.complete(null);
        closed.join();
        new Instance("b", 2).awaitShare(2);
    }

    @Test
    void of_instances_that_start_together_with_different_numbers_only_one_joins() {
        // Each has read the empty list before any has joined it.
        store.slowDown(Duration.ofMillis(100));
        List<WorkDivision> joined = new CopyOnWriteArrayList<>();

        CompletableFuture.allOf(IntStream.of(1, 2, 3)
                        .mapToObj(parts -> CompletableFuture.runAsync(
                                () -> joined.add(new WorkDivision(observer, NAME, "a", parts, (_, _) -> {}, TTL)),
                                Thread.ofVirtual()::start))
                        .toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null)
                .join();

        open.addAll(joined);
        assertThat(joined).hasSize(1);
    }

    @Test
    void callbacks_alternate_and_a_part_that_fails_starts_again_under_the_same_lock() throws Exception {
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        List<Long> tokens = new CopyOnWriteArrayList<>();
        WorkDivision.Granted failsOnce = (part, token) -> {
            tokens.add(token);
            calls.add("granted " + part);
            if (tokens.size() == 1) {
                throw new IllegalStateException("not ready");
            }
        };

        try (WorkDivision division =
                WorkDivision.withCallbacks(observer, NAME, "a", 1, failsOnce, part -> calls.add("revoked " + part))) {
            until(() -> calls.size() == 3);
            assertThat(division.owns(0)).isTrue();
        }

        assertThat(calls).containsExactly("granted 0", "revoked 0", "granted 0", "revoked 0");
        assertThat(tokens.getLast()).isEqualTo(tokens.getFirst());
    }

    @Test
    void a_task_that_stops_is_not_interrupted_again() {
        CompletableFuture<Void> stops = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        CompletableFuture<Boolean> isInterruptedAgain = new CompletableFuture<>();
        WorkDivision.Task task = (part, _) -> {
            starts.incrementAndGet();
            try {
                new CountDownLatch(1).await();
            } finally {
                if (part == 2) {
                    stops.complete(null);
                    mayEnd.join();
                    isInterruptedAgain.complete(Thread.interrupted());
                }
            }
        };
        open.add(new WorkDivision(observer, NAME, "a", 3, task, TTL));
        open.add(() -> mayEnd.complete(null));
        until(() -> starts.get() == 3);
        new Instance("b", 3);
        assertThat(stops).succeedsWithin(WAIT);

        // Each of these makes the first instance look at all of its parts again.
        Instance c = new Instance("c", 3);
        until(() -> WorkDivision.owner(observer, NAME, 1).equals(Optional.of("b")));
        c.division.close();
        observer.deletePrefix(NAME + "/parts/0/").join();
        until(() -> WorkDivision.owner(observer, NAME, 0).isPresent());
        mayEnd.complete(null);

        assertThat(isInterruptedAgain).succeedsWithin(WAIT).isEqualTo(false);
    }

    @Test
    void a_task_that_returns_starts_again_only_after_a_second() {
        List<Long> startNanos = new CopyOnWriteArrayList<>();
        open.add(new WorkDivision(observer, NAME, "a", 1, (_, _) -> startNanos.add(System.nanoTime()), TTL));

        until(() -> startNanos.size() >= 3);

        assertThat(Duration.ofNanos(startNanos.get(2) - startNanos.get(0)))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void a_part_without_a_holder_has_no_owner_although_a_later_part_has_one() {
        Instance a = new Instance("a", 2);
        a.awaitShare(2);
        until(() -> a.division.owner(1).isPresent());
        var _ = a.block(0);

        observer.deletePrefix(NAME + "/parts/0/").join();

        until(() -> !a.division.owns(0));
        assertThat(a.division.owner(0)).isEmpty();
        assertThat(a.division.owner(1)).contains("a");
    }

    @Test
    void the_part_of_a_key_is_its_crc32_modulo_the_parts() {
        // As Python's zlib.crc32(key.encode()) % 1000 gives them.
        assertThat(List.of("", "123456789", "Ada Lovelace", "\u00e4\ud83d\ude00"))
                .map(key -> WorkDivision.partOf(key, 1_000))
                .containsExactly(0, 262, 15, 367);
        assertThat(IntStream.range(0, 64_000)
                        .boxed()
                        .collect(Collectors.groupingBy(
                                i -> WorkDivision.partOf("tenant-" + i, 64), Collectors.counting()))
                        .values())
                .hasSize(64)
                .allSatisfy(keys -> assertThat(keys).isBetween(900L, 1_100L));
    }

    @Test
    void wrong_arguments_are_refused_before_anything_is_written() {
        for (int parts : List.of(0, -1, 4_097)) {
            assertThatThrownBy(() -> new Instance("a", parts)).hasMessage("work has 1 to 4,096 parts, not " + parts);
        }
        assertThatThrownBy(() -> new WorkDivision(observer, "", "a", 1, (_, _) -> {}))
                .hasMessage("the name cannot be empty");
        assertThat(observer.count("").join()).isZero();
    }
}
