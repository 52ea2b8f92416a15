package io.raftlite.http;

import static io.raftlite.http.Messages.append;
import static io.raftlite.http.Messages.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Envelope;
import io.raftlite.NodeId;
import io.raftlite.http.codec.FrameWriter;
import io.raftlite.http.codec.LinkFrame;
import io.raftlite.http.codec.WireHeaders;
import io.undertow.util.HttpString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** B behaves like a plain node of release 1.1: it does not know the paths of links, and opens streams. */
class WithoutLinksTest {
    private final TestNode a = new TestNode("A");
    private final TestNode b = new TestNode("B");
    private long lastNonce = 100;

    @BeforeEach
    void start() {
        a.join(b);
        b.join(a);
        a.core = Messages::yes;
        b.core = Messages::yes;
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
    }

    private void downgrade(int status) {
        Links.PATHS.forEach(path -> b.port.serve(path, exchange -> exchange.setStatusCode(status)));
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 401, 404})
    void a_node_without_links_gets_even_the_first_messages_as_JSON(int status) throws InterruptedException {
        downgrade(status);

        a.send(heartbeat(a, b, 1));
        a.send(append(a, b, 2));

        assertThat(List.of(Await.next(b.received), Await.next(b.received)))
                .containsExactlyInAnyOrder(heartbeat(a, b, 1), append(a, b, 2));
        assertThat(a.peer().lastRefusal()).isEmpty();
    }

    @Test
    void a_refused_upgrade_to_a_node_with_links_is_reported_until_it_succeeds() {
        downgrade(426);
        Await.until("it is reported", () -> isSentAsJson() && a.peer().upgradeRefused());

        Links.PATHS.forEach(b.port::unserve);

        Await.until(
                "it is no longer reported", () -> !isSentAsJson() && !a.peer().upgradeRefused());
    }

    @ParameterizedTest
    @CsvSource({"Connection, close", "X-Forwarded-For, 127.0.0.1"})
    void the_end_of_a_connection_of_a_proxy_is_no_disconnect(String header, String value) throws InterruptedException {
        downgrade(426);
        b.port.serve("/append_entries", exchange -> {
            exchange.getRequestHeaders().put(new HttpString(header), value);
            exchange.setPersistent(false);
            b.handler.handleRequest(exchange);
        });

        for (int nonce = 1; nonce <= 10; nonce++) {
            a.send(heartbeat(a, b, nonce));
            Await.next(a.received);
        }

        assertThat(b.disconnected).isEmpty();
    }

    @Test
    void an_upgrade_and_a_downgrade_are_noticed() throws InterruptedException {
        downgrade(404);
        a.send(heartbeat(a, b, 1));
        Await.next(a.received);

        Links.PATHS.forEach(b.port::unserve);
        Await.until("the link is used", () -> !isSentAsJson());
        assertThat(b.disconnected).isEmpty();

        b.stopServer();
        downgrade(404);
        b.restartServer();
        Await.until("JSON is used", () -> {
            a.send(heartbeat(a, b, 2));
            return b.port.requests.contains("/append_entries");
        });
    }

    @Test
    void the_links_are_used_again_after_a_proxy_has_refused_only_the_one_for_appends() throws InterruptedException {
        a.send(heartbeat(a, b, 1));
        Await.next(a.received);
        b.port.serve(Lane.BULK.linkPath(), exchange -> exchange.setStatusCode(502));
        a.send(append(a, b, 2));
        Await.next(a.received);

        b.port.unserve(Lane.BULK.linkPath());

        Await.until("the link is used", () -> !isSentAsJson());
    }

    private boolean isSentAsJson() {
        b.port.requests.clear();
        // Responses to earlier heartbeats may still come.
        long nonce = ++lastNonce;
        Await.until("a heartbeat has its response", () -> {
            a.send(heartbeat(a, b, nonce));
            return a.drain().stream().anyMatch(response -> response.envelope().nonce() == nonce);
        });
        return b.port.requests.contains("/append_entries");
    }

    @Test
    void a_node_without_links_is_identified_without_a_message() {
        downgrade(404);

        a.transport().members().get(b.id()).sender().probe();

        Await.until("its name is known", () -> a.peer().name().equals("B"));
        assertThat(b.received).isEmpty();
        assertThat(b.disconnected).isEmpty();
    }

    @Test
    void a_group_is_refused_by_a_plain_node_with_advice() {
        try (TestNode group = TestNode.inGroup("G", NodeId.NONE)) {
            group.join(Map.of(b.id(), b.url().resolve("/groups/g")));

            group.send(heartbeat(group, b, 1));

            Await.until("it is refused", () -> group.peer().lastRefusal().contains("this node has no groups"));
        }
    }

    @Test
    void a_stream_carries_requests_and_probes_and_its_end_is_a_disconnect() throws Exception {
        try (Socket stream = stream(b.id(), 101)) {
            FrameWriter out = new FrameWriter(false);
            out.write(0, heartbeat(b, a, 1));
            out.write(LinkFrame.PROBE, 0);
            stream.getOutputStream().write(out.array(), 0, out.sizeBytes());

            out.consumed(out.sizeBytes());
            out.write(0, Messages.yes(heartbeat(b, a, 1)).orElseThrow());
            out.write(LinkFrame.PROBE, 0);
            assertThat(stream.getInputStream().readNBytes(out.sizeBytes()))
                    .isEqualTo(Arrays.copyOf(out.array(), out.sizeBytes()));
        }

        assertThat(Await.next(a.disconnected)).isEqualTo(b.id());
    }

    @Test
    void the_newer_stream_of_a_sender_replaces_the_older_one() throws Exception {
        try (Socket older = stream(b.id(), 101);
                Socket newer = stream(b.id(), 101)) {
            assertThat(older.getInputStream().read()).isNegative();
            assertThat(newer.isClosed()).isFalse();
            assertThat(a.disconnected).isEmpty();
        }
    }

    @Test
    void only_so_many_non_members_get_a_stream() throws Exception {
        List<Socket> streams = new ArrayList<>();
        try {
            // A has one peer, which has no stream: that leaves 65.
            for (int i = 0; i < 65; i++) {
                streams.add(stream(NodeId.of("S" + i), 101));
            }
            streams.add(stream(NodeId.of("late"), 503));
            streams.add(stream(b.id(), 101));
        } finally {
            for (Socket stream : streams) {
                stream.close();
            }
        }
    }

    /** Opens a stream to A, and waits until it is served or refused. */
    private Socket stream(NodeId from, int status) throws IOException {
        StringBuilder head = new StringBuilder(
                "GET /stream/control HTTP/1.1\r\nHost: x\r\nConnection: upgrade\r\nUpgrade: raft-lite\r\n");
        WireHeaders.of(new Envelope(a.cluster, from, a.id(), 1, 0, 0), "")
                .write((name, value) ->
                        head.append(name).append(": ").append(value).append("\r\n"));
        Socket stream = new Socket(InetAddress.getLoopbackAddress(), a.url().getPort());
        stream.setSoTimeout((int) Await.LIMIT.toMillis());
        stream.getOutputStream().write(head.append("\r\n").toString().getBytes(StandardCharsets.US_ASCII));
        StringBuilder response = new StringBuilder();
        while (response.indexOf("\r\n\r\n") < 0) {
            response.append((char) stream.getInputStream().readNBytes(1)[0]);
        }
        assertThat(response).startsWith("HTTP/1.1 " + status);
        if (status == 101) {
            stream.getOutputStream().write(new byte[4]);
            assertThat(stream.getInputStream().readNBytes(4)).isEqualTo(new byte[4]);
        }
        return stream;
    }
}
