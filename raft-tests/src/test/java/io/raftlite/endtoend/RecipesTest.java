package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.KeyChange;
import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.Transaction;
import io.raftlite.client.Watch;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Permit;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.client.recipes.Semaphore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Locks, elections, registrations and cached keys on a real cluster, also while it loses its leader. */
@Execution(ExecutionMode.CONCURRENT)
class RecipesTest {
    private static final Duration LONG = Duration.ofSeconds(40);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final LocalCluster cluster = new LocalCluster();
    private final RaftClient client = cluster.client();
    private final RaftClient other = cluster.client();

    RecipesTest() throws Exception {}

    @AfterEach
    void close() {
        client.close();
        other.close();
        cluster.close();
    }

    @Test
    void a_lock_has_one_holder_at_a_time_and_a_greater_token_for_each() {
        long first;
        try (Lock lock = Lock.acquire(client, "jobs/nightly", LONG)) {
            first = lock.token();

            assertThat(lock.isHeld()).isTrue();
            assertThat(Lock.tryAcquire(other, "jobs/nightly")).isEmpty();
            assertThat(Lock.holder(other, "jobs/nightly"))
                    .hasValueSatisfying(text ->
                            assertThat(text).startsWith(ProcessHandle.current().pid() + "@"));
            assertThat(Lock.tryAcquire(other, "jobs")).isPresent();
        }

        try (Lock lock = Lock.tryAcquire(other, "jobs/nightly").orElseThrow()) {
            assertThat(lock.token()).isGreaterThan(first);
        }
        assertThat(Lock.holder(other, "jobs/nightly")).isEmpty();
    }

    @Test
    void the_name_of_a_lock_may_be_any_key() {
        for (String name : List.of("invoices/Ada Lovelace", "a=b", " \n+%41?#&ä😀", "..", "a/../b")) {
            try (Lock _ = Lock.acquire(client, name, LONG)) {
                assertThat(Lock.holder(other, name)).as(name).isPresent();
                assertThat(Lock.tryAcquire(other, name)).as(name).isEmpty();
            }
            try (Permit _ = ReadWriteLock.read(other, name, LONG);
                    Permit _ = Semaphore.acquire(client, name, 2, LONG)) {
                assertThat(client.count(name + "/").join()).as(name).isEqualTo(2);
            }
            assertThat(client.count(name + "/").join()).as(name).isZero();
        }
    }

    @Test
    void a_lock_is_free_if_only_other_keys_are_below_its_name() {
        client.set("mails/00000000000000000001", "to ann").join();

        assertThat(Lock.holder(other, "mails")).isEmpty();
        try (Lock lock = Lock.tryAcquire(client, "mails").orElseThrow()) {
            assertThat(lock.isHeld()).isTrue();
            assertThat(Lock.holder(other, "mails")).isPresent();
            assertThat(Lock.tryAcquire(other, "mails")).isEmpty();
        }
    }

    /** The expired keys do not fit into one event. */
    @Test
    @Tag("long")
    void each_of_many_keys_that_expire_together_is_reported_once() throws Exception {
        int transactions = 12;
        int keys = 250;
        Lease lease = client.lease(Duration.ofMinutes(10));
        for (int i = 0; i < transactions; i++) {
            Transaction some = client.transaction();
            for (int j = 0; j < keys; j++) {
                some.set("sessions/" + (i * keys + j) + "x".repeat(1_600), "", lease);
            }
            some.submit().join();
        }
        List<KeyChange> notified = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch all = new CountDownLatch(transactions * keys + 1);
        try (Watch watch = other.watchPrefix("", change -> {
            notified.add(change);
            all.countDown();
        })) {
            lease.close();
            client.set("last", "1").join();

            assertThat(all.await(40, TimeUnit.SECONDS))
                    .as("told up to " + watch.index())
                    .isTrue();
        }
        assertThat(notified).extracting(KeyChange::key).doesNotHaveDuplicates();
    }

