package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.http.BodyReader;
import io.raftlite.http.ByteBudget;
import io.raftlite.node.http.AdmissionFilter;
import io.raftlite.node.http.CrossSiteFilter;
import io.raftlite.node.http.ServerSentEventStream;
import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.node.route.FixedContext;
import io.raftlite.ports.FreePorts;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.SameThreadExecutor;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The frames are those of RFC 9113, 4.1 "Frame Format", because a library would keep to the limit by itself. */
class Http2StreamsTest {
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int GOAWAY = 7;
    private static final int CANCEL = 8;
    private static final int END_OF_HEADERS = 4;
    private static final int END_OF_HEADERS_AND_STREAM = 5;

    /** {@code GET http://localhost/} in HPACK. */
    private static final byte[] REQUEST = {
        (byte) 0x82, (byte) 0x86, (byte) 0x84, 1, 9, 'l', 'o', 'c', 'a', 'l', 'h', 'o', 's', 't'
    };

    private static AutoCloseable mount(HttpHandler handler, int port) {
        Undertow application = Undertow.builder()
                .addHttpListener(port, "localhost")
                .setServerOption(UndertowOptions.ENABLE_HTTP2, true)
                .setHandler(HttpServer.mounted(handler))
                .build();
        application.start();
        return application::stop;
    }

