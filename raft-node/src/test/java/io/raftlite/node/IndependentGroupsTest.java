package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group whose database opens slowly, or finds its disk full, beside the other groups of its node. */
@Timeout(180)
@Tag("long")
class IndependentGroupsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String FULL =
            "[SQLITE_FULL] Insertion failed because database is full (database or disk is full)";

    @TempDir
    Path data;

    private final CountDownLatch isOpening = new CountDownLatch(1);
    private final CountDownLatch mayOpen = new CountDownLatch(1);
    private final BlockingQueue<String> started = new LinkedBlockingQueue<>();
    private final Map<String, RaftNode> running = new ConcurrentHashMap<>();
    private final Map<String, String> failures = new ConcurrentHashMap<>();
    private final AtomicInteger failedOpens = new AtomicInteger();
    private final Map<String, DurableSum> databases = new ConcurrentHashMap<>();
    private final Set<String> isOpen = ConcurrentHashMap.newKeySet();
    private final Set<String> openedTwice = ConcurrentHashMap.newKeySet();
    private volatile String slow = "";
    private RaftGroups.Builder builder;
    private RaftGroups node;

    private final class Database extends DurableSum {
        private final String group;

        Database(String group) {
            super(true);
            this.group = group;
        }

        @Override
        public void open(Path directory) throws IOException {
            if (group.equals(slow)) {
                isOpening.countDown();
                try {
                    mayOpen.await();
                } catch (InterruptedException stopping) {
                    throw new InterruptedIOException();
                }
            }
            if (FULL.equals(failures.get(group))) {
                failedOpens.incrementAndGet();
                throw new IOException(FULL);
            }
            if (!isOpen.add(group)) {
                openedTwice.add(group);
            }
            databases.put(group, this);
            super.open(directory);
        }

        @Override
        public void commit(long index, byte[] record, List<Long> obsolete) throws IOException {
            if (failures.containsKey(group)) {
                throw new IOException(failures.get(group));
            }
            super.commit(index, record, obsolete);
        }

        @Override
        public void close() {
            super.close();
            isOpen.remove(group);
        }
    }

    @BeforeEach
    void start() throws Exception {
        URI url = URI.create("http://localhost:" + FreePorts.next());
        builder = RaftGroups.builder(NodeConfig.builder("shop", "A", Map.of("A", url))
                        .data(data)
                        .build())
                .kind("sum", Database::new)
                .onStart((name, group) -> {
                    running.put(name, group);
                    started.add(name);
                });
        node = builder.start();
    }

    @AfterEach
    void stop() {
        mayOpen.countDown();
        node.close();
    }

    private void create(String name) throws Exception {
        assertThat(node.create(name, "sum", Set.of(), WAIT).get(2, MINUTES)).isTrue();
        assertThat(started.poll(1, MINUTES)).isEqualTo(name);
    }

    private void createSlowly(String name) throws Exception {
        slow = name;
        // The result waits for the group. Without a wait, the create could fail before the catalog's first election.
        var _ = node.create(name, "sum", Set.of(), WAIT);
        assertThat(isOpening.await(1, MINUTES)).isTrue();
    }

    private long add(String name, long number) throws Exception {
        return running.get(name)
                .submit(Sum.number(number))
                .get(1, MINUTES)
                .result()
                .getLong(0);
    }

    private void halt(String name, String failure) {
        failures.put(name, failure);
        CompletableFuture<Void> stopped = running.get(name).stopped();
        var _ = running.get(name).submit(Sum.number(10));
        await().atMost(WAIT).until(stopped::isCompletedExceptionally);
    }

    @Test
    void other_groups_are_created_started_and_deleted_while_one_opens() throws Exception {
        createSlowly("archive");

        create("orders");
        node.group("fixed", new Sum()).submit(Sum.number(1)).get(1, MINUTES);
        assertThat(node.deleteGroup("orders", WAIT).get(2, MINUTES)).isTrue();

        mayOpen.countDown();
        assertThat(started.poll(1, MINUTES)).isEqualTo("archive");
        assertThat(add("archive", 1)).isEqualTo(1);
    }

    @Test
    void other_groups_serve_after_a_restart_while_one_opens() throws Exception {
        create("archive");
        create("orders");
        node.close();
        slow = "archive";

        FutureTask<RaftGroups> restart = new FutureTask<>(builder::start);
        new Thread(restart).start();

        try {
            assertThat(started.poll(1, MINUTES)).isEqualTo("orders");
            assertThat(add("orders", 1)).isEqualTo(1);
            assertThat(restart).isNotDone();
        } finally {
            mayOpen.countDown();
            node = restart.get(1, MINUTES);
        }
        assertThat(node.groups()).containsOnlyKeys("archive", "orders");
    }

    @Test
    void a_group_that_is_deleted_while_it_opens_leaves_no_data() throws Exception {
        createSlowly("archive");

        assertThat(node.deleteGroup("archive", Duration.ZERO).get(1, MINUTES)).isFalse();
        create("orders");
        mayOpen.countDown();

        assertThat(started.poll(1, MINUTES)).isEqualTo("archive");
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(data.resolve("groups/archive")).doesNotExist());
    }

    @Test
    void a_node_closes_while_a_group_opens() throws Exception {
        createSlowly("archive");

        node.close();

        assertThat(node.stopped()).isCompleted();
    }

    @Test
    void a_group_resumes_after_a_full_disk_but_not_after_another_failure() throws Exception {
        create("faulty");
        create("orders");
        add("orders", 1);
        halt("faulty", "a constraint is violated");
        halt("orders", FULL);
        await().atMost(WAIT).until(() -> failedOpens.get() > 0);

        failures.clear();

        assertThat(started.poll(1, MINUTES)).isEqualTo("orders");
        assertThat(add("orders", 100)).isEqualTo(111);
        assertThat(node.find("faulty").orElseThrow().stopped()).isCompletedExceptionally();
    }

    @Test
    void a_group_resumes_only_after_its_old_database_is_closed() throws Exception {
        create("orders");
        add("orders", 1);
        RaftNode halted = running.get("orders");
        DurableSum old = databases.get("orders");
        var _ = halted.read(Sum.number(DurableSum.SLOW));
        old.isQuerying.await();
        halt("orders", FULL);
        failures.clear();
        halted.group().lifecycle().closed().get(1, MINUTES);
        // The attempt that has closed the group would open it before this one.
        create("other");

        old.mayEnd.countDown();

        assertThat(started.poll(1, MINUTES)).isEqualTo("orders");
        assertThat(openedTwice).isEmpty();
        assertThat(add("orders", 100)).isEqualTo(111);
    }

    @Test
    void a_group_that_cannot_start_on_a_full_disk_starts_later() throws Exception {
        create("orders");
        add("orders", 1);
        node.close();
        failures.put("orders", FULL);
        node = builder.start();

        failures.clear();

        assertThat(started.poll(1, MINUTES)).isEqualTo("orders");
        assertThat(add("orders", 10)).isEqualTo(11);
    }
}
