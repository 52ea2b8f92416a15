package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.Lock;
import io.raftlite.ports.FreePorts;
import io.raftlite.tls.Tls;
import io.raftlite.tls.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xnio.IoUtils;

/** More new TLS connections than the leader can serve. */
@Tag("faults")
class ConnectionStormTest {
    private static final String OVERLOADED = "is overloaded, and refuses";
    private static final int OPEN_CALLERS = 800;
    private static final int CROWD = 30;

    @TempDir
    Path directory;

    private final List<RunningProcess> processes = new ArrayList<>();
    private final List<URI> urls = FreePorts.find(3).stream()
            .map(port -> URI.create("https://localhost:" + port))
            .toList();
    private volatile boolean isOver;

    @AfterEach
    void stop() {
        isOver = true;
        processes.forEach(RunningProcess::close);
    }

    @Test
    void a_storm_costs_no_lock_and_no_election_and_a_member_and_the_operator_get_in() throws Exception {
        assertThat(node("certs --out . n0=localhost n1=localhost n2=localhost").awaitExit(RunningProcess.LIMIT))
                .isZero();
        List<RunningProcess> two = List.of(member(0), member(1));
        try (RaftClient holder = client();
                Lock lock = Lock.acquire(holder, "lock", RunningProcess.LIMIT)) {
            int leader =
                    urls.indexOf(holder.status().join().leader().orElseThrow().url());
            FutureTask<Void> storm = new FutureTask<>(() -> storm(urls.get(leader)));
            new Thread(storm).start();

            two.get(leader).awaitLine("an overload", line -> line.contains(OVERLOADED));
            RunningProcess late = member(2);
            try (RaftClient newcomer = client()) {
                newcomer.set("during", "storm").join();
            }
            late.awaitLine("the leader's entries", line -> line.contains("[COMMIT]"));
            assertThat(get(2, "/api/v1/kv/during")).contains("storm");
            isOver = true;
            storm.get();

            assertThat(lock.isHeld()).isTrue();
            assertThat(processes)
                    .flatMap(RunningProcess::lines)
                    .filteredOn(line -> line.contains("became leader"))
                    .hasSize(1);
            assertThat(two.get(leader).text()).containsOnlyOnce(OVERLOADED);
            assertThat(get(leader, "/metrics"))
                    .containsPattern("raft_overload_refusals_total\\{.*limit=\"admission\".*} [1-9]");
            assertThat(get(leader, "/api/v1/status?notes=true")).doesNotContain("\"overloaded\"");
            assertThat(holder.admin().examine().findings())
                    .anyMatch(note -> !note.isProblem() && note.what().startsWith("n" + leader + " was overloaded"));
        }
    }

    @Test
    void a_stopping_node_renews_for_a_crowd_while_it_moves_and_logs_no_error_for_a_storm() throws Exception {
        assertThat(node("certs --out . n0=localhost n1=localhost n2=localhost").awaitExit(RunningProcess.LIMIT))
                .isZero();
        List<RunningProcess> members = List.of(member(0), member(1), member(2));
        List<RaftClient> crowd = Stream.generate(this::client).limit(CROWD).toList();
        try {
            List<Lease> leases = crowd.stream()
                    .map(one -> one.lease(Duration.ofSeconds(15)).opened().join())
                    .toList();
            int leader = urls.indexOf(
                    crowd.get(0).status().join().leader().orElseThrow().url());
            CountDownLatch renewed = new CountDownLatch(CROWD);
            for (Lease lease : leases) {
                CompletableFuture<Boolean> first = new CompletableFuture<>();
                lease.monitorKey("any", first::complete);
                var _ = first.thenRun(renewed::countDown);
            }
            renewed.await();
            new Thread(new FutureTask<>(() -> storm(urls.get(leader)))).start();

            members.get(leader).signal("TERM");

            assertThat(members.get(leader).awaitExit(RunningProcess.LIMIT)).isZero();
            assertThat(members.get(leader).text())
                    .contains("still renews the leases")
                    .doesNotContain("Exception");
            assertThat(leases).allMatch(Lease::isAlive);
        } finally {
            crowd.forEach(RaftClient::close);
        }
    }

    /** Repeats one ClientHello, which costs this side nothing. A caller leaves when many have come after it. */
    private Void storm(URI node) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        Deque<Socket> callers = new ArrayDeque<>();
        try {
            while (!isOver) {
                Socket caller = new Socket();
                callers.add(caller);
                // A reset leaves no port in TIME_WAIT.
                caller.setSoLinger(true, 0);
                caller.connect(new InetSocketAddress(node.getHost(), node.getPort()));
                caller.getOutputStream().write(hello.array(), 0, hello.position());
                if (callers.size() > OPEN_CALLERS) {
                    callers.remove().close();
                }
            }
            return null;
        } finally {
            callers.forEach(IoUtils::safeClose);
        }
    }

    private RaftClient client() {
        return RaftClient.builder()
                .endpoints(urls)
                .authorities(directory.resolve("ca.pem"))
                .timeout(RunningProcess.LIMIT)
                .build();
    }

    private String get(int node, String path) throws IOException {
        Optional<Path> ca = Optional.of(directory.resolve("ca.pem"));
        OkHttpClient http = Tls.read(new TlsFiles(ca, Optional.empty(), Optional.empty(), Optional.empty()))
                .secure(new OkHttpClient.Builder(), () -> Tls.ALPN_CLIENT)
                .readTimeout(RunningProcess.LIMIT)
                .build();
        try (Response response = http.newCall(
                        new Request.Builder().url(urls.get(node) + path).build())
                .execute()) {
            return response.body().string();
        }
    }

    private RunningProcess member(int number) {
        String id = "n" + number;
        return node("--id " + id + " --port " + urls.get(number).getPort() + " --election-timeout 3s --peers "
                + urls.get((number + 1) % 3) + "," + urls.get((number + 2) % 3)
                + " --tls-cert " + id + ".pem --tls-key " + id + ".key --tls-ca ca.pem");
    }

    private RunningProcess node(String arguments) {
        List<String> command = Jars.nodeCommand();
        command.addAll(List.of(arguments.split(" ", -1)));
        RunningProcess process = RunningProcess.start(directory, command);
        processes.add(process);
        return process;
    }
}
