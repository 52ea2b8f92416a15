package io.raftlite.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.undertow.Undertow;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends much to a client that reads, and to one that does not. */
class ServerSentEventStreamTest {
    private static final int MESSAGE_BYTES = 100_000;
    /** More than a system buffers for a connection. */
    private static final int MESSAGES = 1_000;

    private final BlockingQueue<ServerSentEventStream> readers = new ArrayBlockingQueue<>(1);
    private Undertow server;
    private Socket client;

    @BeforeEach
    void connect() throws Exception {
        server = Undertow.builder()
                .addHttpListener(0, "localhost")
                .setIoThreads(1)
                .setHandler(exchange -> exchange.dispatch(
                        SameThreadExecutor.INSTANCE, () -> readers.add(new ServerSentEventStream(exchange))))
                .build();
        server.start();
        int port = ((InetSocketAddress) server.getListenerInfo().get(0).getAddress()).getPort();
        client = new Socket("localhost", port);
        client.getOutputStream()
                .write("GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                        .getBytes(StandardCharsets.US_ASCII));
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
        server.stop();
    }

    private ServerSentEventStream reader() throws InterruptedException {
        ServerSentEventStream reader = readers.poll(60, TimeUnit.SECONDS);
        assertThat(reader).isNotNull();
        return reader;
    }

    @Test
    void a_reader_that_lags_is_disconnected() throws Exception {
        ServerSentEventStream reader = reader();
        ByteBuffer message = ByteBuffer.allocate(MESSAGE_BYTES);

        int sent = 0;
        while (!reader.isOver() && sent < MESSAGES) {
            reader.send(message);
            sent++;
        }

        assertThat(reader.isOver()).isTrue();
        assertThat(message.remaining()).isEqualTo(MESSAGE_BYTES);
        // It got what was written before, and then the end.
        try {
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException reset) {
            assertThat(reset).hasMessageContaining("reset");
        }
    }

    @Test
    void a_reader_that_keeps_up_gets_everything_and_then_the_end() throws Exception {
        ServerSentEventStream reader = reader();
        InputStream in = client.getInputStream();
        ByteBuffer message = ByteBuffer.allocate(MESSAGE_BYTES);

        for (int i = 0; i < MESSAGES / 10; i++) {
            reader.send(message);
            in.readNBytes(MESSAGE_BYTES);
        }
        assertThat(reader.isOver()).isFalse();
        reader.end();

        // The head of the response came before the messages.
        assertThat(in.readAllBytes()).hasSizeBetween(1, 1_000).containsOnly(0);
    }

    @Test
    void a_stream_is_over_when_its_client_has_left() throws Exception {
        ServerSentEventStream reader = reader();

        client.close();

        await().atMost(1, TimeUnit.MINUTES).until(() -> {
            reader.send(ByteBuffer.allocate(1));
            return reader.isOver();
        });
    }

    @Test
    @Tag("jvm")
    void a_connection_keeps_no_stream_that_has_ended() throws Exception {
        reader().end();
        try (Socket lasting = new Socket("localhost", client.getPort())) {
            byte[] request = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
            lasting.getOutputStream().write(request);
            WeakReference<ServerSentEventStream> first = endNext();
            lasting.getOutputStream().write(request);
            var _ = endNext();

            await().atMost(1, TimeUnit.MINUTES).until(() -> {
                System.gc();
                return first.get() == null;
            });
        }
    }

    private WeakReference<ServerSentEventStream> endNext() throws InterruptedException {
        ServerSentEventStream next = reader();
        next.end();
        return new WeakReference<>(next);
    }
}
