package io.raftlite.node.http;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.route.ApiResponse;
import io.raftlite.node.route.FixedContext;
import io.raftlite.node.route.MemoryBudgets;
import io.raftlite.node.route.Permission;
import io.raftlite.node.route.Requester;
import io.raftlite.node.route.Route;
import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xnio.XnioIoThread;

class LargeRequestsTest {
    @ParameterizedTest
    @CsvSource({"100, true", "200000, false"})
    void only_a_small_request_is_handled_on_an_io_thread(int size, String isInline, @TempDir Path spool)
            throws Exception {
        Route route = new Route(
                Permission.READ,
                "POST",
                "/where",
                request -> CompletableFuture.completedFuture(
                        ApiResponse.text(String.valueOf(XnioIoThread.currentThread() != null))));
        int port = FreePorts.next();
        Undertow server = Undertow.builder()
                .addHttpListener(port, "127.0.0.1")
                .setHandler(Requester.anybody(
                        new ApiDispatcher(List.of(route), new FixedContext(), MemoryBudgets.ofHeap(), spool)))
                .build();
        server.start();
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/where"))
                    .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[size]))
                    .build();

            HttpResponse<String> response = HttpClient.newHttpClient()
                    .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .get(1, MINUTES);

            assertThat(response.body()).startsWith(isInline);
        } finally {
            server.stop();
        }
    }

    @Test
    void a_small_batch_runs_at_once_unless_a_large_one_is_before_it() throws Exception {
        LargeRequests.InOrder stream = new LargeRequests.InOrder();
        List<String> handled = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> allSent = new CompletableFuture<Void>().orTimeout(1, MINUTES);
        CompletableFuture<List<String>> beforeLast = new CompletableFuture<>();

        stream.execute(100, () -> handled.add(Thread.currentThread().getName()));
        stream.execute(200_000, () -> {
            allSent.join();
            handled.add("large");
        });
        stream.execute(100, () -> beforeLast.complete(List.copyOf(handled)));
        allSent.complete(null);

        assertThat(beforeLast.get(1, MINUTES))
                .containsExactly(Thread.currentThread().getName(), "large");
    }
}
