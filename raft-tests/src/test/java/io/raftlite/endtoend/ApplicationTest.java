package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Answer;
import io.raftlite.client.ClusterStatus;
import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client in another process works with three members that run a state machine of their own. */
@Tag("manual")
class ApplicationTest {
    private static final int COMMANDS_AFTERWARDS = 500;
    private static final int IN_FLIGHT = 32;

    @TempDir
    private Path directory;

    private final Map<URI, RunningProcess> members = new TreeMap<>();

    @BeforeEach
    void start() {
        List<Integer> ports = FreePorts.find(3);
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            addresses.add("ABC".charAt(i) + "=http://localhost:" + ports.get(i));
        }
        for (String address : addresses) {
            List<String> command = new ArrayList<>(List.of(
                    Jars.java(),
                    "-XX:TieredStopAtLevel=1",
                    "-Xmx128m",
                    "-cp",
                    System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                    Counter.class.getName(),
                    address.substring(0, 1)));
            command.addAll(addresses);
            members.put(URI.create(address.substring(2)), RunningProcess.start(directory, command));
        }
    }

    @AfterEach
    void stop() {
        members.values().forEach(RunningProcess::close);
    }

    @Test
    void each_command_counts_once_though_the_leader_is_killed_among_them() throws Exception {
        URI first = members.keySet().iterator().next();
        try (RaftClient client = RaftClient.builder()
                .endpoints(List.of(first))
                .timeout(RunningProcess.LIMIT)
                .build()) {
            long sum = client.submit(Counter.number(1)).join().result().getLong();
            CompletableFuture<Void> killed = client.status().thenAcceptAsync(this::killLeader);
            Deque<CompletableFuture<Answer>> inFlight = new ArrayDeque<>();
            for (int left = COMMANDS_AFTERWARDS; left > 0; left -= killed.isDone() ? 1 : 0) {
                sum += left;
                inFlight.add(client.submit(Counter.number(left)));
                if (inFlight.size() == IN_FLIGHT) {
                    inFlight.remove().join();
                }
            }
            inFlight.forEach(CompletableFuture::join);
            killed.join();

            assertThat(client.read(ByteBuffer.allocate(0)).join().result()).isEqualTo(Counter.number(sum));
            assertThat(members.values().stream().filter(RunningProcess::isAlive))
                    .hasSize(2);
        }
    }

    private void killLeader(ClusterStatus status) {
        members.get(status.leader().orElseThrow().url()).close();
    }
}
