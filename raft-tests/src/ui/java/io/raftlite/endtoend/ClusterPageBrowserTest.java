package io.raftlite.endtoend;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.raftlite.endtoend.Chromium.phone;
import static io.raftlite.endtoend.Chromium.picture;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Opens the page of a cluster with groups, and the page of a group, in a headless Chromium. */
@Tag("ui")
@ExtendWith(SkipReason.class)
class ClusterPageBrowserTest {
    @RegisterExtension
    static final Chromium CHROMIUM = new Chromium();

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

    private void create(String node, String group, String on) {
        new GroupsApi(node, token).create(group, on);
    }

    private void signIn(Page page) {
        assertThat(visible(page, "#token-title")).hasText("This node needs a token");
        page.locator("#token-field").fill(token);
        page.locator("#token-field").press("Enter");
    }

    /** Returns a window that is high enough for the zones and the first groups. */
    private static Browser.NewContextOptions window() {
        return new Browser.NewContextOptions().setViewportSize(1280, 900);
    }

    private static Locator visible(Page page, String selector) {
        return page.locator(selector + ":visible");
    }

    private static Locator groupNames(Page page) {
        return visible(page, "#group-rows a");
    }

    @Test
    void one_token_opens_both_pages_and_a_killed_node_is_left_for_another() throws Exception {
        Path tokens = directory.resolve("tokens");
        AccessRights rights = new AccessRights("operator", TokenRole.ADMIN, "");
        Files.writeString(tokens, TokenLine.of(rights, token, Optional.empty()).text());
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            cluster.useIds();
            for (String node : cluster.names()) {
                cluster.options(
                        "--groups", "--zone", "z" + node, "--tokens", tokens.toString(), "--election-timeout", "2s");
                cluster.start(node);
            }
            create(cluster.url("A"), "tenant-0001", "A,B,C");
            Page page = CHROMIUM.open(cluster.url("A"), window());
            signIn(page);
            assertThat(visible(page, "h1")).hasText("Healthy, tolerates the loss of 1 node or 1 zone");
            create(cluster.url("A"), "lonely", "A");
            assertThat(visible(page, "h1")).hasText("Healthy, tolerates no failure");

            page.locator("[data-key='tenant-0001'] a").press("Enter");
            assertThat(visible(page, "#ring .name")).hasText(new String[] {"A", "B", "C"});
            assertThat(visible(page, "h1")).hasText("Healthy, tolerates 1 failure");
            picture(page, "group.png");
            cluster.process("A").kill();
            signIn(page);
            assertThat(visible(page, "h1")).hasText("Degraded, tolerates no failure");
            page.locator("#trail a").press("Enter");

            // The node that now serves the page has never hosted this group.
            assertThat(visible(page, "h1")).hasText("1 of 3 groups is unavailable");
            assertThat(groupNames(page).first()).hasText("lonely");
            assertThat(visible(page, "#zones .bad strong")).hasText("A");
            page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
            picture(page, "cluster-unavailable.png");
        }
    }

    @Test
    void a_node_that_has_joined_links_to_its_own_page_of_a_group() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 2, "--groups")) {
            cluster.useIds();
            cluster.startAll();
            create(cluster.url("A"), "first", "A,B");
            cluster.join("C", "A");
            create(cluster.url("A"), "orders", "A,C");

            Page page = CHROMIUM.open(cluster.url("C"), window());

            assertThat(visible(page, "a[href='groups/orders/']")).hasText("orders");
        }
    }

    @Test
    void bookmarks_lead_to_the_pages_of_a_group_that_runs_elsewhere() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 2, "--groups")) {
            cluster.useIds();
            cluster.startAll();
            GroupsApi api = new GroupsApi(cluster.url("A"), token);
            api.create("orders", "B");
            api.put("orders", "motd", "hello");

            Page page = CHROMIUM.open(cluster.url("A") + "/groups/orders/ui/keys.html#key=motd", window());

            assertThat(page.locator("#value")).hasText("hello");
            page.locator("#pages").getByText("Cluster").click();
            assertThat(page.locator("#gone-title")).hasText("This node does not run the group orders.");
            page.locator("#others a").click();
            assertThat(page).hasURL(cluster.url("B") + "/groups/orders/");
            assertThat(visible(page, "h1")).hasText("Healthy, tolerates no failure");
        }
    }

    @Test
    void a_command_on_the_page_of_a_group_concerns_only_that_group() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 2, "--groups")) {
            cluster.useIds();
            cluster.startAll();
            create(cluster.url("A"), "orders", "A,B");
            Page page = CHROMIUM.open(cluster.url("A") + "/groups/orders/", window());

            page.locator("#member-rows").getByText("Remove").last().click();

            assertThat(page.locator("#change-command")).containsText(" --group orders members remove ");
        }
    }

    @Test
    void one_late_status_is_no_lost_quorum() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 1, "--groups")) {
            cluster.startAll();
            create(cluster.url("A"), "orders", "A");
            Page page = CHROMIUM.open(cluster.url("A"), window());
            assertThat(visible(page, "h1")).hasText("Healthy, tolerates no failure");
            List<String> headings = new ArrayList<>();

            // Only the first response is late. Each later request notes what the page has made of it.
            page.route("**/overview", route -> {
                headings.add(page.locator("h1").textContent());
                String body = route.fetch().text();
                route.fulfill(new Route.FulfillOptions()
                        .setBody(headings.size() > 1 ? body : body.replace("\"tolerates\":0", "\"tolerates\":-1")));
            });

            page.waitForCondition(() -> headings.size() >= 3);
            assertThat(headings).containsOnly("Healthy, tolerates no failure");
        }
    }

    @Test
    void a_thousand_groups_fit_a_phone_with_the_worst_first() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 1, "--groups")) {
            cluster.startAll().awaitLine("a leader", line -> line.contains("became leader"));
            cluster.process("A").awaitLine("its port", line -> line.contains("listening on"));
            Page page = CHROMIUM.newPage(phone());
            page.addInitScript(THOUSAND_GROUPS);

            page.navigate(cluster.url("A"));

            assertThat(visible(page, "h1")).hasText("Degraded, tolerates the loss of 1 node, but of no zone");
            assertThat(groupNames(page).first()).hasText("tenant-900");
            assertThat(groupNames(page).allTextContents())
                    .startsWith("tenant-900", "tenant-700", "tenant-800", "tenant-0");
            assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
            assertThat(visible(page, "#matrix-head span").allTextContents()).startsWith("Group", "raft-lite-0");
            assertThat(page.evaluate("document.getElementById('matrix').getBoundingClientRect().right < 390"))
                    .isEqualTo(true);
            page.evaluate("document.getElementById('groups-title').scrollIntoView()");
            picture(page, "cluster-phone.png");
            page.locator("#next").press("Enter");
            assertThat(visible(page, "#shown")).hasText("51 to 100 of 1,000 groups");
            page.locator("#filter").pressSequentially("lagging");
            assertThat(groupNames(page)).hasText(new String[] {"tenant-900"});
        }
    }

    @Test
    void the_demo_has_groups_in_three_zones() throws Exception {
        int port = FreePorts.findRow(4);
        List<String> command = Jars.nodeCommand();
        command.addAll(List.of("demo", "--groups", "--port", String.valueOf(port)));
        try (RunningProcess demo = RunningProcess.start(directory, command)) {
            demo.awaitLine("what to try", line -> line.contains("--log-level info"));

            Page page = CHROMIUM.open("http://localhost:" + (port + 3), window());

            assertThat(visible(page, "h1")).hasText("Healthy, tolerates the loss of 1 node or 1 zone");
            assertThat(visible(page, "#available")).hasText("7 of 7");
            picture(page, "cluster.png");
            page.locator("[data-key='orders'] a").press("Enter");
            assertThat(visible(page, "#ring .name")).hasText(new String[] {"A", "B", "C"});
        }
    }
}
