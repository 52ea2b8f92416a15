package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.node.backup.Backup;
import io.raftlite.node.backup.Notes;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores that take long before their first byte, behind a proxy that closes silent connections. */
@Tag("long")
class SlowBackupTest {
    private static final int MAX_SILENCE_MILLIS = 3_000;

    /** The line feeds, two a second, that take longer than the proxy waits. */
    private static final int LINE_FEEDS = 8;

    @TempDir
    Path directory;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Semaphore lineFeeds = new Semaphore(0);
    private final int port = FreePorts.next();
    private volatile Step copy = () -> {};
    private volatile Step read = () -> {};
    private ServerSocket proxy;
    private RaftNode node;
    private RaftClient client;

    private interface Step {
        void run() throws IOException;
    }

    private final class SlowNotes implements StateMachine {
        private final Notes notes = new Notes();

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            return notes.apply(index, command);
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return notes.query(query);
        }

        @Override
        public Snapshot snapshot() {
            Snapshot state = notes.snapshot();
            return out -> {
                copy.run();
                state.writeTo(out);
            };
        }

        @Override
        public void restore(InputStream snapshot) throws IOException {
            read.run();
            notes.restore(snapshot);
        }
    }

    @BeforeEach
    void start() throws Exception {
        node = RaftNode.start(
                NodeConfig.builder("raft", "A", Map.of("A", URI.create("http://localhost:" + port)))
                        .data(directory.resolve("A"))
                        .build(),
                new SlowNotes());
        node.ready().join();
        node.submit(Notes.bytes("saved")).join();
        proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        var _ = threads.submit(() -> {
            while (true) {
                Socket caller = proxy.accept();
                var _ = threads.submit(() -> forward(caller));
            }
        });
        client = RaftClient.builder()
                .endpoints(List.of(proxyUrl()))
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private URI proxyUrl() {
        return URI.create("http://localhost:" + proxy.getLocalPort());
    }

    private boolean forward(Socket caller) throws IOException {
        try (caller;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var _ = threads.submit(() -> caller.getInputStream().transferTo(server.getOutputStream()));
            server.setSoTimeout(MAX_SILENCE_MILLIS);
            byte[] bytes = new byte[8192];
            for (int count = 0; count >= 0; count = server.getInputStream().read(bytes)) {
                caller.getOutputStream().write(bytes, 0, count);
                // A chunk with one byte has at most eight.
                lineFeeds.release(count > 0 && count <= 8 ? 1 : 0);
            }
            return true;
        } catch (SocketTimeoutException silent) {
            return false;
        }
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        proxy.close();
        node.close();
        threads.shutdownNow();
    }

    private static void await(Semaphore events, int count) throws IOException {
        events.drainPermits();
        try {
            if (!events.tryAcquire(count, 1, TimeUnit.MINUTES)) {
                throw new IOException("the proxy has seen too little");
            }
        } catch (InterruptedException stopping) {
            throw new InterruptedIOException();
        }
    }

    @Test
    void a_slow_backup_and_a_slow_restore_pass_the_proxy() throws IOException {
        Path file = directory.resolve("backup");
        copy = () -> await(lineFeeds, LINE_FEEDS);
        client.admin().backup(file);
        copy = () -> {};
        node.submit(Notes.bytes(", and lost")).join();
        read = () -> await(lineFeeds, LINE_FEEDS);

        long index = client.admin().forced().restore(file).index();

        assertThat(index).isGreaterThan(Backup.verify(file).index());
        assertThat(Notes.text(node.read(ByteBuffer.allocate(0)).join().result()))
                .isEqualTo("saved");
    }

    @Test
    void a_late_failure_reaches_the_client_with_its_reason() {
        copy = () -> {
            await(lineFeeds, 1);
            throw new IOException("the copy has failed");
        };

        assertThatThrownBy(() -> client.admin().backup(directory.resolve("backup")))
                .isInstanceOf(RaftClientException.Unavailable.class)
                .hasMessageContaining("the copy has failed");
    }

    @Test
    void a_client_that_asks_for_no_line_feeds_gets_only_the_backup() throws Exception {
        // The wait of a connection that the proxy closes is longer than any pause between line feeds.
        copy = () -> {
            try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), proxy.getLocalPort())) {
                assertThat(silent.getInputStream().read()).isNegative();
            }
        };
        Path file = directory.resolve("backup");

        HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/api/v1/backup"))
                                .build(),
                        BodyHandlers.ofFile(file));

        assertThat(Backup.verify(file).clusterName()).isEqualTo("raft");
    }
}
