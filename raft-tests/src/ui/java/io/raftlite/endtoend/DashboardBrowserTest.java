package io.raftlite.endtoend;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.raftlite.endtoend.Chromium.button;
import static io.raftlite.endtoend.Chromium.desktop;
import static io.raftlite.endtoend.Chromium.phone;
import static io.raftlite.endtoend.Chromium.picture;
import static org.assertj.core.api.Assertions.assertThat;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the page of a real cluster in a headless Chromium, and uses it as people do. */
@Tag("ui")
@ExtendWith(SkipReason.class)
class DashboardBrowserTest {
    @RegisterExtension
    static final Chromium CHROMIUM = new Chromium();

    private static final String HEALTHY = "Healthy, tolerates 1 failure";
    private static final String DEGRADED = "Degraded, tolerates no failure";

    @TempDir
    Path directory;

    private RealCluster cluster;

    @BeforeEach
    void start() {
        cluster = new RealCluster(directory, 3, "--election-timeout", "2s");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Page openFollower(String leader, Browser.NewContextOptions options) {
        Page page = CHROMIUM.open(cluster.url(cluster.otherThan(leader)), options);
        assertThat(verdict(page)).hasText(HEALTHY);
        return page;
    }

    private static Locator verdict(Page page) {
        return page.getByRole(AriaRole.HEADING, new Page.GetByRoleOptions().setLevel(1));
    }

    private static void submit(Page page, String command) {
        page.getByLabel("Submit a command").fill(command);
        page.keyboard().press("Enter");
        assertThat(page.locator("#answers li").first()).containsText("index");
    }

    @Test
    void a_killed_leader_is_replaced_and_its_time_can_be_shown_again() throws Exception {
        cluster.startAll();
        String old = cluster.awaitLeader();
        Page page = openFollower(old, desktop());
        Locator leader = page.locator("#leader");
        assertThat(leader).hasText(old);
        submitVisits(old);

        cluster.process(old).kill();

        assertThat(verdict(page)).hasText(DEGRADED);
        assertThat(leader).not().hasText(Pattern.compile(old + "|none"));
        assertThat(page.locator("#ring [aria-label='" + old + ": unreachable']"))
                .isVisible();
        String next = leader.textContent();
        page.getByLabel("Filter the events by text").fill(old + " leader became leader");
        assertThat(page.locator("#event-rows tr")).hasCount(1);
        page.locator("#event-rows button").click();
        assertThat(leader).hasText(old);
        assertThat(verdict(page)).hasText("3 of 3 voters answered");
        assertThat(page.locator("#past")).containsText("You see the past");
        assertThat(page.locator("#ring [aria-label^='" + old + ": leader']")).isVisible();
        assertThat(page.locator("#remedy")).isHidden();
        button(page, "Back to now").click();
        assertThat(page.locator("#past")).isHidden();
        assertThat(leader).hasText(next);
        cluster.start(old);
        assertThat(verdict(page)).hasText(HEALTHY);
        page.getByLabel("Filter the events by text").fill(old + " restart");
        assertThat(page.locator("#event-rows tr")).hasCount(2);
        page.locator("#event-rows button").first().click();
        assertThat(verdict(page)).hasText(DEGRADED);
        assertThat(page.locator("#remedy")).isHidden();
        button(page, "Back to now").click();
        page.getByLabel("Filter the events by text").fill("");
        assertThat(verdict(page)).hasText(HEALTHY);
        IntSupplier lastIndex = () -> (int)
                page.evaluate(
                        "Math.max(...[...document.querySelectorAll('#log-head th')].map(head => Number(head.textContent) || 0))");
        int before = lastIndex.getAsInt();
        submitVisits(next);
        page.waitForCondition(() -> lastIndex.getAsInt() >= before + 5);
        page.waitForCondition(() -> page.evaluate("new Set([...document.querySelectorAll('#log-body tr')]"
                        + ".map(row => [...row.querySelectorAll('td')].map(cell => cell.textContent).join())).size")
                .equals(1));
        page.evaluate("scrollTo(0, 0)");
        page.setViewportSize(1366, 768);
        picture(page, "dashboard.png");
    }

    private void submitVisits(String node) throws Exception {
        for (int i = 0; i < 5; i++) {
            cluster.submit(node, "INCR visits");
        }
    }

    @Test
    void the_page_of_a_killed_node_moves_on_to_another_one_unless_a_command_is_typed() throws Exception {
        cluster.startAll();
        String leader = cluster.awaitLeader();
        String url = cluster.url(leader);
        Page page = CHROMIUM.open(url, desktop());
        assertThat(verdict(page)).hasText(HEALTHY);
        page.locator("#command").fill("SET draft=1");
        page.locator("#command").blur();

        cluster.process(leader).kill();

        assertThat(page.locator("#gone-text")).hasText("Trying again \u2026");
        page.locator("#command").evaluate("field => field.value = ''");
        page.waitForURL(address -> !address.startsWith(url));
        assertThat(verdict(page)).hasText(DEGRADED);
    }

    @Test
    void the_page_of_a_killed_node_stays_if_it_was_reached_at_another_address_than_the_members_use() throws Exception {
        cluster = new RealCluster(directory, 1);
        cluster.startAll();
        String leader = cluster.awaitLeader();
        Page page = CHROMIUM.newPage(desktop());
        // As behind a forwarded port, the members name addresses that are not the browser's.
        String url = "http://localhost:" + cluster.port(leader) + "/";
        String members = "{id: 'A', name: 'A', url: 'http://localhost:1', kind: 'voter'},"
                + " {id: 'B', name: 'B', url: 'http://localhost:2', kind: 'voter'}";
        String node = "{node: '%1$s', id: '%1$s', role: '%2$s', term: 3, lastIndex: 9, members: [" + members + "]}";
        String news = "{time: " + System.currentTimeMillis() + ", nodes: [" + node.formatted("A", "leader") + ", "
                + node.formatted("B", "follower") + "]}";
        page.route(
                "**/api/v1/events",
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("text/event-stream")
                        .setBody("data: " + JsonParser.parseString(news) + "\n\n")));
        page.navigate(url);
        assertThat(page.locator("#leader")).hasText("A");

        cluster.process(leader).kill();
        page.unrouteAll();

        assertThat(page.locator("#others")).containsText("Go to B");
        assertThat(page.locator("#gone-text")).hasText("Trying again \u2026");
        assertThat(page).hasURL(url);
    }

