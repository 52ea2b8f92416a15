package io.raftlite.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.http.admission.AdmissionCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The responses to plain HTTP clients, such as curl. */
class PeerHandlerTest {
    private static final String HEARTBEAT = "{\"term\":3,\"leaderId\":\"S\",\"leaderCommit\":6}";

    private final Map<String, String> headers = new LinkedHashMap<>();
    private TestNode node;

    @BeforeEach
    void start() {
        node = new TestNode("N");
        node.join();
        headers.put("X-Raft-Cluster", TestNode.CLUSTER);
        headers.put("X-Raft-From", "S");
        headers.put("X-Raft-To", node.id().value());
        headers.put("X-Raft-Incarnation", "5");
        headers.put("X-Raft-Session", "0");
        headers.put("X-Raft-Nonce", "1");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void timeout_now_is_accepted_with_202_at_once() throws Exception {
        HttpResponse<String> response = post("/timeout_now", "{\"term\":3,\"leaderId\":\"S\"}");

        assertThat(response.statusCode()).isEqualTo(202);
        assertThat(Await.next(node.received)).isInstanceOf(Message.TimeoutNow.class);
    }

    @Test
    void a_request_of_a_non_member_gets_a_response() throws Exception {
        node.core = Messages::yes;

        HttpResponse<String> response = post("/read_index", "{\"term\":3}");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("{\"term\":3,\"success\":true,\"readIndex\":7,\"leaderCommit\":8}");
    }

    @Test
    void a_newer_protocol_is_refused_before_anything_else_is_checked() throws Exception {
        headers.clear();
        headers.put("X-Raft-Version", "2");

        HttpResponse<String> response = post("/append_entries", "whatever comes then");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body())
                .contains("\"code\":\"unsupported-version\"")
                .contains("\"detail\":\"the message is of protocol version 2, this node speaks version 1 at most\"")
                .contains("\"hint\":\"update this node too\"");
        assertThat(node.received).isEmpty();
    }

    @Test
    void a_message_without_headers_is_refused_with_their_names() throws Exception {
        headers.remove("X-Raft-Nonce");

        HttpResponse<String> response = post("/append_entries", HEARTBEAT);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("X-Raft-Nonce is missing");
    }

    @Test
    void a_bound_member_with_another_incarnation_is_refused_with_409() throws Exception {
        NodeId sender = NodeId.of("S");
        node.transport().members(Map.of(sender, new Peering(node.url(), 4)));

        HttpResponse<String> response = post("/append_entries", HEARTBEAT);

        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body())
                .contains("\"code\":\"wiped\"")
                .contains("member \\\"S\\\" has incarnation 4, but the node there now has 5")
                .contains("\"hint\":\"start it with its old data, or run: raft-client members repair S");
        assertThat(node.received).isEmpty();
    }

    @Test
    @Tag("jvm")
    void a_wiped_node_says_so_once_in_its_log() throws Exception {
        headers.put("X-Raft-To-Incarnation", "7");
        Logger logger = (Logger) LoggerFactory.getLogger(AdmissionCheck.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.WARN);
        try {
            assertThat(post("/append_entries", HEARTBEAT).statusCode()).isEqualTo(409);
            assertThat(post("/append_entries", HEARTBEAT).statusCode()).isEqualTo(409);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(events);
        }

        assertThat(List.copyOf(events.list))
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("has incarnation 7, but the node there now has 1")
                .contains("raft-client members repair");
    }

    @Test
    void another_method_is_refused_with_the_right_one() throws Exception {
        HttpResponse<String> response = send(request("/read_index").GET());

        assertThat(response.statusCode()).isEqualTo(405);
        assertThat(response.headers().firstValue("Allow")).contains("POST");
    }

    @Test
    void a_stream_without_an_upgrade_is_refused_with_the_missing_headers() throws Exception {
        HttpResponse<String> response = send(request("/stream/bulk").GET());

        assertThat(response.statusCode()).isEqualTo(426);
        assertThat(response.headers().firstValue("Upgrade")).contains("raft-lite");
        assertThat(response.body()).contains("\"code\":\"upgrade-required\"").contains("Connection: upgrade");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_body_that_is_too_long_is_refused_whether_or_not_its_length_was_declared(boolean isDeclared)
            throws Exception {
        byte[] body = new byte[PeerHandler.MAX_BODY_BYTES + 1];

        HttpResponse<String> response = send(request("/append_entries")
                .POST(
                        isDeclared
                                ? HttpRequest.BodyPublishers.ofByteArray(body)
                                : HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body))));

        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).contains("\"code\":\"too-large\"");
        assertThat(node.received).isEmpty();
    }

    @Test
    void a_connection_outlives_a_body_that_was_refused_as_too_long() throws Exception {
        int length = PeerHandler.MAX_BODY_BYTES + 1;
        StringBuilder head = new StringBuilder("POST /append_entries HTTP/1.1\r\nHost: x\r\n");
        headers.forEach(
                (name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        head.append("Content-Length: ").append(length).append("\r\n\r\n");
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), node.url().getPort())) {
            OutputStream out = socket.getOutputStream();
            out.write(head.toString().getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            assertThat(in.readNBytes(12)).asString().isEqualTo("HTTP/1.1 413");

            out.write(new byte[length]);
            out.write("GET /read_index HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));

            assertThat(in.readAllBytes()).asString().contains("HTTP/1.1 405");
        }
    }

    private HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(node.url().resolve(path)).version(HttpClient.Version.HTTP_1_1);
        headers.forEach(request::header);
        return request;
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
