package io.raftlite.endtoend;

import static io.raftlite.endtoend.BrowserTab.ENTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.node.access.TokenLine;
import io.raftlite.node.http.AccessRights;
import io.raftlite.node.http.TokenRole;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Opens the page of a cluster with groups, and the page of a group, in a headless Chromium. */
@Tag("browser")
@ExtendWith(SkipReason.class)
class ClusterPageBrowserTest {
    private static final String NAMES = "#group-rows a";

    /** Replaces the overview: 1,000 groups on six nodes. One lags, one moves, and one has two voters in a zone. */
    private static final String THOUSAND_GROUPS = """
            const nodes = [...'ABCDEF'].map((id, i) =>
              ({id, name: 'raft-lite-' + i, url: location.origin, zone: 'eu-1' + 'abc'[i % 3], up: true, freeBytes: 5e10}));
            const groups = Array.from({length: 1000}, (_, i) => ({
              name: 'tenant-' + i, bytes: 1e6, tolerates: 1, move: i === 800 ? {from: 'C', to: 'F'} : null,
              replicas: [0, 1, i === 700 ? 3 : 2].map(k => ({node: nodes[(i + k) % 6].id, voter: true, reliable: true,
                health: i === 900 && k === 1 ? 'lagging' : 'ok',
                state: k === 0 ? 'leader' : i === 900 && k === 1 ? 'lagging' : 'follower'}))}));
            const real = fetch;
            window.fetch = (url, options) =>
              url.endsWith('/overview') ? Promise.resolve(Response.json({nodes, groups})) : real(url, options);
            """;

    @TempDir
    Path directory;

    private final String token = TokenLine.newToken();
    private final HttpClient http = HttpClient.newHttpClient();

    private void create(String node, String group, String on) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node + "/api/v1/groups/" + group))
                .header("Authorization", "Bearer " + token)
                .PUT(HttpRequest.BodyPublishers.ofString("{\"on\":[" + on.replaceAll("\\w", "\"$0\"") + "]}"))
                .build();
        await(group).atMost(RunningProcess.LIMIT).ignoreExceptions().untilAsserted(() -> assertThat(
                        http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .contains("\"done\":true"));
    }

    private void signIn(BrowserTab tab) throws Exception {
        tab.awaitText("#token-title", "This node needs a token");
        tab.type("#token-field", token + ENTER);
    }

    @Test
    void one_token_opens_both_pages_and_a_killed_node_is_left_for_another() throws Exception {
        Path tokens = directory.resolve("tokens");
        AccessRights rights = new AccessRights("operator", TokenRole.ADMIN, "");
        Files.writeString(tokens, TokenLine.of(rights, token, Optional.empty()).text());
        try (BrowserTab tab = new BrowserTab(directory);
                RealCluster cluster = new RealCluster(directory, 3)) {
            cluster.useIds();
            for (String node : cluster.names()) {
                cluster.options(
                        "--groups", "--zone", "z" + node, "--tokens", tokens.toString(), "--election-timeout", "2s");
                cluster.start(node);
            }
            create(cluster.url("A"), "tenant-0001", "A,B,C");
            tab.emulate(1280, "light");
            tab.open(cluster.url("A"));
            signIn(tab);
            tab.awaitText("h1", "Healthy, tolerates the loss of 1 node or 1 zone");
            create(cluster.url("A"), "lonely", "A");
            tab.awaitText("h1", "Healthy, tolerates no failure");

            tab.type("[data-key='tenant-0001'] a", ENTER);
            tab.awaitText("#ring .name", "A\\|B\\|C");
            tab.awaitText("h1", "Healthy, tolerates 1 failure");
            tab.picture("group.png");
            cluster.process("A").kill();
            signIn(tab);
            tab.awaitText("h1", "Degraded, tolerates no failure");
            tab.type("#trail a", ENTER);

            // The node that now serves the page has never hosted this group.
            tab.awaitText("h1", "1 of 3 groups is unavailable");
            tab.awaitText(NAMES, "lonely\\|.*");
            tab.awaitText("#zones .bad strong", "A");
            tab.emulate(1280, "dark");
            tab.picture("cluster-unavailable.png");
        }
    }

    @Test
    void a_node_that_has_joined_links_to_its_own_page_of_a_group() throws Exception {
        try (BrowserTab tab = new BrowserTab(directory);
                RealCluster cluster = new RealCluster(directory, 2, "--groups")) {
            cluster.useIds();
            cluster.startAll();
            create(cluster.url("A"), "first", "A,B");
            cluster.join("C", "A");
            create(cluster.url("A"), "orders", "A,C");

            tab.open(cluster.url("C"));

            tab.awaitText("a[href='groups/orders/']", "orders");
        }
    }

    @Test
    void a_thousand_groups_fit_a_phone_with_the_worst_first() throws Exception {
        try (BrowserTab tab = new BrowserTab(directory);
                RealCluster cluster = new RealCluster(directory, 1, "--groups")) {
            cluster.startAll().awaitLine("a leader", line -> line.contains("became leader"));
            tab.prepare(THOUSAND_GROUPS);
            tab.emulate(390, "light");

            tab.open(cluster.url("A"));

            tab.awaitText("h1", "Degraded, tolerates the loss of 1 node, but of no zone");
            tab.awaitText(NAMES, "tenant-900\\|tenant-700\\|tenant-800\\|tenant-0\\|.*");
            assertThat(tab.evaluate("document.documentElement.scrollWidth")).isEqualTo("390");
            tab.awaitText("#matrix-head span", "Group\\|raft-lite-0\\|.*");
            assertThat(tab.evaluate("document.getElementById('matrix').getBoundingClientRect().right < 390"))
                    .isEqualTo("true");
            tab.evaluate("document.getElementById('groups-title').scrollIntoView()");
            tab.picture("cluster-phone.png");
            tab.type("#next", ENTER);
            tab.awaitText("#shown", "51 to 100 of 1,000 groups");
            tab.type("#filter", "lagging");
            tab.awaitText(NAMES, "tenant-900");
        }
    }

    @Test
    void the_demo_has_groups_in_three_zones() throws Exception {
        int port = FreePorts.findRow(4);
        List<String> command = Jars.nodeCommand();
        command.addAll(List.of("demo", "--groups", "--port", String.valueOf(port)));
        try (BrowserTab tab = new BrowserTab(directory);
                RunningProcess demo = RunningProcess.start(directory, command)) {
            demo.awaitLine("what to try", line -> line.contains("--log-level info"));
            tab.emulate(1280, "light");

            tab.open("http://localhost:" + (port + 3));

            tab.awaitText("h1", "Healthy, tolerates the loss of 1 node or 1 zone");
            tab.awaitText("#available", "7 of 7");
            tab.picture("cluster.png");
            tab.type("[data-key='orders'] a", ENTER);
            tab.awaitText("#ring .name", "A\\|B\\|C");
        }
    }
}