    @Test
    void text_of_users_stays_text() throws Exception {
        cluster.startAll();
        Page page = openFollower(cluster.awaitLeader(), desktop());

        submit(page, "SET <script>alert(1)</script>=\"a\" 'b' <img src=x onerror=alert(2)> \u202e\u0007");

        String value = "\"a\" 'b' <img src=x onerror=alert(2)> \u2039202E\u203a\u203907\u203a";
        assertThat(page.locator("#answers code")).hasText("SET <script>alert(1)</script>=" + value);
        page.locator("#pages").getByText("Keys").click();
        page.locator("#key-rows").getByText("<script>alert(1)</").click();
        page.locator("#key-rows")
                .getByText("script>", new Locator.GetByTextOptions().setExact(true))
                .click();
        assertThat(page.locator("#key-name")).hasText("<script>alert(1)</script>");
        assertThat(page.locator("#value")).hasText(value);
    }

    @ParameterizedTest
    @EnumSource(names = {"LIGHT", "DARK"})
    void an_accessibility_check_finds_nothing_serious(ColorScheme scheme) throws Exception {
        cluster.startAll();
        String leader = cluster.awaitLeader();
        Page page = openFollower(leader, desktop().setColorScheme(scheme));
        submit(page, "SET greeting=good morning");
        picture(page, scheme.name().toLowerCase(Locale.ROOT) + ".png");

        assertThat(seriousFindings(page)).isEmpty();
        button(page, "Remove " + leader).click();
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("tolerates no failure");
        assertThat(seriousFindings(page)).isEmpty();
    }

