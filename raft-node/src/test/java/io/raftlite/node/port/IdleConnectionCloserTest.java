package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.node.http.ServerSentEventStream;
import io.raftlite.ports.FreePorts;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections on which nothing happens. */
class IdleConnectionCloserTest {
    private final int port = FreePorts.next();
    private final Semaphore ended = new Semaphore(0);
    private final CompletableFuture<HttpServerExchange> busy = new CompletableFuture<>();
    private final CompletableFuture<HttpServerExchange> answered = new CompletableFuture<>();

    private HttpServer start(int limit, Duration timeout) throws IOException {
        return start(new IdleConnectionCloser(limit, timeout, timeout));
    }

    private HttpServer start(IdleConnectionCloser connections) throws IOException {
        return HttpServer.start(
                new HttpServer.Settings("localhost", port, Optional.empty(), true, Duration.ofSeconds(5)),
                this::response,
                connections);
    }

    private void response(HttpServerExchange exchange) {
        exchange.addExchangeCompleteListener((done, others) -> {
            others.proceed();
            ended.release();
        });
        if (exchange.getRequestPath().equals("/busy")) {
            exchange.dispatch(SameThreadExecutor.INSTANCE, () -> busy.complete(exchange));
        } else {
            exchange.getResponseSender().send("ok");
            answered.complete(exchange);
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Duration.ofMinutes(1).toMillis());
        return socket;
    }

    private static void send(Socket socket, String path) throws IOException {
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the end of the response, once the server has ended the request. */
    private String ask(Socket socket, String path) throws Exception {
        send(socket, path);
        readResponse(socket);
        assertThat(ended.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        return "ok";
    }

    private static void readResponse(Socket socket) throws IOException {
        StringBuilder response = new StringBuilder();
        InputStream in = socket.getInputStream();
        while (!response.toString().endsWith("\r\n\r\nok")) {
            int next = in.read();
            assertThat(next).as(response.toString()).isNotNegative();
            response.append((char) next);
        }
    }

    @Test
    @Tag("long")
    void who_asks_nothing_is_cut_off_and_who_has_asked_is_not() throws Exception {
        HttpServer server = start(10, Duration.ofSeconds(5));
        try (Socket asking = connect();
                Socket silent = connect()) {
            assertThat(ask(asking, "/")).isEqualTo("ok");

            assertThat(silent.getInputStream().read()).isNegative();

            assertThat(ask(asking, "/")).isEqualTo("ok");
        } finally {
            server.close();
        }
    }

    @Test
    void a_new_connection_gets_in_while_all_others_are_busy() throws Exception {
        HttpServer server = start(1, Duration.ofMinutes(10));
        try (Socket waiting = connect()) {
            send(waiting, "/busy");
            HttpServerExchange unanswered = busy.get(1, TimeUnit.MINUTES);

            try (Socket member = connect()) {
                assertThat(ask(member, "/")).isEqualTo("ok");
            }

            unanswered.endExchange();
        } finally {
            server.close();
        }
    }

    /** Undertow's timer for the next request would keep the connection in memory. */
    @Test
    void a_connection_that_is_closed_during_a_response_awaits_no_further_request() throws Exception {
        HttpServer server = start(10, Duration.ofMinutes(10));
        try (Socket reader = connect()) {
            send(reader, "/busy");
            HttpServerExchange exchange = busy.get(1, TimeUnit.MINUTES);

            exchange.getIoThread().execute(() -> new ServerSentEventStream(exchange).close());

            assertThat(ended.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
            assertThat(exchange.isPersistent()).isFalse();
        } finally {
            server.close();
        }
    }

    /** Its server waits for the rest of the body, so that the client can read the response. */
    @Test
    void a_request_that_has_its_response_blocks_no_other_client() throws Exception {
        HttpServer server = start(1, Duration.ofMinutes(10));
        try (Socket sending = connect()) {
            sending.getOutputStream()
                    .write("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\nx"
                            .getBytes(StandardCharsets.US_ASCII));
            readResponse(sending);
            // The response may arrive before the server has noted that it is complete.
            await().atMost(1, TimeUnit.MINUTES).until(answered.get(1, TimeUnit.MINUTES)::isResponseComplete);

            try (Socket next = connect()) {
                assertThat(ask(next, "/")).isEqualTo("ok");
                assertThat(ended.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
            }
        } finally {
            server.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"/api/v1/kv/api/v1/leases/renew, true", "/api/v1/leases/renew, false"})
    void connections_that_renew_leases_stay_while_they_are_at_most_half(String secondPath, boolean stays)
            throws Exception {
        HttpServer server = start(2, Duration.ofMinutes(10));
        try (Socket holder = connect();
                Socket second = connect();
                Socket third = connect()) {
            ask(holder, "/groups/a/api/v1/leases/renew");
            ask(second, secondPath);

            ask(third, "/");

            assertThat(ask(stays ? holder : second, "/")).isEqualTo("ok");
            assertThat((stays ? second : holder).getInputStream().read()).isNegative();
        } finally {
            server.close();
        }
    }

    @Test
    void a_connection_counts_among_the_renewers_only_for_a_while_after_its_last_use() throws Exception {
        Duration period = Duration.ofSeconds(6);
        AtomicLong nanos = new AtomicLong();
        IdleConnectionCloser connections =
                new IdleConnectionCloser(10, Duration.ofMinutes(10), Duration.ofMinutes(10), nanos::get);
        HttpServer server = start(connections);
        try (Socket holder = connect();
                Socket other = connect()) {
            ask(holder, "/api/v1/leases/renew");
            ask(other, "/");

            nanos.addAndGet(period.toNanos());

            assertThat(connections.renewersWithin(period)).isOne();
            nanos.incrementAndGet();
            assertThat(connections.renewersWithin(period)).isZero();
        } finally {
            server.close();
        }
    }

    @Test
    void a_closed_connection_no_longer_counts_among_those_that_renew() throws Exception {
        HttpServer server = start(2, Duration.ofMinutes(10));
        try (Socket evicted = connect();
                Socket holder = connect();
                Socket third = connect();
                Socket fourth = connect()) {
            ask(evicted, "/api/v1/leases/renew");
            ask(holder, "/api/v1/leases/renew");
            ask(third, "/");

            ask(fourth, "/");

            assertThat(ask(holder, "/")).isEqualTo("ok");
        } finally {
            server.close();
        }
    }

    @Test
    void a_new_connection_evicts_the_one_that_was_idle_the_longest() throws Exception {
        HttpServer server = start(2, Duration.ofMinutes(10));
        try (Socket member = connect()) {
            ask(member, "/raft/v1/calls");
            try (Socket first = connect();
                    Socket second = connect()) {
                ask(second, "/");
                ask(first, "/");

                try (Socket third = connect()) {
                    assertThat(ask(third, "/")).isEqualTo("ok");
                    assertThat(second.getInputStream().read()).isNegative();
                    assertThat(ask(first, "/")).isEqualTo("ok");
                    assertThat(ask(member, "/")).isEqualTo("ok");
                }
            }
        } finally {
            server.close();
        }
    }
}
