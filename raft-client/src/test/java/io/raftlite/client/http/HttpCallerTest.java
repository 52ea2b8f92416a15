package io.raftlite.client.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.common.Timer;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class HttpCallerTest {
    private static Handles handles(String... addresses) {
        return new Handles(FakeNode.LONG, Stream.of(addresses).map(URI::create).toArray(URI[]::new));
    }

    @Test
    void an_encrypted_address_is_spoken_to_by_tls() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Handles handles = handles("https://localhost:" + server.getLocalPort())) {
            HttpCaller caller = handles.group().caller();
            server.setSoTimeout(60_000);
            URI node = URI.create("https://localhost:" + server.getLocalPort());
            CompletableFuture<NodeResponse> response = caller.get(node, "/", FakeNode.LONG);
            try (Socket socket = server.accept()) {
                OutputStream out = socket.getOutputStream();
                out.write("this is no answer to the greeting of TLS\n".getBytes(StandardCharsets.US_ASCII));
                out.flush();

                assertThatThrownBy(response::join)
                        .hasRootCauseInstanceOf(SSLException.class)
                        .hasMessageEndingWith("it does not use TLS, so its address begins with http://");
            }
        }
    }

    @Test
    void a_write_is_sent_once_whatever_a_proxy_says_about_trying_again() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            asked.incrementAndGet();
            exchange.getResponseHeaders().set("Retry-After", "0");
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        proxy.start();
        URI node = URI.create("http://127.0.0.1:" + proxy.getAddress().getPort());
        try (Handles handles = handles(node.toString())) {
            HttpCaller caller = handles.group().caller();
            ClientRequest write = ClientRequest.command("INCR n");
            Deadline deadline = Deadline.in(FakeNode.LONG);

            assertThat(caller.call(node, write, "/submit", new AttemptDeadline(caller, node, deadline, deadline), false)
                            .join()
                            .status())
                    .isEqualTo(503);
        } finally {
            proxy.stop(0);
        }
        assertThat(asked).hasValue(1);
    }

    @Test
    void a_call_that_leaves_the_queue_when_its_time_is_over_is_not_sent() throws Exception {
        CountDownLatch opened = new CountDownLatch(1);
        try (ServerSocket silent = new ServerSocket(0, HttpCaller.MAX_IN_FLIGHT, InetAddress.getLoopbackAddress());
                FakeNode node =
                        new FakeNode().on("/first", FakeNode.ok("OK", 1, 1)).heldBy(opened);
                Handles handles = handles(
                        "http://127.0.0.1:" + silent.getLocalPort(), node.url().toString())) {
            HttpCaller caller = handles.group().caller();
            node.on("/late", FakeNode.ok("OK", 2, 1)).timed("/late");
            URI deaf = URI.create("http://127.0.0.1:" + silent.getLocalPort());
            for (int i = 1; i < HttpCaller.MAX_IN_FLIGHT; i++) {
                assertThat(caller.get(deaf, "/", FakeNode.LONG)).isNotDone();
            }
            CompletableFuture<NodeResponse> first = caller.get(node.url(), "/first", FakeNode.LONG);
            CompletableFuture<NodeResponse> late = caller.get(node.url(), "/late", Duration.ofMillis(200));
            Deadline deadline = Deadline.in(Duration.ofMillis(200));
            while (!deadline.isOver()) {
                Thread.onSpinWait();
            }

            opened.countDown();

            ExecutionException failure = catchThrowableOfType(ExecutionException.class, late::get);
            assertThat(failure).hasMessageContaining("this one was not sent");
            assertThat(((HttpFailure) failure.getCause()).sent()).isFalse();
            assertThat(first.join().status()).isEqualTo(200);
            assertThat(node.received("/late")).isEmpty();
        }
    }

    @Test
    void a_task_that_is_due_after_the_close_does_not_block_the_timer() {
        Connections closed = new Connections(
                Duration.ofSeconds(1),
                Optional.empty(),
                new Endpoints(List.of(FakeNode.dead())),
                FakeNode.noSecurity(),
                false,
                FakeNode.PATIENT);
        CompletableFuture<Thread> ofTimer = new CompletableFuture<>();
        CompletableFuture<Thread> ofTask = new CompletableFuture<>();
        closed.close();

        closed.later(0, () -> ofTask.complete(Thread.currentThread()));
        Timer.OF_CLIENTS.after(0, () -> ofTimer.complete(Thread.currentThread()));

        assertThat(ofTask.join()).isNotSameAs(ofTimer.join());
    }
}
