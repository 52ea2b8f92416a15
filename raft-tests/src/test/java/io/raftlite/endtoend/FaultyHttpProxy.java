package io.raftlite.endtoend;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A proxy between clients and a node, which disturbs single requests. */
final class FaultyHttpProxy implements AutoCloseable {
    enum Fault {
        NONE,
        DELAY,
        DROP_REQUESTS,
        DROP_RESPONSES,
        REFUSE,
        REFUSE_DELETES
    }

    private static final int MAX_DELAY_MILLIS = 800;
    private static final List<String> HEADERS = List.of("Content-Type", "Accept", "Idempotency-Key", "X-Raft-Life");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final URI node;
    private final SplittableRandom random;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile Fault fault = Fault.NONE;

    FaultyHttpProxy(URI node, SplittableRandom random) throws IOException {
        this.node = node;
        this.random = random;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Sets the fault, which hits three of four requests. */
    void set(Fault next) {
        fault = next;
    }

    private synchronized int draw(int bound) {
        return random.nextInt(bound);
    }

    private void serve(HttpExchange exchange) throws IOException {
        Fault now = draw(4) == 0 ? Fault.NONE : fault;
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (now == Fault.REFUSE
                    || (now == Fault.REFUSE_DELETES
                            && exchange.getRequestMethod().equals("DELETE"))) {
                exchange.sendResponseHeaders(429, -1);
            } else if (now != Fault.DROP_REQUESTS) {
                forward(exchange, body, now);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void forward(HttpExchange exchange, byte[] body, Fault now) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(node.resolve(exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        for (String name : HEADERS) {
            exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> request.header(name, value));
        }
        delay(now);
        HttpResponse<InputStream> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream in = response.body()) {
            if (now == Fault.DROP_RESPONSES) {
                return;
            }
            delay(now);
            for (String name : HEADERS) {
                response.headers().firstValue(name).ifPresent(value -> exchange.getResponseHeaders()
                        .add(name, value));
            }
            exchange.sendResponseHeaders(response.statusCode(), 0);
            byte[] part = new byte[8192];
            for (int size = in.read(part); size >= 0; size = in.read(part)) {
                exchange.getResponseBody().write(part, 0, size);
                exchange.getResponseBody().flush();
            }
        }
    }

    private void delay(Fault now) throws InterruptedException {
        if (now == Fault.DELAY) {
            Thread.sleep(draw(MAX_DELAY_MILLIS / 2));
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