    static List<String> seriousFindings(Page page) {
        return new AxeBuilder(page)
                .analyze().getViolations().stream()
                        .filter(rule -> List.of("serious", "critical").contains(rule.getImpact()))
                        .map(rule -> rule.getId() + ": " + rule.getNodes())
                        .toList();
    }

    @Test
    void a_phone_needs_no_sideways_scrolling_and_nothing_flies_for_those_who_prefer_less_motion() throws Exception {
        cluster.startAll();
        Page page = openFollower(cluster.awaitLeader(), phone().setReducedMotion(ReducedMotion.REDUCE));
        picture(page, "phone.png");
        String time = page.locator("#when").textContent();
        assertThat(page.locator("#when")).not().hasText(time);

        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
        assertThat(page.locator("#ring .flight")).hasCount(0);
    }

    /** Opens the page of a fake cluster, led by A, that exists only in the event feed. */
    private Page openImagined(List<String> members) throws Exception {
        cluster = new RealCluster(directory, 1);
        cluster.startAll();
        cluster.awaitLeader();
        JsonArray list = new JsonArray();
        for (String name : members) {
            list.add(JsonParser.parseString(
                    "{id: '%s', name: '%s', url: 'http://localhost:1', kind: 'voter'}".formatted(name, name)));
        }
        JsonArray nodes = new JsonArray();
        for (String name : members) {
            JsonObject node = JsonParser.parseString("{node: '%s', id: '%s', role: '%s', term: 3, lastIndex: 9}"
                            .formatted(name, name, name.equals("A") ? "leader" : "follower"))
                    .getAsJsonObject();
            node.add("members", list);
            nodes.add(node);
        }
        Page page = CHROMIUM.newPage(phone());
        page.route(
                "**/api/v1/events",
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("text/event-stream")
                        .setBody("data: {\"time\": " + System.currentTimeMillis() + ", \"nodes\": " + nodes
                                + ", \"verdict\": {\"health\": \"healthy\", \"tolerates\": 4, \"text\": \"healthy: A leads\"}"
                                + "}\n\n")));
        page.navigate(cluster.url("A"));
        return page;
    }

    @Test
    void nine_nodes_can_be_read_on_a_phone() throws Exception {
        Page page = openImagined(List.of("A", "B", "C", "D", "E", "F", "G", "H", "I"));

        assertThat(verdict(page)).hasText("Healthy, tolerates 4 failures");
        assertThat(page.locator("#ring .name")).hasCount(9);
        Object smallest = page.evaluate("Math.min(...[...document.querySelectorAll('#ring text')]"
                + ".filter(text => text.textContent).map(text => text.getBoundingClientRect().height))");
        assertThat(((Number) smallest).doubleValue()).isGreaterThan(11);
    }

    @Test
    void the_page_of_a_failed_zone_moves_only_to_a_node_that_responds() throws Exception {
        cluster = new RealCluster(directory, 4, "--election-timeout", "2s");
        cluster.startSettled();
        Page page = CHROMIUM.open(cluster.url("A"), desktop());
        assertThat(verdict(page)).hasText(HEALTHY);

        cluster.pause("A");
        cluster.pause("C");
        cluster.process("B").kill();
        cluster.process("A").kill();

        page.waitForURL(address -> !address.startsWith(cluster.url("A")));
        assertThat(page).hasURL(cluster.url("D") + "/");
    }

    @Test
    void removing_a_live_member_while_another_is_down_is_called_a_loss_of_the_majority() throws Exception {
        cluster.startAll();
        String leader = cluster.awaitLeader();
        Page page = CHROMIUM.open(cluster.url(leader), desktop());
        String down = cluster.otherThan(leader);
        button(page, "Remove " + leader).click();
        Locator effect = page.locator("#change-effect");
        assertThat(effect).containsText("tolerates no failure");

        cluster.process(down).kill();

        assertThat(effect).containsText(down + " does not answer, so it would lose its majority");
        button(page, "Cancel").click();
        button(page, "Remove " + down).click();
        assertThat(effect).containsText("needs 2 of them, so it tolerates no failure");
        assertThat(page.locator("#change-command"))
                .hasText(Pattern.compile("^raft-client -e " + cluster.url(leader) + " members remove "));
    }
}
