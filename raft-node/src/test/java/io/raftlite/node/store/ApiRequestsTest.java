package io.raftlite.node.store;

import static io.raftlite.node.store.ApiResponses.detail;
import static io.raftlite.node.store.ApiResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.protocol.CommandFrames;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Unusual HTTP requests, as raw bytes. */
@ParameterizedClass
@MethodSource("io.raftlite.node.store.OneNode#ofEachKind")
class ApiRequestsTest {
    private static final String EXPECTS =
            " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nExpect: 100-continue\r\n";

    @Parameter
    OneNode cluster;

    @ParameterizedTest
    @CsvSource({
        "PUT,cas=0,If-None-Match: *",
        "DELETE,cas=7,If-Match",
        "PUT,prevExist=false,If-None-Match: *",
        "PUT,prevIndex=7,If-Match",
        "PUT,prevValue=x,/api/v1/compare-and-set",
        "PUT,acquire=4ca8e74b,/api/v1/locks",
        "PUT,release=4ca8e74b,/api/v1/locks",
        "DELETE,prefix=true,deletePrefix",
        "DELETE,recurse,deletePrefix",
        "DELETE,recursive=true,deletePrefix",
        "DELETE,range_end=z,deletePrefix",
        "PUT,refresh=true&ttl=5s,/api/v1/leases/renew",
        "PUT,value=x,as the body",
        "PUT,flags=42,into its value",
        "PUT,dc=east,groups"
    })
    void write_with_an_option_of_consul_or_etcd_is_refused_and_a_read_is_not(String method, String query, String ours)
            throws Exception {
        cluster.send("PUT", "/api/v1/kv/slot", "first");

        HttpResponse<String> refused = cluster.send(method, "/api/v1/kv/slot?" + query, "second");

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("nothing was done", ours);
        assertThat(cluster.send("GET", "/api/v1/kv/slot?raw&" + query, "").body())
                .isEqualTo("first");
    }