    @Test
    @Tag("long")
    void every_waiter_gets_the_lock_though_the_leader_dies() throws Exception {
        int waiters = 20;
        List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
        ExecutorService threads = Executors.newFixedThreadPool(waiters);
        CountDownLatch half = new CountDownLatch(waiters / 2);
        int[] inside = {0};

        List<CompletableFuture<Void>> acquisitions = IntStream.range(0, waiters)
                .mapToObj(i -> CompletableFuture.runAsync(
                        () -> {
                            try (Lock lock = Lock.acquire(i % 2 == 0 ? client : other, "one", LONG)) {
                                assertThat(inside[0]++).isZero();
                                tokens.add(lock.token());
                                half.countDown();
                                inside[0]--;
                            }
                        },
                        threads))
                .toList();
        half.await();
        cluster.stopLeader();
        acquisitions.forEach(CompletableFuture::join);
        threads.shutdown();

        assertThat(tokens).hasSize(waiters).isSorted().doesNotHaveDuplicates();
        assertThat(client.scan("one/", "", 100).join().items()).isEmpty();
    }

    @Test
    void a_write_under_a_lock_changes_nothing_once_another_one_holds_it() {
        Lock lock = Lock.acquire(client, "one", LONG);
        assertThat(lock.transaction().set("report", "1").submit().join().isDone())
                .isTrue();

        lock.close();
        try (Lock next = Lock.acquire(other, "one", LONG)) {
            assertThat(lock.transaction().set("report", "2").submit().join().isDone())
                    .isFalse();
            assertThat(next.transaction().get("report").submit().join().value("report"))
                    .contains("1");
        }
    }

    @Test
    void a_semaphore_lets_so_many_in_as_it_has_permits_and_the_next_one_after_them() throws Exception {
        Permit first = Semaphore.acquire(client, "reports", 2, LONG);
        Permit second = Semaphore.acquire(other, "reports", 2, LONG);
        assertThatThrownBy(() -> Semaphore.acquire(client, "reports", 2, Duration.ZERO))
                .isInstanceOfSatisfying(
                        Unavailable.class, held -> assertThat(held.code()).isEqualTo("lock-held"));

        CompletableFuture<Permit> third = new CompletableFuture<>();
        Thread waiting = new Thread(() -> third.complete(Semaphore.acquire(other, "reports", 2, LONG)));
        waiting.start();
        first.close();

        assertThat(third.join().isHeld()).isTrue();
        assertThat(second.isHeld()).isTrue();
        assertThat(first.isHeld()).isFalse();
    }

    @Test
    void readers_and_takers_of_free_permits_do_not_refuse_each_other() {
        assertThat(granted(8, () -> ReadWriteLock.read(client, "catalogue", Duration.ZERO)))
                .isEqualTo(8);
        assertThat(granted(10, () -> Semaphore.acquire(client, "reports", 10, Duration.ZERO)))
                .isEqualTo(10);
        assertThat(granted(10, () -> Semaphore.acquire(client, "mails", 3, Duration.ZERO)))
                .isEqualTo(3);
    }

    /** The threads share a lease and a value, so a node must not mistake their requests for retries. */
    @Test
    void one_of_the_threads_of_a_client_gets_a_lock() {
        assertThat(granted(8, () -> Lock.acquire(client, "one", Duration.ZERO))).isEqualTo(1);
    }

    /** Returns how many of these simultaneous calls succeed. Nothing is released. */
    private static long granted(int calls, Supplier<?> call) {
        List<CompletableFuture<Boolean>> all = IntStream.range(0, calls)
                .mapToObj(i -> inBackground(call).handle((held, failure) -> failure == null))
                .toList();
        return all.stream().filter(CompletableFuture::join).count();
    }

