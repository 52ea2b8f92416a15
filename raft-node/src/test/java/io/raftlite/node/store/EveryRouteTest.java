package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.raftlite.node.MemberPaths;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.TlsConfig;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.Permission;
import io.raftlite.node.route.Route;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends a request to every route of a node with TLS and tokens, those between nodes included, as somebody who may not do
 * what it does. The routes are those of the node, so a new one is tested too.
 */
class EveryRouteTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final HeldCertificate AUTHORITY = new HeldCertificate.Builder()
            .commonName("authority")
            .certificateAuthority(0)
            .build();
    private static final Map<String, String> TOKENS = new TreeMap<>();
    private static final List<Integer> REFUSALS = List.of(401, 403);
    private static final String PRIVATE = "PRIVATE";

    private static @TempDir Path directory;
    private static RaftNode node;
    private static List<Route> routes;

    @BeforeAll
    static void start() throws Exception {
        List<String> lines = new ArrayList<>();
        for (AccessRights rights : List.of(
                new AccessRights("read", TokenRole.READ, ""),
                new AccessRights("write", TokenRole.WRITE, ""),
                new AccessRights("admin", TokenRole.ADMIN, ""),
                new AccessRights("app", TokenRole.WRITE, "app/"))) {
            String token = TokenLine.newToken();
            TOKENS.put(rights.name(), token);
            lines.add(TokenLine.of(rights, token, Optional.empty()).text());
        }
        HeldCertificate own = certificate("A", "localhost");
        URI address = URI.create("https://localhost:" + FreePorts.next());
        node = RaftNode.start(NodeConfig.builder("routes", "A", Map.of("A", address))
                .tls(new TlsConfig(
                        Files.writeString(directory.resolve("A.pem"), own.certificatePem()),
                        Files.writeString(directory.resolve("A.key"), own.privateKeyPkcs8Pem()),
                        Files.writeString(directory.resolve("ca.pem"), AUTHORITY.certificatePem()),
                        Optional.empty(),
                        false,
                        false,
                        List.of("A", "B")))
                .tokens(Files.write(directory.resolve("tokens"), lines))
                .inMemory()
                .build());
        node.ready().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        routes =
                KeyValueRoutes.of(node.served(), Machines.named("A"), directory).routes();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static HeldCertificate certificate(String name, String host) {
        return new HeldCertificate.Builder()
                .commonName(name)
                .addSubjectAlternativeName(host)
                .signedBy(AUTHORITY)
                .build();
    }

    private static OkHttpClient client(HeldCertificate... own) {
        HandshakeCertificates.Builder certificates =
                new HandshakeCertificates.Builder().addTrustedCertificate(AUTHORITY.certificate());
        List.of(own).forEach(certificates::heldCertificate);
        HandshakeCertificates made = certificates.build();
        return new OkHttpClient.Builder()
                .sslSocketFactory(made.sslSocketFactory(), made.trustManager())
                .callTimeout(LIMIT)
                .build();
    }

    private record Told(int status, String body) {}

    /** Sends a request; GET is sent as HEAD, because some responses have no end. */
    private static Told send(OkHttpClient client, String method, String path, String body, Map<String, String> headers)
            throws IOException {
        boolean isGet = method.equals("GET");
        Request.Builder request = new Request.Builder()
                .url(node.config().advertise() + path)
                .method(isGet ? "HEAD" : method, isGet ? null : RequestBody.create(body, null));
        headers.forEach(request::header);
        try (Response response = client.newCall(request.build()).execute()) {
            return new Told(response.code(), response.body().string());
        }
    }

    private static Map<String, String> token(String who) {
        return Map.of("Authorization", "Bearer " + TOKENS.get(who));
    }

    private static Map<String, String> and(Map<String, String> some, String name, String value) {
        Map<String, String> all = new TreeMap<>(some);
        all.put(name, value);
        return all;
    }

    private static String path(Route route) {
        return route.path().replaceAll("\\{\\w+}", "other");
    }

    private static void assertClosedWithoutToken(OkHttpClient client, Map<String, String> headers) throws IOException {
        for (Route route : routes) {
            Told told = send(client, route.method(), path(route), "{}", headers);
            assertThat(told.status)
                    .as(route.toString())
                    .isEqualTo(route.permission() == Permission.NOTHING ? 200 : 401);
            assertThat(told.body)
                    .as(route.toString())
                    .doesNotContain(node.config().advertise().getAuthority());
        }
        assertClosedToOthersThanMembers(client, headers);
    }

    private static void assertClosedToOthersThanMembers(OkHttpClient client, Map<String, String> headers)
            throws IOException {
        assertThat(MemberPaths.of(node)).hasSizeGreaterThan(5);
        for (String path : MemberPaths.of(node)) {
            for (String method : List.of("GET", "POST")) {
                for (String from : List.of("B", "stranger")) {
                    Map<String, String> all = new TreeMap<>(headers);
                    all.putAll(MemberPaths.headers(node, from));
                    Told told = send(client, method, path.endsWith("/") ? path + "1-1" : path, "", all);
                    assertThat(told.status).as(method + " " + path).isIn(403, 405);
                    assertThat(told.body)
                            .doesNotContain(node.config().advertise().getAuthority());
                }
            }
        }
    }

    @Test
    void nobody_gets_in() throws Exception {
        assertClosedWithoutToken(client(), Map.of());
        assertClosedWithoutToken(client(), Map.of("X-Raft-Member", "proof"));
    }

    @Test
    void a_certificate_of_the_authority_for_another_server_opens_nothing() throws Exception {
        OkHttpClient web = client(certificate("web", "web.example.org"));

        assertClosedWithoutToken(web, Map.of());
        assertClosedWithoutToken(web, Map.of("X-Raft-Member", "proof"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Origin: https://page.example", "Host: page.example", "Sec-Fetch-Site: cross-site"})
    void a_web_page_gets_nowhere_even_in_the_browser_of_a_member_and_admin(String header) throws Exception {
        OkHttpClient browser = client(certificate("B", "localhost"));
        String[] words = header.split(": ", 2);
        Map<String, String> headers = and(and(token("admin"), words[0], words[1]), "Accept", "*/*");

        for (Route route : routes) {
            boolean isHealth = List.of("/livez", "/readyz").contains(route.path());
            assertThat(send(browser, route.method(), path(route), "{}", headers).status)
                    .as(route.toString())
                    .isEqualTo(isHealth ? 200 : 403);
        }
        assertClosedToOthersThanMembers(browser, headers);
    }

    @ParameterizedTest
    @EnumSource(TokenRole.class)
    void a_role_opens_what_it_is_for(TokenRole role) throws Exception {
        OkHttpClient client = client();
        for (Route route : routes) {
            boolean isAllowed = route.permission() == Permission.NOTHING
                    || TokenRole.valueOf(route.permission().name().replace("_ALL", ""))
                                    .compareTo(role)
                            <= 0;
            int status = send(client, route.method(), path(route), "{}", token(role.toString())).status;
            if (isAllowed) {
                assertThat(status).as(route.toString()).isNotIn(REFUSALS);
            } else {
                assertThat(status).as(route.toString()).isEqualTo(403);
            }
        }
        assertClosedToOthersThanMembers(client, token(role.toString()));
    }

    @Test
    void another_client_gains_nothing_by_the_same_keys_and_sessions() throws Exception {
        OkHttpClient client = client();
        Map<String, String> owner = and(token("write"), "Idempotency-Key", "nightly");
        send(client, "PUT", "/api/v1/kv/other", PRIVATE, token("write"));
        String session = JsonParser.parseString(send(client, "POST", "/api/v1/sessions", "", token("write")).body)
                .getAsJsonObject()
                .get("session")
                .getAsString();
        assertThat(send(client, "POST", "/api/v1/txn", "{\"then\":[{\"get\":\"other\"}]}", owner).body)
                .contains(PRIVATE);
        String place = ",\"session\":" + session + ",\"sequence\":9000,\"seen\":8999}";

        Map<String, String> thief = and(token("app"), "Idempotency-Key", "nightly");
        for (Route route : routes) {
            for (String body : List.of(
                    "{\"then\":[{\"get\":\"app/x\"}]}",
                    "{\"command\":\"INCR app/n\"}",
                    "{\"command\":\"INCR app/n\"" + place,
                    "{\"key\":\"app/x\",\"expected\":\"1\",\"value\":\"2\"}")) {
                for (Map<String, String> headers : List.of(thief, token("app"))) {
                    String path = route.path().replaceAll("\\{\\w+}", "app%2Fx") + "?session=" + session
                            + "&sequence=9000&seen=8999";
                    assertThat(send(client, route.method(), path, body, headers).body)
                            .as(route + " " + body)
                            .doesNotContain(PRIVATE);
                }
            }
        }

        String next = "{\"command\":\"SET mine=1\",\"session\":" + session + ",\"sequence\":1}";
        assertThat(send(client, "POST", "/submit", next, token("write")).status).isEqualTo(200);
    }
}