    @ParameterizedTest
    @CsvSource({
        "PUT,kv/slot?_dc=17",
        "PUT,kv/slot?prefix=a&dir=0&ns=default",
        "PUT,kv/slot?DC=east&Value=1&c_a_s=0&Prefix=a",
        "PUT,kv/slot?recurse&prev_kv=true",
        "PUT,kv/slot?flags=0&dir=false&refresh=false&dc=",
        "DELETE,kv/slot?release=2.1&value=x&flags=1&recursive=false",
        "POST,snapshot?release=2.1",
        "POST,snapshot?prefix=nightly&dir=backups",
        "POST,sessions?dc=east"
    })
    void write_ignores_a_parameter_that_would_not_change_it(String method, String target) throws Exception {
        HttpResponse<String> response = cluster.send(method, "/api/v1/" + target, "");

        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"POST,txn,ns", "POST,restore,dc", "POST,restore,prefix", "DELETE,leases,prefix"})
    void write_of_many_keys_refuses_a_parameter_that_would_confine_it(String method, String path, String name)
            throws Exception {
        HttpResponse<String> refused = cluster.send(method, "/api/v1/" + path + "?" + name + "=a", "");

        assertThat(refused.body()).contains("does not take " + name);
    }

    @Test
    void part_of_a_value_does_not_replace_the_whole() throws Exception {
        HttpResponse<String> refused =
                cluster.sendWithHeader("PUT", "/api/v1/kv/part", "ab", "Content-Range", "bytes 2-3/10");

        assertThat(refused.body()).contains("does not take Content-Range");
        assertThat(cluster.send("GET", "/api/v1/kv/part", "").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({
        "a;b,a;b",
        "a%3Bb2,a;b2",
        "c%2Fd,c/d",
        "e%252Ff,e%2Ff",
        "g+h,g+h",
        "%C3%BC,\u00fc",
        "%EF%BF%BD,\ufffd",
        "i;j?raw,i;j",
        "k/l,k/l",
        "m//n/,m//n/"
    })
    void a_key_in_the_path_is_the_key_of_the_command(String part, String key) throws Exception {
        assertThat(cluster.send("PUT", "/api/v1/kv/" + part, "v").statusCode()).isEqualTo(200);

        assertThat(cluster.submit("GET " + key).body()).contains("\"result\":\"v\"");
        assertThat(cluster.send("GET", "/api/v1/kv/" + part, "").statusCode()).isEqualTo(200);
    }

    @Test
    void a_plus_in_a_prefix_is_a_space() throws Exception {
        cluster.send("PUT", "/api/v1/kv/p%20q", "space");
        cluster.send("PUT", "/api/v1/kv/p+q", "plus");

        assertThat(cluster.send("GET", "/api/v1/kv?prefix=p+q", "").body())
                .contains("space")
                .doesNotContain("plus");
        assertThat(cluster.send("GET", "/api/v1/kv?prefix=p%2Bq", "").body())
                .contains("plus")
                .doesNotContain("space");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/livez/", "//readyz", "/api/v1//status/"})
    void a_slash_too_many_means_nothing(String path) throws Exception {
        assertThat(raw("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 200 ");
    }

    @ParameterizedTest
    @CsvSource({"gzip,400", "X-GZIP,400", "br,400", "'gzip, identity',400", "identity,200", "utf-8,200"})
    void a_packed_body_is_refused_with_the_way_to_send_it(String encoding, int status) throws Exception {
        String response =
                raw("PUT /api/v1/kv/packed HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Encoding: "
                        + encoding + "\r\nContent-Length: 1\r\n\r\nv");

        assertThat(response).startsWith("HTTP/1.1 " + status);
        assertThat(response.contains("send it uncompressed, without that header"))
                .isEqualTo(status == 400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Upgrade", "keep-alive, Upgrade", "upgrade,keep-alive"})
    void a_peer_may_name_more_than_the_upgrade(String connection) throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write(ascii("GET /stream/bulk HTTP/1.1\r\nHost: localhost\r\nConnection: " + connection
                            + "\r\nUpgrade: raft-lite\r\n\r\n"));

            // Only the headers of the peers are missing; without the upgrade it would be 426.
            assertThat(socket.getInputStream().readNBytes(12)).isEqualTo(ascii("HTTP/1.1 400"));
        }
    }

    @Test
    void a_content_type_may_have_parameters_and_capitals() throws Exception {
        byte[] frame = {0, 0, 0, 8, 0, 'S', 'E', 'T', ' ', 'f', '=', '1'};

        assertThat(cluster.sendBytes("/api/v1/submit-batch", "Application/VND.Raft-Lite.Batch; charset=binary", frame)
                        .headers()
                        .firstValue("Content-Type"))
                .hasValue(CommandFrames.CONTENT_TYPE);
    }

    @ParameterizedTest
    @CsvSource({
        "PUT,/api/v1/kv/%FF",
        "PUT,/api/v1/kv/%ED%A0%80",
        "DELETE,/api/v1/kv/a%C3",
        "GET,/api/v1/kv/%FE",
        "GET,/api/v1/kv?prefix=%FF",
        "GET,/api/v1/kv?limit=1&after=%FE"
    })
    void a_path_or_a_parameter_that_is_no_utf_8_is_refused(String method, String path) throws Exception {
        HttpResponse<String> response = cluster.send(method, path, "");

        assertThat(problem(response)).isEqualTo("400 malformed");
        assertThat(detail(response)).contains("must be text in UTF-8").contains(path);
    }

    @Test
    void a_parameter_may_hold_any_character() throws Exception {
        cluster.submit("SET \ufffd-=1");

        assertThat(cluster.send("GET", "/api/v1/kv?prefix=%EF%BF%BD-", "").body())
                .contains("\"key\":\"\ufffd-\"");
    }

    @ParameterizedTest
    @CsvSource({"GET,.,.", "PUT,%2E,.", "GET,..,..", "PUT,%2e%2E,..", "DELETE,.%2e,.."})
    void a_key_that_would_be_a_step_in_the_path_is_refused_there(String method, String part, String key)
            throws Exception {
        cluster.submit("SET " + key + "=v");

        HttpResponse<String> response = cluster.send(method, "/api/v1/kv/" + part, "");

        assertThat(ApiResponses.problem(response)).isEqualTo("400 malformed");
        assertThat(ApiResponses.detail(response))
                .isEqualTo("the key '" + key + "' cannot be part of a path: use POST /submit");
        assertThat(cluster.submit("GET " + key).body()).contains("\"result\":\"v\"");
    }

    @Test
    void a_parameter_of_the_query_is_no_key() throws Exception {
        cluster.submit("SET one=1");

        assertThat(cluster.send("GET", "/api/v1/kv/one?key=two", "").body()).contains("\"key\":\"one\"");
    }

    @Test
    void a_body_without_a_length_is_refused_when_it_gets_too_long() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        cluster.node().config().advertise().resolve("/submit"))
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[9 << 20])))
                .build();

        HttpResponse<String> response = HttpClient.newHttpClient().send(request, BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).contains("the body has more than 8388608 bytes");
    }

    @ParameterizedTest
    @CsvSource({
        "PUT /api/v1/kv/k HTTP/1.1,close,413",
        "PUT /api/v1/kv/k HTTP/1.1,keep-alive,413",
        "PUT /api/v1/kv/k HTTP/1.0,close,413",
        "POST /nothing HTTP/1.1,close,404",
        "DELETE /submit HTTP/1.1,close,405",
        "POST /append_entries HTTP/1.1,close,400"
    })
    void who_sends_all_of_a_body_first_hears_why_it_was_refused(String request, String connection, int status)
            throws Exception {
        // More than the buffers of both sides take.
        byte[] part = new byte[1 << 20];
        int parts = 32;
        try (Socket socket = connect()) {
            OutputStream out = socket.getOutputStream();
            out.write(ascii(request + "\r\nHost: localhost\r\nConnection: " + connection + "\r\nContent-Length: "
                    + parts * part.length + "\r\n\r\n"));
            for (int i = 0; i < parts; i++) {
                out.write(part);
            }

            assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .endsWith(" " + status);
        }
    }

    @ParameterizedTest
    @CsvSource({"PUT /api/v1/kv/asked,200 OK", "POST /api/v1/restore,400 Bad Request"})
    void a_client_that_waits_to_be_asked_for_the_body_is_asked(String request, String status) throws Exception {
        try (Socket socket = connect()) {
            OutputStream out = socket.getOutputStream();
            out.write(ascii(request + EXPECTS + "Content-Length: 1\r\n\r\n"));
            InputStream in = socket.getInputStream();
            assertThat(in.readNBytes(25)).isEqualTo(ascii("HTTP/1.1 100 Continue\r\n\r\n"));

            out.write('v');

            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8)).startsWith("HTTP/1.1 " + status);
        }
    }

    @ParameterizedTest
    @CsvSource({"/api/v1/kv/k,localhost,9000000,413", "/api/v1/kv/k,elsewhere,1,403", "/nothing,localhost,1,404"})
    void a_body_that_is_of_no_use_is_not_asked_for(String path, String host, int length, int status) throws Exception {
        String request = "PUT " + path + EXPECTS.replace("localhost", host) + "Content-Length: " + length + "\r\n\r\n";

        assertThat(raw(request))
                .startsWith("HTTP/1.1 " + status)
                .contains("\r\nConnection: close\r\n")
                .contains("\"success\":false");
    }

    @Test
    @Tag("jvm")
    void a_response_before_the_end_of_the_body_is_no_failure_of_the_server() throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger undertow = (Logger) LoggerFactory.getLogger("io.undertow");
        undertow.addAppender(log);
        try {
            String rest = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n";
            assertThat(raw("POST /nothing" + rest)).startsWith("HTTP/1.1 404 ");
            // Once these have their responses, the server's threads have finished with the earlier request.
            for (int i = 0; i < 8; i++) {
                raw("GET /nothing HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
            }
        } finally {
            undertow.detachAppender(log);
        }

        assertThat(log.list).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u00e9", "k\u00e9k", "k\t1"})
    void an_idempotency_key_that_a_node_could_not_forward_is_refused(String key) throws Exception {
        String head = "PUT /api/v1/kv/accent HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 1\r\n";

        assertThat(raw(head + "Idempotency-Key: " + key + "\r\n\r\nv"))
                .startsWith("HTTP/1.1 400 ")
                .contains("an idempotency key must be visible ASCII, with spaces only inside");
        assertThat(cluster.send("GET", "/api/v1/kv/accent", "").statusCode()).isEqualTo(404);
    }

    @Test
    void a_target_with_scheme_and_host_is_forwarded_as_a_path() throws Exception {
        String url = cluster.node().config().advertise() + "/api/v1/kv/absolute?raw";
        cluster.submit("SET absolute=yes");

        assertThat(raw("GET " + url + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK")
                .endsWith("yes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /livez HTTP/1.0\r\n",
                "GET /readyz HTTP/1.1\r\nHost:\r\nConnection: close\r\n",
                "GET /readyz HTTP/1.1\r\nHost: balancer.example.com\r\nConnection: close\r\n",
                "HEAD /livez HTTP/1.1\r\nHost: my_pool\r\nConnection: close\r\n",
                "GET /api/v1/status HTTP/1.0\r\n"
            })
    void whoever_checks_the_health_may_call_the_node_by_any_name_or_none(String request) throws Exception {
        assertThat(raw(request + "\r\n")).startsWith("HTTP/1.").contains(" 200 OK\r\n");
    }

    @ParameterizedTest
    @CsvSource({
        "TRACE,/submit,POST",
        "FOO,/api/v1/kv/k,'GET, HEAD, PUT, POST, DELETE'",
        "PATCH,/api/v1/status,'GET, HEAD'",
        "TRACE,/append_entries,POST",
        "FOO,/request_vote,POST",
        "FOO,/snapshot/1-1,GET"
    })
    void a_method_that_a_path_does_not_have_is_a_problem_that_names_those_it_has(
            String method, String path, String allowed) throws Exception {
        assertThat(raw(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 405 ")
                .contains("\r\nAllow: " + allowed + "\r\n")
                .contains("\r\nContent-Type: application/problem+json")
                .contains("\"code\":\"method-not-allowed\"");
    }

    @ParameterizedTest
    @CsvSource({"get,/api/v1/status", "head,/api/v1/status", "Post,/api/v1/sessions"})
    void a_method_may_be_written_in_lower_case(String method, String path) throws Exception {
        assertThat(raw(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 20");
    }

    @ParameterizedTest
    @CsvSource({"GET,/nothing", "TRACE,/api/v1", "FOO,/api/v2/kv/k", "POST,/append_entries/more"})
    void a_path_that_is_not_there_is_a_problem(String method, String path) throws Exception {
        assertThat(raw(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 404 ")
                .contains("\r\nContent-Type: application/problem+json")
                .contains("\"code\":");
    }

    private String raw(String request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            InputStream in = socket.getInputStream();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Socket connect() throws IOException {
        return new Socket(
                InetAddress.getLoopbackAddress(), cluster.node().config().port());
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
