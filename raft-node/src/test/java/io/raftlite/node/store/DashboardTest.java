package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.cli.Flags;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Asks for the web page of a store, of a node with another state machine, and of one with tokens. */
class DashboardTest {
    private static final String BROWSER = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static @TempDir Path directory;
    private static OneNode store;
    private static OneNode machine;
    private static RaftNode guarded;

    @BeforeAll
    static void start() throws Exception {
        store = OneNode.start();
        machine = OneNode.withoutPages();
        Path tokens = directory.resolve("tokens");
        AccessRights rights = new AccessRights("read", TokenRole.READ, "");
        Files.writeString(
                tokens,
                TokenLine.of(rights, TokenLine.newToken(), Optional.empty()).text());
        guarded = RaftNode.start(Flags.config(
                "id", "A", "port", String.valueOf(FreePorts.next()), "in-memory", "true", "tokens", tokens.toString()));
    }

    @AfterAll
    static void stop() {
        store.close();
        machine.close();
        guarded.close();
    }

    static List<RaftNode> nodes() {
        return List.of(store.node(), machine.node(), guarded);
    }

    private static HttpResponse<String> get(RaftNode node, String path, String... headers) throws Exception {
        return send(node, "GET", path, headers);
    }

    private static HttpResponse<String> send(RaftNode node, String method, String path, String... headers)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.config().advertise() + path))
                .method(method, BodyPublishers.noBody())
                .headers(headers)
                .timeout(Duration.ofMinutes(1))
                .build();
        return CLIENT.send(request, BodyHandlers.ofString());
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("nodes")
    void a_browser_gets_the_page_without_a_token(RaftNode node) throws Exception {
        HttpResponse<String> response = get(node, "/", "Accept", BROWSER);

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).startsWithIgnoringCase("<!doctype html>");
        assertThat(response.headers().firstValue("Content-Type")).hasValue("text/html; charset=utf-8");
        assertThat(response.headers().firstValue("Content-Security-Policy"))
                .hasValue("default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                        + " connect-src 'self' *:*/livez; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
        assertThat(response.headers().firstValue("X-Content-Type-Options")).hasValue("nosniff");
        assertThat(response.headers().firstValue("Referrer-Policy")).hasValue("no-referrer");
        assertThat(get(node, "/ui/index.html", "Accept", "*/*").body()).isEqualTo(response.body());
    }

    @Test
    void the_published_address_of_a_group_leads_a_browser_to_its_page_without_a_token() throws Exception {
        URI address = URI.create("http://localhost:" + FreePorts.next());
        try (RaftGroups node = RaftGroups.start(NodeConfig.builder("shop", "A", Map.of("A", address))
                .inMemory()
                .tokens(directory.resolve("tokens"))
                .build())) {
            RaftNode orders = node.store("orders");

            assertThat(get(orders, "", "Accept", BROWSER).headers().firstValue("Location"))
                    .hasValue("/groups/orders/");
            assertThat(get(orders, "/", "Accept", BROWSER).body()).startsWithIgnoringCase("<!doctype html>");
            assertThat(get(orders, "", "Accept", "*/*").statusCode()).isEqualTo(401);
            // The path leads to a group that does not run here.
            assertThat(get(orders, "-old/ui/keys.html", "Accept", BROWSER).body())
                    .contains("<title>Keys");
            assertThat(get(orders, "-old/", "Accept", BROWSER).body()).contains("<title>Raft Lite");
            assertThat(get(orders, "-old/api/v1/kv", "Accept", BROWSER).statusCode())
                    .isEqualTo(401);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HEAD, /livez, cross-origin",
        "GET, /livez, same-origin",
        "HEAD, /readyz, same-origin",
        "HEAD, /api/v1/kv/livez, same-origin"
    })
    void a_page_of_another_node_learns_only_that_this_one_responds(String method, String path, String readers)
            throws Exception {
        HttpResponse<String> response = send(store.node(), method, path, "Sec-Fetch-Site", "cross-site");

        assertThat(response.headers().firstValue("Cross-Origin-Resource-Policy"))
                .hasValue(readers);
        assertThat(response.headers().firstValue("Access-Control-Allow-Origin")).isEmpty();
    }

    @Test
    void other_programs_get_the_text() throws Exception {
        assertThat(get(store.node(), "/", "Accept", "*/*").body()).startsWith("Raft Lite, a replicated key-value");
        assertThat(get(machine.node(), "/", "Accept", "*/*").body()).startsWith("Raft Lite, a replicated state");
        assertThat(get(guarded, "/", "Accept", "*/*").statusCode()).isEqualTo(401);
    }

    @Test
    void an_unchanged_file_is_not_sent_again() throws Exception {
        HttpResponse<String> first = get(store.node(), "/ui/index.html", "Accept", "*/*");
        String tag = first.headers().firstValue("ETag").orElseThrow();

        HttpResponse<String> again = get(store.node(), "/ui/index.html", "If-None-Match", tag);

        assertThat(again.statusCode()).isEqualTo(304);
        assertThat(again.body()).isEmpty();
        assertThat(again.headers().firstValue("Content-Type")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/ui/", "/ui/none.js", "/ui/../api/openapi.json", "/ui/..%2Fapi%2Fopenapi.json", "/ui/%00.html"})
    void only_files_of_the_page_are_served(String path) throws Exception {
        assertThat(get(store.node(), path, "Accept", BROWSER).statusCode()).isEqualTo(404);
        assertThat(get(guarded, path, "Accept", BROWSER).statusCode()).isEqualTo(401);
    }

    @Test
    void only_reading_is_possible() throws Exception {
        assertThat(send(store.node(), "POST", "/", "Accept", BROWSER).statusCode())
                .isEqualTo(405);
        assertThat(send(store.node(), "HEAD", "/", "Accept", BROWSER).statusCode())
                .isEqualTo(200);
    }

    @Test
    void head_of_a_stream_without_an_end_claims_no_length() throws Exception {
        HttpResponse<String> head = send(store.node(), "HEAD", "/api/v1/events", "Accept", "text/event-stream");

        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.headers().firstValue("Content-Length")).isEmpty();
    }
}