    @Test
    void a_taker_that_hangs_in_the_queue_counts_once_and_keeps_nobody_else_out() {
        Lease lease = other.lease(LONG);
        long token = other.takePlace("reports", "7@host (shared)", lease, LONG)
                .first()
                .join();

        Semaphore.acquire(client, "reports", 3, Duration.ZERO);
        other.transaction()
                .set("reports/held-by/%020d".formatted(token), "", lease)
                .submit()
                .join();
        Semaphore.acquire(client, "reports", 3, Duration.ZERO);

        assertThatThrownBy(() -> Semaphore.acquire(client, "reports", 3, Duration.ZERO))
                .hasMessageContaining("still hold");
    }

    /** A client of an earlier release counts the holders while it has the plain lock, and then appends its key. */
    @Test
    void nobody_passes_a_client_of_an_earlier_release_and_its_permit_counts() {
        try (Lock entrance = Lock.acquire(other, "reports", LONG)) {
            assertThatThrownBy(() -> Semaphore.acquire(client, "reports", 2, Duration.ZERO))
                    .hasMessageContaining("still hold");
            assertThatThrownBy(() -> ReadWriteLock.read(client, "reports", Duration.ZERO))
                    .hasMessageContaining("still hold");
            entrance.transaction()
                    .append("reports/held-by/", "old", other.lease(LONG))
                    .submit()
                    .join();
        }

        assertThat(granted(2, () -> Semaphore.acquire(client, "reports", 2, Duration.ZERO)))
                .isEqualTo(1);
        assertThat(other.scan("reports/held-by/", "", 10).join().items()).hasSize(2);
    }

    @Test
    void a_thread_that_would_wait_for_itself_is_refused_with_the_reason() throws Exception {
        Lock lock = ReadWriteLock.write(client, "one", LONG);
        assertThatThrownBy(() -> Lock.acquire(client, "one", LONG)).hasMessageContaining("not reentrant");
        assertThatThrownBy(() -> ReadWriteLock.read(client, "one", LONG)).hasMessageContaining("to write");
        assertThat(Lock.tryAcquire(client, "one")).isEmpty();
        CompletableFuture.runAsync(lock::close).join();

        Permit reading = ReadWriteLock.read(client, "one", LONG);
        ReadWriteLock.read(client, "one", LONG).close();
        assertThatThrownBy(() -> ReadWriteLock.write(client, "one", LONG)).hasMessageContaining("cannot be upgraded");
        Place writer = other.takePlace("one", "writer", other.lease(LONG), LONG);
        writer.first().join();
        assertThatThrownBy(() -> ReadWriteLock.read(client, "one", LONG)).hasMessageContaining("a writer waits");
        writer.close();
        reading.close();

        assertThat(ReadWriteLock.write(client, "one", LONG).isHeld()).isTrue();
    }

    @Test
    void a_writer_waits_for_all_readers_and_later_readers_for_the_writer() throws Exception {
        List<String> order = new CopyOnWriteArrayList<>();
        Permit reading = ReadWriteLock.read(client, "catalogue", LONG);
        Permit too = ReadWriteLock.read(other, "catalogue", LONG);
        BlockingQueue<KeyChange> queue = new LinkedBlockingQueue<>();
        client.watchPrefix("catalogue/0", queue::add);
        Thread writer = new Thread(() -> {
            try (Lock writing = ReadWriteLock.write(client, "catalogue", LONG)) {
                order.add("writes " + writing.isHeld());
            }
        });
        Thread reader = new Thread(() -> {
            try (Permit later = ReadWriteLock.read(other, "catalogue", LONG)) {
                order.add("reads " + later.isHeld());
            }
        });
        writer.start();
        queue.take();
        reader.start();
        queue.take();
        reading.close();
        assertThat(order).isEmpty();
        too.close();
        writer.join();
        reader.join();

        assertThat(order).containsExactly("writes true", "reads true");
    }

