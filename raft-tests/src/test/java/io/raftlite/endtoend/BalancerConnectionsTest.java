package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xnio.IoUtils;

/** The balancers of the manual in front of three ports that count the writes and connections which reach them. */
@Tag("deploy")
@ExtendWith(SkipReason.class)
class BalancerConnectionsTest {
    private static final int WRITES = 30;

    @TempDir
    Path directory;

    private final int port = FreePorts.next();
    private final List<Integer> nodePorts = FreePorts.find(3);
    private final Set<SocketAddress> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger writes = new AtomicInteger();

    /** With its defaults, OkHttp repeats a request whose kept connection ends without a response. */
    private OkHttpClient http =
            new OkHttpClient.Builder().readTimeout(RunningProcess.LIMIT).build();

    private volatile boolean dies;
    private Undertow nodes;
    private RunningProcess balancer;

    private void start(String program) throws Exception {
        DeployFilesTest.require(program, "it is a package of most systems");
        Undertow.Builder builder = Undertow.builder().setHandler(this::serve);
        nodePorts.forEach(nodePort -> builder.addHttpListener(nodePort, "127.0.0.1"));
        nodes = builder.build();
        nodes.start();
        balancer = BalancerOfManual.start(program, directory, port, nodePorts, false);
    }

    private void serve(HttpServerExchange exchange) {
        if (exchange.getRequestPath().equals("/submit")) {
            writes.incrementAndGet();
            connections.add(exchange.getSourceAddress());
            if (dies) {
                IoUtils.safeClose(exchange.getConnection());
            }
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (balancer != null) {
            balancer.terminate();
        }
        if (nodes != null) {
            nodes.stop();
        }
    }

    private int write(String method) throws IOException {
        Request request = new Request.Builder()
                .url("http://127.0.0.1:" + port + "/submit")
                .method(method, RequestBody.create(new byte[0], null))
                .build();
        try (Response response = http.newCall(request).execute()) {
            return response.code();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"haproxy", "nginx"})
    void callers_with_a_connection_each_share_the_connections_to_the_nodes(String program) throws Exception {
        start(program);

        for (int i = 0; i < WRITES; i++) {
            assertThat(write("POST")).isEqualTo(200);
            http.connectionPool().evictAll();
        }

        assertThat(connections).hasSizeLessThan(WRITES / 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"haproxy", "nginx"})
    void a_write_whose_node_dies_is_repeated_by_neither_the_balancer_nor_the_client(String program) throws Exception {
        start(program);
        for (int i = 0; i < WRITES; i++) {
            write("POST");
        }
        dies = true;

        assertThat(List.of(write("POST"), write("PUT"))).containsOnly(502);

        assertThat(writes).hasValue(WRITES + 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"haproxy", "nginx"})
    void a_client_of_http_2_is_turned_away_because_it_would_repeat_such_a_write(String program) throws Exception {
        start(program);
        http = http.newBuilder().protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE)).build();

        assertThatIOException().isThrownBy(() -> write("POST"));

        assertThat(writes).hasValue(0);
    }
}
