package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.node.api.ApiDocument;
import io.raftlite.ports.FreePorts;
import io.raftlite.ports.LocalNodes;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import okio.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asks node A, with TLS and tokens, for a group that runs on B and C. The certificate of A would have all permissions. */
class ForwardedRequestsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ORDERS = "/groups/orders/api/v1";
    private static final HeldCertificate CA = new HeldCertificate.Builder()
            .commonName("authority")
            .certificateAuthority(0)
            .build();
    private static final LocalNodes<RaftGroups> NODES = new LocalNodes<>();
    private static final Map<String, URI> MEMBERS = NODES.addresses();
    private static final OkHttpClient HTTP = client();

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws Exception {
        Path ca = Files.writeString(directory.resolve("ca.pem"), CA.certificatePem());
        Path tokens = Files.writeString(
                directory.resolve("tokens"),
                "ops admin " + hash("ops") + "\nci write app/ " + hash("ci")
                        + "\nweb read cert:web\nnode admin cert:A\n");
        NODES.reserveAt("https://localhost", "A", "B", "C");
        for (String name : MEMBERS.keySet()) {
            HeldCertificate own =
                    certificate(name).addSubjectAlternativeName("localhost").build();
            NodeConfig config = NodeConfig.builder("forward", name, MEMBERS)
                    .data(directory.resolve(name))
                    .tokens(tokens)
                    .tls(TlsConfig.of(
                            Files.writeString(directory.resolve(name + ".pem"), own.certificatePem()),
                            Files.writeString(directory.resolve(name + ".key"), own.privateKeyPkcs8Pem()),
                            ca))
                    .build();
            NODES.put(name, RaftGroups.builder(config).stores().start());
        }
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> NODES.get("A")
                        .create("orders", "store", Set.of("B", "C"), LIMIT)
                        .join());
        await().atMost(LIMIT)
                .until(() -> send("ops", put(ORDERS + "/kv/x", "1")).startsWith("200"));
    }

    @AfterAll
    static void stop() {
        NODES.close();
    }

    private static String hash(String token) {
        return "sha256:" + ByteString.encodeUtf8(token).sha256().hex();
    }

    private static HeldCertificate.Builder certificate(String name) {
        return new HeldCertificate.Builder().commonName(name).signedBy(CA);
    }

    private static OkHttpClient client(HeldCertificate... own) {
        HandshakeCertificates.Builder builder =
                new HandshakeCertificates.Builder().addTrustedCertificate(CA.certificate());
        for (HeldCertificate certificate : own) {
            builder.heldCertificate(certificate);
        }
        HandshakeCertificates made = builder.build();
        return new OkHttpClient.Builder()
                .sslSocketFactory(made.sslSocketFactory(), made.trustManager())
                .followRedirects(false)
                .readTimeout(LIMIT)
                .build();
    }

    private static Request.Builder get(String path) {
        return new Request.Builder().url(MEMBERS.get("A") + path);
    }

    private static Request.Builder put(String path, String value) {
        return get(path).put(RequestBody.create(value.getBytes(StandardCharsets.UTF_8), null));
    }

    private static String at(String node) {
        return "/api/v1/forward/" + MEMBERS.get(node).getAuthority();
    }

    private static Response open(String token, Request.Builder request) throws IOException {
        return HTTP.newCall(request.header("Authorization", "Bearer " + token).build())
                .execute();
    }

    private static String send(String token, Request.Builder request) throws IOException {
        return text(open(token, request));
    }

    private static String text(Response response) throws IOException {
        try (response) {
            return response.code() + " " + response.body().string();
        }
    }

    @Test
    void a_token_has_its_own_permissions_at_the_target() throws IOException {
        assertThat(send("ci", put(ORDERS + "/kv/app/a", "lamp"))).startsWith("200");
        assertThat(send("ci", get(ORDERS + "/kv/app/a"))).contains("lamp");
        assertThat(send("ci", put(ORDERS + "/kv/other", "1"))).startsWith("403").contains("'ci'");
    }

    @Test
    void a_certificate_has_its_own_permissions_at_the_target_and_not_those_of_the_node() throws IOException {
        OkHttpClient web = client(certificate("web").build());

        assertThat(text(web.newCall(get(ORDERS + "/kv/x").build()).execute())).startsWith("200");
        assertThat(text(web.newCall(put(at("B") + ORDERS + "/kv/x", "2").build())
                        .execute()))
                .startsWith("403")
                .contains("'web'");
    }

    @Test
    void a_client_cannot_claim_the_name_in_a_certificate() throws IOException {
        Request claim = get(ORDERS + "/kv/x")
                .header("Authorization", "Raft-Certificate none,A")
                .build();

        assertThat(text(HTTP.newCall(claim).execute())).startsWith("401");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/status", "/cluster", "/kv/x?forward=false"})
    void what_is_about_one_node_or_must_not_be_forwarded_finds_no_group(String path) throws IOException {
        assertThat(send("ops", get(ORDERS + path))).startsWith("503").contains("no-group");
    }

    @Test
    void a_request_that_names_a_member_gets_the_response_of_that_member() throws IOException {
        assertThat(send("ops", get(at("C") + "/groups"))).startsWith("200 {\"id\":\"C\"");
        assertThat(send("ops", get(at("A") + ORDERS + "/kv/x"))).contains("no-group");
    }

    @Test
    void only_the_http_api_of_members_can_be_named() throws IOException {
        assertThat(send("ops", get("/api/v1/forward/localhost:" + FreePorts.next() + "/groups")))
                .contains("knows no member");
        for (String path : List.of("/raft/link", "/groups/orders/pre_vote", at("C") + "/groups")) {
            assertThat(send("ops", get(at("B") + path))).contains("with a path of the HTTP API");
        }
    }

    @Test
    void a_watch_gets_each_event_while_it_is_open() throws IOException {
        try (Response watch = open("ops", get(ORDERS + "/watch?prefix=watched"))) {
            assertThat(send("ops", put(ORDERS + "/kv/watched", "now"))).startsWith("200");

            assertThat(watch.body().source().indexOf(ByteString.encodeUtf8("now"), 0, 4_096))
                    .isPositive();
        }
    }

    @Test
    void every_node_takes_a_restore_unless_forwarding_is_off() throws IOException {
        RequestBody backup;
        try (Response response = open("ops", get(ORDERS + "/backup"))) {
            backup = RequestBody.create(response.body().bytes(), null);
        }
        String restore = ORDERS + "/restore?force=true";

        List<String> unforwarded = new ArrayList<>();
        for (URI node : MEMBERS.values()) {
            assertThat(send("ops", new Request.Builder().url(node + restore).post(backup)))
                    .startsWith("200");
            unforwarded.add(send(
                            "ops",
                            new Request.Builder()
                                    .url(node + restore + "&forward=false")
                                    .post(backup))
                    .substring(0, 3));
        }

        assertThat(unforwarded).containsExactlyInAnyOrder("503", "307", "200");
    }

    /** The description of the API names the routes, so a new one is compared too. */
    @Test
    void each_forwarded_route_responds_like_a_node_of_the_group() throws IOException {
        JsonObject paths;
        try (Reader document =
                new InputStreamReader(ApiDocument.class.getResourceAsStream("openapi.json"), StandardCharsets.UTF_8)) {
            paths = JsonParser.parseReader(document).getAsJsonObject().getAsJsonObject("paths");
        }
        List<String> compared = new ArrayList<>();
        for (String path : paths.keySet()) {
            for (String method : List.of("GET", "POST", "PUT", "DELETE")) {
                // A token that may not administer keeps the group as it is.
                String forwarded = outcome("A", method, path);
                if (!forwarded.endsWith("no-group")) {
                    assertThat(forwarded).as("%s %s", method, path).isEqualTo(outcome("B", method, path));
                    compared.add(path);
                }
            }
        }
        assertThat(compared)
                .contains(
                        "/submit",
                        "/api/v1/watch",
                        "/api/v1/txn",
                        "/api/v1/leases",
                        "/api/v1/backup",
                        "/api/v1/members");
    }

    /** Returns the status and the code of the response. */
    private static String outcome(String node, String method, String path) throws IOException {
        Request.Builder request = new Request.Builder()
                .url(MEMBERS.get(node) + "/groups/orders" + path.replaceAll("\\{\\w+}", "7"))
                .header("Accept", "*/*")
                .method(
                        method,
                        method.equals("GET") ? null : RequestBody.create("{}".getBytes(StandardCharsets.UTF_8), null));
        try (Response response = open("ci", request)) {
            return response.isSuccessful()
                    ? String.valueOf(response.code())
                    : response.code() + " "
                            + JsonParser.parseString(response.body().string())
                                    .getAsJsonObject()
                                    .get("code")
                                    .getAsString();
        }
    }
}