    @Test
    void a_writer_that_loses_its_position_while_it_waits_for_a_reader_queues_again() throws Exception {
        Permit reading = ReadWriteLock.read(other, "catalogue", LONG);
        BlockingQueue<KeyChange> queue = new LinkedBlockingQueue<>();
        other.watchPrefix("catalogue/0", queue::add);
        CompletableFuture<Lock> first = inBackground(() -> ReadWriteLock.write(client, "catalogue", LONG));
        queue.take();
        CompletableFuture<Lock> second = inBackground(() -> ReadWriteLock.write(other, "catalogue", LONG));
        queue.take();

        expire(client.sharedLease(Duration.ofSeconds(15)));
        reading.close();
        second.get().close();

        assertThat(first.get().token()).isGreaterThan(second.get().token());
        assertThat(first.get().isHeld()).isTrue();
    }

    @Test
    void a_closed_client_ends_the_wait_for_other_holders() throws Exception {
        Semaphore.acquire(other, "reports", 1, LONG);
        BlockingQueue<KeyChange> queue = new LinkedBlockingQueue<>();
        other.watchPrefix("reports/0", queue::add);
        CompletableFuture<Permit> waiter = inBackground(() -> Semaphore.acquire(client, "reports", 1, LONG));
        queue.take();
        // By the end of another acquisition, the waiter has most likely begun to watch the holders.
        ReadWriteLock.write(client, "catalogue", LONG).close();

        client.close();

        assertThatThrownBy(waiter::get).cause().hasMessageContaining("closed");
    }