    private static void write(DataOutputStream out, int type, int flags, int stream, byte[] payload)
            throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    private static int firstStreamWith(int type, DataInputStream in) throws IOException {
        while (true) {
            int lengthAndType = in.readInt();
            in.readByte();
            int stream = in.readInt();
            in.skipNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xFF) == type) {
                return stream;
            }
        }
    }

    @Test
    void a_connection_cannot_have_more_requests_open_than_the_limit() throws Exception {
        assertAdmits(2 * HttpServer.MAX_HTTP2_STREAMS, new ConnectionLimit(100), REQUEST);
    }

    @Test
    void requests_take_half_of_the_memory_for_connections_at_most() throws Exception {
        assertAdmits(10, new ConnectionLimit(100, 20 * MemoryPlan.CONNECTION_BYTES), REQUEST);
    }

    @Test
    void long_headers_count_too() throws Exception {
        // A header "x" with 127 + 63 * 128 bytes.
        byte[] header = {0, 1, 'x', 127, (byte) 0x80, 63};
        ByteBuffer request = ByteBuffer.allocate(REQUEST.length + header.length + 8_191);
        request.put(REQUEST).put(header).put("x".repeat(8_191).getBytes(StandardCharsets.US_ASCII));
        byte[] bytes = new byte[request.capacity()];
        request.flip().get(bytes);

        assertAdmits(2, new ConnectionLimit(100, 20 * MemoryPlan.CONNECTION_BYTES), bytes);
    }

    @Test
    void requests_are_reset_when_many_refused_ones_wait_for_their_bodies() throws Exception {
        assertThat(firstStreamWith(RESET, 200, END_OF_HEADERS, new ConnectionLimit(100, 60 << 10), REQUEST))
                .isBetween(2 * 50, 2 * 150);
    }

    @Test
    @SuppressWarnings("try") // The server works by being open.
    void a_request_ends_if_its_client_leaves_after_the_response_and_before_the_body() throws Exception {
        int port = FreePorts.next();
        CountDownLatch ended = new CountDownLatch(1);
        HttpHandler refuses = exchange -> {
            Exchanges.whenComplete(exchange, ended::countDown);
            exchange.setStatusCode(401).getResponseSender().send("no");
        };
        try (HttpServer server = HttpServer.start(
                new HttpServer.Settings("localhost", port, Optional.empty(), true, Duration.ofSeconds(5)),
                new ConnectionLimit(100).counting(refuses, Duration.ofMillis(500)))) {
            try (Socket socket = new Socket("localhost", port)) {
                send(socket, 1, END_OF_HEADERS, REQUEST);
                firstStreamWith(HEADERS, new DataInputStream(socket.getInputStream()));
            }

            assertThat(ended.await(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    @SuppressWarnings("try") // The server works by being open.
    void a_node_that_stops_sends_goaway_after_the_last_open_request() throws Exception {
        int port = FreePorts.next();
        BlockingQueue<HttpServerExchange> open = new LinkedBlockingQueue<>();
        try (HttpServer server = stopping(
                        port, exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> open.add(exchange)));
                Socket socket = new Socket("localhost", port)) {
            send(socket, 2, END_OF_HEADERS_AND_STREAM, REQUEST);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            List<HttpServerExchange> both = List.of(open.poll(1, TimeUnit.MINUTES), open.poll(1, TimeUnit.MINUTES));

            both.get(0).getResponseSender().send("first");
            assertThat(firstStreamWith(HEADERS, in)).isEqualTo(1);
            both.get(1).getResponseSender().send("second");

            assertThat(firstStreamWith(HEADERS, in)).isEqualTo(3);
            assertThat(firstStreamWith(GOAWAY, in)).isZero();
        }
    }

    @Test
    @SuppressWarnings("try") // The server works by being open.
    void a_node_that_stops_keeps_a_connection_whose_client_may_still_read_a_large_response() throws Exception {
        int port = FreePorts.next();
        try (HttpServer server =
                        stopping(port, exchange -> exchange.getResponseSender().send("x".repeat(20_000)));
                Socket socket = new Socket("localhost", port)) {
            send(socket, 1, END_OF_HEADERS_AND_STREAM, REQUEST);
            DataInputStream in = new DataInputStream(socket.getInputStream());

            for (int stream : List.of(1, 3, 5)) {
                assertThat(firstStreamWith(HEADERS, in)).isEqualTo(stream);
                write(
                        new DataOutputStream(socket.getOutputStream()),
                        HEADERS,
                        END_OF_HEADERS_AND_STREAM,
                        stream + 2,
                        REQUEST);
            }
        }
    }

    private static HttpServer stopping(int port, HttpHandler handler) throws IOException {
        AdmissionFilter admission = new AdmissionFilter(
                new CrossSiteFilter(URI.create("http://localhost:" + port), "localhost", List.of()),
                new ConnectionLimit(100),
                new FixedContext(),
                handler);
        admission.endKeepAlive();
        return HttpServer.start(
                new HttpServer.Settings("localhost", port, Optional.empty(), true, Duration.ofSeconds(5)), admission);
    }

    enum Ending {
        CLOSE,
        RESET,
        SILENCE
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("try") // The server works by being open.
    void a_request_ends_if_its_body_never_comes(Ending ending) throws Exception {
        int port = FreePorts.next();
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(1);
        HttpHandler reads = exchange -> {
            Exchanges.whenComplete(exchange, ended::countDown);
            new BodyReader(exchange, 100, new ByteBudget(1 << 20).open(), new IgnoredBody())
                    .read(ending == Ending.SILENCE ? 1 : 600);
            begun.countDown();
        };
        try (HttpServer server = HttpServer.start(
                        new HttpServer.Settings("localhost", port, Optional.empty(), true, Duration.ofSeconds(5)),
                        new ConnectionLimit(100).counting(reads, Duration.ofMillis(500)));
                Socket socket = new Socket("localhost", port)) {
            send(socket, 1, END_OF_HEADERS, REQUEST);
            begun.await();

            if (ending == Ending.CLOSE) {
                socket.close();
            } else if (ending == Ending.RESET) {
                write(new DataOutputStream(socket.getOutputStream()), RESET, 0, 1, new byte[] {0, 0, 0, CANCEL});
            }

            assertThat(ended.await(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** The larger message exceeds the window of the stream, so a part of it still waits at the reset. */
    @ParameterizedTest
    @CsvSource({"1, false", "200000, false", "1, true"})
    @Tag("jvm")
    @SuppressWarnings("try") // The server works by being open.
    @Tag("long")
    void a_lasting_connection_keeps_no_stream_of_events_that_its_client_has_reset(int messageBytes, boolean isMounted)
            throws Exception {
        int port = FreePorts.next();
        List<WeakReference<ServerSentEventStream>> begun = new CopyOnWriteArrayList<>();
        HttpHandler streams = exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> {
            ServerSentEventStream stream = new ServerSentEventStream(exchange);
            stream.send(ByteBuffer.allocate(messageBytes));
            begun.add(new WeakReference<>(stream));
        });
        try (AutoCloseable server = isMounted
                        ? mount(streams, port)
                        : HttpServer.start(
                                new HttpServer.Settings(
                                        "localhost", port, Optional.empty(), true, Duration.ofSeconds(5)),
                                new ConnectionLimit(100).counting(streams, Duration.ofMillis(500)));
                Socket socket = new Socket("localhost", port)) {
            send(socket, 3, END_OF_HEADERS_AND_STREAM, REQUEST);
            await().atMost(1, TimeUnit.MINUTES).until(() -> begun.size() == 3);
            firstStreamWith(HEADERS, new DataInputStream(socket.getInputStream()));

            // A connection may refer to its first and its last stream.
            for (int stream : List.of(3, 1, 5)) {
                write(new DataOutputStream(socket.getOutputStream()), RESET, 0, stream, new byte[] {0, 0, 0, CANCEL});
            }

            await().atMost(1, TimeUnit.MINUTES)
                    .pollInterval(1, TimeUnit.SECONDS)
                    .until(() -> {
                        System.gc();
                        ServerSentEventStream second = begun.get(1).get();
                        // Undertow keeps a frame that waits for the window of the connection, until the client opens
                        // that.
                        return second == null || (messageBytes > 1 && second.isOver());
                    });
        }
    }

    private static final class IgnoredBody implements BodyReader.Sink {
        @Override
        public void body(byte[] body) {}

        @Override
        public void tooLarge() {}

        @Override
        public void overloaded() {}
    }

    private static void send(Socket socket, int count, int flags, byte[] request) throws IOException {
        socket.setSoTimeout(60_000);
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        write(out, SETTINGS, 0, 0, new byte[0]);
        for (int i = 0; i < count; i++) {
            write(out, HEADERS, flags, 2 * i + 1, request);
        }
        out.flush();
    }

    private static void assertAdmits(int limit, ConnectionLimit connections, byte[] request) throws Exception {
        assertThat(firstStreamWith(HEADERS, limit + 1, END_OF_HEADERS_AND_STREAM, connections, request))
                .isEqualTo(2 * limit + 1);
    }

    /** Sends {@code count} requests, and returns the first stream that gets a frame of this type. */
    @SuppressWarnings("try") // The server works by being open.
    private static int firstStreamWith(int type, int count, int flags, ConnectionLimit connections, byte[] request)
            throws Exception {
        int port = FreePorts.next();
        URI address = URI.create("http://localhost:" + port);
        HttpHandler neverResponds = new AdmissionFilter(
                new CrossSiteFilter(address, "localhost", List.of()),
                connections,
                new FixedContext(),
                exchange -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> {}));
        try (HttpServer server = HttpServer.start(
                        new HttpServer.Settings("localhost", port, Optional.empty(), true, Duration.ofSeconds(5)),
                        connections.counting(neverResponds, Duration.ofMinutes(1)));
                Socket socket = new Socket("localhost", port)) {
            send(socket, count, flags, request);

            return firstStreamWith(type, new DataInputStream(socket.getInputStream()));
        }
    }
}
