package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.Raft;
import io.raftlite.RaftException;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What a node uses must not grow with the number of its groups. */
@Tag("jvm")
class ManyGroupsTest {
    private static final int GROUPS = 200;

    private final int port = FreePorts.next();
    private final NodeConfig.Builder config =
            NodeConfig.builder("shop", "A", Map.of("A", URI.create("http://localhost:" + port)));

    private static void startStores(RaftGroups node) throws Exception {
        for (int group = 0; group < GROUPS; group++) {
            node.store("g" + group);
        }
        for (RaftNode group : node.groups().values()) {
            group.ready().get(60, TimeUnit.SECONDS);
        }
    }

    private static long startedThreads() {
        return ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
    }

    @Test
    void closing_groups_starts_no_thread_for_each() throws Exception {
        long before;
        List<RaftNode> groups;
        try (RaftGroups node = RaftGroups.start(config.inMemory().build())) {
            startStores(node);
            groups = List.copyOf(node.groups().values());
            before = startedThreads();
        }

        assertThat(groups).allMatch(group -> group.stopped().isDone());
        assertThat(startedThreads() - before).isLessThan(GROUPS / 2);
    }

    /** Otherwise the others accept calls until the common deadline, and have no time left to complete them. */
    @Test
    void all_groups_refuse_new_calls_while_the_node_waits_for_a_stuck_one() throws Exception {
        Duration never = Duration.ofMinutes(1);
        // No group has a leader, so calls stay open.
        try (RaftGroups node = RaftGroups.start(
                config.inMemory().electionTimeout(never).retryTimeout(never).build())) {
            CompletableFuture<?> open = node.store("a-stuck").register();
            RaftNode other = node.store("b-other");
            Thread closer = new Thread(node::close);

            closer.start();

            try {
                await().atMost(1, TimeUnit.MINUTES)
                        .untilAsserted(() -> assertThat(other.register())
                                .failsWithin(Duration.ZERO)
                                .withThrowableThat()
                                .withCauseInstanceOf(RaftException.NodeStopped.class));
                assertThat(open).isNotDone();
            } finally {
                closer.interrupt();
                closer.join();
            }
        }
    }

    @Test
    void watched_stores_have_no_thread_each() throws Exception {
        List<Socket> watchers = new ArrayList<>();
        try (RaftGroups node = RaftGroups.start(config.inMemory().build())) {
            startStores(node);
            int before = Thread.activeCount();

            for (String group : node.groups().keySet()) {
                watchers.add(watch(group));
            }

            assertThat(Thread.activeCount() - before).isLessThan(GROUPS / 2);
        } finally {
            for (Socket watcher : watchers) {
                watcher.close();
            }
        }
    }

    /** Returns once the response has begun. */
    private Socket watch(String group) throws IOException {
        Socket socket = new Socket("localhost", port);
        socket.setSoTimeout(60_000);
        String request = "GET /groups/" + group + "/api/v1/watch?key=x HTTP/1.1\r\nHost: localhost\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        StringBuilder response = new StringBuilder();
        while (response.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("after %s", response).isNotNegative();
            response.append((char) next);
        }
        assertThat(response).startsWith("HTTP/1.1 200");
        return socket;
    }

    @Test
    void the_groups_together_log_a_hundred_events_in_a_second() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(Raft.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        long begun = System.nanoTime();
        try (RaftGroups node = RaftGroups.start(config.inMemory().build())) {
            startStores(node);
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(level);
            logger.setAdditive(true);
        }

        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun) + 2;
        assertThat(lines.list).hasSizeBetween(1, (int) seconds * 120);
    }

    @Test
    void eight_groups_write_snapshots_at_a_time_and_the_others_wait(@TempDir Path data) throws Exception {
        Semaphore begun = new Semaphore(0);
        Semaphore released = new Semaphore(20);
        List<CompletableFuture<?>> snapshots = new ArrayList<>();
        try (RaftGroups node = RaftGroups.start(config.data(data).build())) {
            for (int group = 0; group < 20; group++) {
                node.group("g" + group, new SlowSnapshots(begun, released));
            }
            // Each start has written a snapshot on trial.
            begun.acquire(20);
            for (RaftNode started : node.groups().values()) {
                started.submit(ByteBuffer.allocate(1)).get(60, TimeUnit.SECONDS);
                snapshots.add(started.takeSnapshot());
            }
            assertThat(begun.tryAcquire(8, 60, TimeUnit.SECONDS)).isTrue();
            int beyond = begun.availablePermits();
            released.release(20);

            assertThat(beyond).isZero();
            CompletableFuture.allOf(snapshots.toArray(CompletableFuture<?>[]::new))
                    .get(60, TimeUnit.SECONDS);
        }
    }

    private record SlowSnapshots(Semaphore begun, Semaphore released) implements StateMachine {
        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            return ByteBuffer.allocate(0);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return ByteBuffer.allocate(0);
        }

        @Override
        public Snapshot snapshot() {
            return out -> {
                begun.release();
                released.acquireUninterruptibly();
                out.close();
            };
        }

        @Override
        public void restore(InputStream snapshot) {}
    }
}
