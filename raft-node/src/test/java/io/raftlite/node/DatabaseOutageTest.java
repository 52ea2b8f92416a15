package io.raftlite.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Status;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A relay before the leader breaks the download of a database, and then refuses it for longer than an unused copy is kept. */
@Tag("long")
class DatabaseOutageTest {
    private static final int DATABASE_BYTES = 48 << 20;
    private static final int CUT_BYTES = 16 << 20;

    /** The pause between two requests grows to at least half a second, so these take more than 15 seconds. */
    private static final int REFUSED_REQUESTS = 36;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicInteger refused = new AtomicInteger();

    @TempDir
    Path directory;

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    @Test
    void the_download_resumes_from_the_same_copy() throws Exception {
        DurableSum leader = new DurableSum(true) {
            @Override
            public boolean copyTo(Path copy) throws IOException {
                Files.write(copy.resolve("ballast"), new byte[DATABASE_BYTES]);
                return super.copyTo(copy);
            }
        };
        int port = FreePorts.next();
        try (ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            threads.execute(() -> accept(relay, port));
            URI address = URI.create("http://127.0.0.1:" + relay.getLocalPort());
            NodeConfig founder = NodeConfig.builder("sum", "A", Map.of("A", address))
                    .listen("127.0.0.1", port)
                    .data(directory.resolve("A"))
                    .build();
            NodeConfig joiner = NodeConfig.joining("B", URI.create("http://127.0.0.1:" + FreePorts.next()), address)
                    .data(directory.resolve("B"))
                    .build();
            try (RaftNode a = RaftNode.start(founder, new DurableSum(true))) {
                a.submit(Sum.number(1)).get(1, MINUTES);
                a.takeSnapshot().get(1, MINUTES);
            }

            try (RaftNode a = RaftNode.start(founder, leader);
                    RaftNode b = RaftNode.start(joiner, new DurableSum(true))) {
                Predicate<Status> votes = status -> status.configuration().isVoter(status.self());
                assertThat(b.await(votes, Duration.ofMinutes(2)).get()).matches(votes);
                assertThat(a.status().configuration().members()).hasSize(2);
            }
        }

        assertThat(refused).hasValue(REFUSED_REQUESTS);
        assertThat(leader.copies).hasValue(1);
        assertThat(sentBytes.get()).isLessThan(DATABASE_BYTES + CUT_BYTES / 2);
    }

    private void accept(ServerSocket relay, int port) {
        while (!relay.isClosed()) {
            try {
                Socket near = relay.accept();
                threads.execute(() -> connect(near, port));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket near, int port) {
        try (near;
                Socket far = new Socket(near.getLocalAddress(), port)) {
            threads.execute(() -> forward(far, near, this::passesResponse));
            forward(near, far, this::passesRequest);
        } catch (IOException notStarted) {
            // The caller sees a closed connection, and tries again.
        }
    }

    private boolean passesResponse(String chunk) {
        long after = sentBytes.addAndGet(chunk.length());
        return after < CUT_BYTES || after - chunk.length() >= CUT_BYTES;
    }

    private boolean passesRequest(String chunk) {
        return !chunk.startsWith("GET /snapshot/")
                || sentBytes.get() < CUT_BYTES
                || refused.getAndUpdate(count -> Math.min(count + 1, REFUSED_REQUESTS)) == REFUSED_REQUESTS;
    }

    private static void forward(Socket from, Socket to, Predicate<String> passes) {
        byte[] chunk = new byte[64 << 10];
        try (from;
                to) {
            int count = from.getInputStream().read(chunk);
            while (count > 0 && passes.test(new String(chunk, 0, count, ISO_8859_1))) {
                to.getOutputStream().write(chunk, 0, count);
                count = from.getInputStream().read(chunk);
            }
        } catch (IOException ended) {
            // The other direction has closed both sockets.
        }
    }
}
