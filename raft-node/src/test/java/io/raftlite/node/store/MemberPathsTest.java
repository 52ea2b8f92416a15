package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Web pages cannot act as members, and cannot read what other sites' pages may not. */
class MemberPathsTest {
    private static OneNode node;

    @BeforeAll
    static void start() throws Exception {
        node = OneNode.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** Sends a request with exactly these headers, and returns the whole response. */
    private static String response(String request, String... headers) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                node.node().config().advertise().getPort())) {
            String head = request + " HTTP/1.1\r\n" + String.join("\r\n", headers)
                    + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .collect(Collectors.joining("\n"));
        }
    }

    /** The page may come from the node's own address, if its name was made to resolve to it. */
    @ParameterizedTest
    @ValueSource(strings = {"POST /raft/v1/calls", "POST /append_entries", "GET /snapshot/1-1"})
    void a_web_page_cannot_act_as_a_member(String request) throws Exception {
        for (String[] page : List.of(
                new String[] {"Host: localhost", "Origin: http://localhost"},
                new String[] {"Host: page.example", "Accept: */*"},
                new String[] {"Host: localhost", "Accept: */*", "Sec-Fetch-Site: cross-site"})) {
            assertThat(response(request, page))
                    .startsWith("HTTP/1.1 403")
                    .contains("\"forbidden-origin\"", "\"leader\":null");
        }
    }

    @Test
    void a_member_may_know_the_node_by_another_name() throws Exception {
        assertThat(response("GET /snapshot/1-1", "Host: other-name")).startsWith("HTTP/1.1 400");
    }

    @Test
    void a_page_of_another_site_can_link_to_pages_only() throws Exception {
        String link = "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Dest: document";

        assertThat(response("GET /", "Host: localhost", link)).startsWith("HTTP/1.1 200");
        for (String request : List.of("GET /api/v1/backup", "POST /submit")) {
            assertThat(response(request, "Host: localhost", link)).startsWith("HTTP/1.1 403");
        }
        assertThat(response("GET /", "Host: localhost", "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Dest: image"))
                .startsWith("HTTP/1.1 403");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"GET /livez", "GET /api/v1/status", "GET /nowhere", "POST /append_entries", "GET /ui/main.js"})
    void every_response_says_that_it_is_for_pages_of_the_node_alone(String request) throws Exception {
        assertThat(response(request, "Host: localhost"))
                .contains("X-Content-Type-Options: nosniff", "Cross-Origin-Resource-Policy: same-origin");
    }
}