    private static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start());
    }

    /** Revokes a lease in the cluster, without its client noticing. */
    private void expire(Lease lease) throws Exception {
        URI uri = URI.create(cluster.address() + "/api/v1/leases/" + lease.id());
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).DELETE().build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    @Test
    @Tag("long")
    void the_lock_of_a_client_that_has_gone_is_free_after_its_time_to_live() {
        RaftClient gone = cluster.client();
        Lock lost = Lock.acquire(gone, "one", LONG, SECOND);
        gone.close();

        try (Lock next = Lock.acquire(client, "one", LONG)) {
            assertThat(next.token()).isGreaterThan(lost.token());
            assertThat(lost.isHeld()).isFalse();
        }
    }

    @Test
    @Tag("long")
    void after_sigterm_others_lock_and_lead_once_the_work_has_ended(@TempDir Path directory) throws Exception {
        JavaPrograms programs = JavaPrograms.compile(List.of("""
                import io.raftlite.client.*;
                import io.raftlite.client.recipes.*;
                import java.time.Duration;

                public class Holder {
                    public static void main(String[] nodes) throws Exception {
                        Duration day = Duration.ofDays(1);
                        RaftClient client = RaftClient.connect(nodes);
                        client.closeAtExit();
                        new LeaderElection(client, "leader", "first", token -> {
                            try (Lock lock = Lock.acquire(client, "one", day, day)) {
                                System.out.println("holds");
                                Thread.sleep(Long.MAX_VALUE);
                            }
                        }, day);
                        Thread.currentThread().join();
                    }
                }
                """), directory);
        try (RunningProcess holder = programs.run("Holder", cluster.address())) {
            holder.awaitLine("its lock", "holds"::equals);
            CountDownLatch leads = new CountDownLatch(1);
            try (LeaderElection election = new LeaderElection(client, "leader", "next", token -> leads.countDown())) {
                assertThat(election.isLeading()).isFalse();

                holder.signal("TERM");

                Lock.acquire(other, "one", LONG).close();
                leads.await();
            }
        }
    }

    @Test
    @Tag("long")
    void after_sigterm_each_part_is_kept_until_its_own_task_has_ended(@TempDir Path directory) throws Exception {
        JavaPrograms programs = JavaPrograms.compile(List.of("""
                import io.raftlite.client.*;
                import io.raftlite.client.recipes.*;
                import java.time.Duration;

                public class Owner {
                    public static void main(String[] nodes) throws Exception {
                        RaftClient client = RaftClient.connect(nodes);
                        client.closeAtExit();
                        new WorkDivision(client, "work", "first", 2, (part, token) -> {
                            try {
                                System.out.println("owns " + part);
                                Thread.sleep(Long.MAX_VALUE);
                            } finally {
                                if (part == 1) {
                                    while (client.get("may-end").join().isEmpty()) {}
                                    client.set("last-owner", WorkDivision.owner(client, "work", 1).orElse("")).join();
                                }
                            }
                        }, Duration.ofDays(1));
                        Thread.currentThread().join();
                    }
                }
                """), directory);
        try (RunningProcess owner = programs.run("Owner", cluster.address())) {
            owner.awaitLine("its first part", "owns 0"::equals);
            owner.awaitLine("its second part", "owns 1"::equals);

            owner.signal("TERM");

            await().atMost(LONG).until(() -> keysBelow("work/parts/0/") == 0);
            assertThat(keysBelow("work/parts/1/")).isOne();
            client.set("may-end", "").join();
            assertThat(owner.awaitExit(LONG)).isEqualTo(143);
            assertThat(client.get("last-owner").join()).contains("first");
            assertThat(keysBelow("work/")).isZero();
        }
    }

    /** The job ends when the test writes a key, which it reads after its leader and its waiting writer have ended. */
    @Test
    @Tag("long")
    void after_sigterm_a_job_keeps_its_lock_and_its_permit_while_the_rest_ends(@TempDir Path directory)
            throws Exception {
        JavaPrograms programs = JavaPrograms.compile(List.of("""
                import io.raftlite.client.*;
                import io.raftlite.client.recipes.*;
                import java.time.Duration;

                public class Job {
                    public static void main(String[] nodes) throws Exception {
                        Duration day = Duration.ofDays(1);
                        RaftClient client = RaftClient.connect(nodes);
                        client.closeAtExit(day);
                        new Registration(client, "services", "first", day);
                        new LeaderElection(client, "leader", "first", token -> Thread.sleep(Long.MAX_VALUE), day);
                        new Thread(() -> ReadWriteLock.write(client, "catalogue", day)).start();
                        try (Permit permit = Semaphore.acquire(client, "reports", 1, day)) {
                            try (Lock lock = Lock.acquire(client, "one", day, day)) {
                                System.out.println("holds");
                                while (client.get("lock-is-done").join().isEmpty()) {}
                                lock.transaction().set("lock-was-held", "" + lock.isHeld()).submit().join();
                            }
                            while (client.get("permit-is-done").join().isEmpty()) {}
                            client.set("permit-was-held", "" + permit.isHeld()).join();
                        }
                    }
                }
                """), directory);
        try (Permit reading = ReadWriteLock.read(client, "catalogue", LONG);
                RunningProcess job = programs.run("Job", cluster.address())) {
            job.awaitLine("its lock", "holds"::equals);
            await().atMost(LONG).until(() -> keysBelow("leader/", "catalogue/0", "services/") == 3);

            job.signal("TERM");

            await().atMost(LONG).until(() -> keysBelow("leader/", "catalogue/0", "services/") == 0);
            assertThat(Lock.tryAcquire(other, "one")).isEmpty();
            client.set("lock-is-done", "").join();
            Lock.acquire(other, "one", LONG).close();
            assertThat(keysBelow("reports/held-by/")).isOne();
            client.set("permit-is-done", "").join();
            assertThat(job.awaitExit(LONG)).isEqualTo(143);
            assertThat(keysBelow("reports/")).isZero();
            assertThat(client.get("lock-was-held").join()).contains("true");
            assertThat(client.get("permit-was-held").join()).contains("true");
            assertThat(reading.isHeld()).isTrue();
        }
    }

    private long keysBelow(String... prefixes) {
        return Stream.of(prefixes)
                .mapToLong(prefix -> client.count(prefix).join())
                .sum();
    }

    @Test
    @Tag("long")
    void a_holder_without_a_cluster_is_notified_that_its_lock_is_lost() throws Exception {
        Lock lock = Lock.acquire(client, "one", LONG, SECOND);
        CountDownLatch notified = new CountDownLatch(1);
        lock.onLost(notified::countDown);

        cluster.stopMajority();

        notified.await();
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void an_interrupted_thread_stops_waiting_and_leaves_the_queue() throws Exception {
        try (Lock held = Lock.acquire(client, "one", LONG)) {
            CompletableFuture<Throwable> thrown = new CompletableFuture<>();
            Thread waiting = new Thread(() -> {
                try {
                    Lock.acquire(other, "one", LONG).close();
                } catch (Unavailable interruption) {
                    thrown.complete(interruption);
                }
            });
            BlockingQueue<KeyChange> queueChanges = new LinkedBlockingQueue<>();
            other.watchPrefix("one/", queueChanges::add);
            waiting.start();
            assertThat(queueChanges.take().value()).isPresent();

            waiting.interrupt();

            assertThat(thrown.join()).hasMessageContaining("interrupted");
            assertThat(queueChanges.take().value()).isEmpty();
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    void the_leader_runs_the_task_until_it_leaves_and_then_the_next_one_does() throws Exception {
        BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
        CountDownLatch interrupted = new CountDownLatch(1);

        LeaderElection first = new LeaderElection(client, "leader", "one", token -> {
            leaders.add("one");
            try {
                new CountDownLatch(1).await();
            } finally {
                interrupted.countDown();
            }
        });
        assertThat(leaders.take()).isEqualTo("one");
        assertThat(first.isLeading()).isTrue();
        assertThat(LeaderElection.leader(other, "leader")).contains("one");
        try (LeaderElection second = new LeaderElection(other, "leader", "two", token -> {
            leaders.add("two");
            new CountDownLatch(1).await();
        })) {
            assertThat(second.isLeading()).isFalse();

            first.close();

            assertThat(interrupted.getCount()).isZero();
            assertThat(leaders.take()).isEqualTo("two");
            assertThat(LeaderElection.leader(client, "leader")).contains("two");
        }
        assertThat(LeaderElection.leader(client, "leader")).isEmpty();
    }

    @Test
    @Tag("long")
    void a_task_that_fails_lets_the_next_candidate_lead() throws Exception {
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();

        try (LeaderElection election = new LeaderElection(client, "leader", "one", token -> {
            tokens.add(token);
            throw new IllegalStateException("expected by the test");
        })) {
            assertThat(tokens.take()).isLessThan(tokens.take());
            assertThat(election).isNotNull();
        }
    }

    @Test
    void a_registration_is_seen_until_it_is_closed() throws Exception {
        try (CachedKeys services = new CachedKeys(other, "services/search/")) {
            BlockingQueue<KeyChange> changes = new LinkedBlockingQueue<>();
            other.watchPrefix("services/search/", changes::add);

            try (Registration here = new Registration(client, "services/search", "http://10.0.0.7:8080")) {
                assertThat(here.isRegistered()).isTrue();
                services.await(changes.take().index(), LONG);
                assertThat(services.all())
                        .containsExactly(Map.entry("services/search/http://10.0.0.7:8080", "http://10.0.0.7:8080"));
            }

            services.await(changes.take().index(), LONG);
            assertThat(services.all()).isEmpty();
        }
    }

    @Test
    void cached_keys_have_what_was_there_before_and_continue_after_the_death_of_the_leader() {
        client.set("config/a", "1").join();
        client.set("other", "1").join();

        List<String> notified = new CopyOnWriteArrayList<>();
        try (CachedKeys keys = new CachedKeys(other, "config/", change -> notified.add(change.key()))) {
            assertThat(keys.all()).containsExactly(Map.entry("config/a", "1"));
            assertThatThrownBy(() -> keys.await(Long.MAX_VALUE, Duration.ofMillis(1)))
                    .isInstanceOf(Unavailable.class)
                    .hasMessageContaining("the watch has seen the changes up to index ");

            cluster.stopLeader();
            long index = client.set("config/b", "2").join().index();
            keys.await(index, LONG);

            assertThat(keys.get("config/b")).contains("2");
            assertThat(notified).containsExactly("config/a", "config/b");
            assertThat(keys.get("other")).isEmpty();
        }
    }

    @Test
    void cached_keys_are_there_before_a_slow_listener_is_notified() throws Exception {
        client.set("config/a", "1").join();
        client.set("config/b", "1").join();
        CountDownLatch released = new CountDownLatch(1);
        BlockingQueue<String> notified = new LinkedBlockingQueue<>();

        try (CachedKeys keys = new CachedKeys(other, "config/", change -> {
            awaitRelease(released);
            notified.add(change.key() + "=" + change.value().orElse(""));
        })) {
            assertThat(keys.all()).containsOnlyKeys("config/a", "config/b");
            client.set("config/a", "2").join();
            released.countDown();

            assertThat(List.of(notified.take(), notified.take(), notified.take()))
                    .containsExactly("config/a=1", "config/b=1", "config/a=2");
        }
    }

    private static void awaitRelease(CountDownLatch released) {
        try {
            released.await();
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void a_thousand_watches_see_each_change_once_though_one_blocks() throws Exception {
        int count = 1_000;
        List<List<String>> seen = new ArrayList<>();
        CountDownLatch all = new CountDownLatch(count * 3);
        CountDownLatch gate = new CountDownLatch(1);
        other.watch("a", change -> {
            try {
                gate.await(60, TimeUnit.SECONDS);
            } catch (InterruptedException end) {
                Thread.currentThread().interrupt();
            }
        });
        for (int i = 0; i < count; i++) {
            List<String> mine = new ArrayList<>();
            seen.add(mine);
            other.watch("a", change -> {
                mine.add(change.value().orElse(""));
                all.countDown();
            });
        }

        client.set("a", "1").join();
        client.set("a", "2").join();
        client.delete("a").join();

        all.await();
        gate.countDown();
        assertThat(seen).allMatch(List.of("1", "2", "")::equals);
    }

    @Test
    void a_closed_client_ends_every_recipe() {
        Lock lock = Lock.acquire(client, "one", LONG);
        Registration registration = new Registration(client, "services", "here");
        CachedKeys keys = new CachedKeys(client, "");
        LeaderElection election = new LeaderElection(client, "leader", "one", token -> new CountDownLatch(1).await());

        client.close();

        assertThatThrownBy(() -> Lock.acquire(client, "two", LONG)).isInstanceOf(Unavailable.class);
        assertThat(keys.get("services/here")).contains("here");
        lock.close();
        registration.close();
        election.close();
        keys.close();
        assertThat(lock.isHeld()).isFalse();
        assertThat(registration.isRegistered()).isFalse();
        assertThat(election.isLeading()).isFalse();
    }

    @Test
    @Tag("long")
    void a_delete_ends_permits_and_write_locks() throws Exception {
        try (Permit permit = Semaphore.acquire(client, "deleted/permits", 2, LONG);
                Permit reader = ReadWriteLock.read(client, "deleted/read", LONG);
                Lock writer = ReadWriteLock.write(client, "deleted/write", LONG);
                Lock spared = Lock.acquire(client, "spared", LONG)) {
            client.deletePrefix("deleted/").join();

            await().atMost(LONG).until(() -> !permit.isHeld() && !reader.isHeld() && !writer.isHeld());
            assertThat(client.count("deleted/").join()).isZero();
            assertThat(spared.isHeld()).isTrue();
        }
    }
}
