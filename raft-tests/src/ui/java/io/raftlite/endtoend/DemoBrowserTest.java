package io.raftlite.endtoend;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.raftlite.endtoend.Chromium.button;
import static io.raftlite.endtoend.Chromium.desktop;
import static io.raftlite.endtoend.Chromium.laptop;
import static io.raftlite.endtoend.Chromium.picture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.BoundingBox;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Takes the tour of the demo with real clicks, and asks the nodes themselves whether the page tells the truth. */
@Tag("ui")
@ExtendWith(SkipReason.class)
class DemoBrowserTest {
    @RegisterExtension
    static final Chromium CHROMIUM = new Chromium();

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String HEALTHY = "Healthy, tolerates 1 failure";
    private static final List<String> FOUNDERS = List.of("A", "B", "C");

    @TempDir
    Path directory;

    private final int port = FreePorts.findRow(6);
    private RunningProcess demo;
    private Page page;

    @BeforeEach
    void start() throws InterruptedException {
        start(List.of());
    }

    private void start(List<String> options) throws InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(Jars.java(), "-jar", Jars.nodeJar().toString(), "demo", "--port", String.valueOf(port)));
        command.addAll(options);
        demo = RunningProcess.start(directory, command);
        demo.awaitLine("what to try", line -> line.contains("--log-level info"));
        open(desktop());
    }

    @AfterEach
    void stop() throws InterruptedException {
        demo.terminate();
        demo.close();
    }

    private void open(Browser.NewContextOptions options) {
        page = CHROMIUM.open(
                "http://localhost:" + (port + 3), options.setPermissions(List.of("clipboard-read", "clipboard-write")));
    }

    private JsonObject status(String node) throws IOException, InterruptedException {
        int offset = "ABC DE".indexOf(node);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://localhost:" + (port + offset) + "/api/v1/status"))
                .timeout(RunningProcess.LIMIT)
                .build();
        return JsonParser.parseString(
                        HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .getAsJsonObject();
    }

    private long number(String node, String field) throws IOException, InterruptedException {
        return status(node).get(field).getAsLong();
    }

    /** Runs a step, and returns the groups of the pattern that its outcome must match. */
    private Matcher step(int number, String pattern) {
        page.locator(".steps button").nth(number - 1).click();
        page.locator(".tour .main").click();
        Locator outcome = page.locator(".outcome.done, .outcome.failed");
        outcome.waitFor(new Locator.WaitForOptions().setTimeout(5.0 * RunningProcess.LIMIT.toMillis()));
        String text = outcome.textContent();
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as("step %d says: %s", number, text).isTrue();
        return found;
    }

    private Locator entry(String node, String index) {
        Locator heads = page.locator("#log-head th");
        assertThat(heads.filter(new Locator.FilterOptions().setHasText(Pattern.compile("^" + index + "$"))))
                .hasCount(1);
        return page.locator("#log-body [data-key='" + node + "'] > *")
                .nth(heads.allTextContents().indexOf(index));
    }

    private void act(String node, String action) {
        page.getByLabel("Node or link").selectOption(node);
        button(page, action).click();
        assertThat(page.locator(".hands .note")).hasText("Done: " + action + " " + node + ".");
    }

    private void remove(String node) {
        button(page, "Remove " + node).click();
        page.locator("#change-yes").click();
        assertThat(page.locator("#change")).isHidden();
        assertThat(page.locator("#member-rows [data-key='" + node + "']")).hasCount(0);
    }

    private Locator submit(String command) {
        page.locator("#command").fill(command);
        button(page, "Submit").click();
        return page.locator("#answers li").first();
    }

    /** Runs what a button copies in a shell, in a directory that is neither the checkout nor that of the demo. */
    private String runCopied(Locator button) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/bin/sh")), "skipped, for there is no /bin/sh");
        button.click();
        assertThat(button).hasText("Copied");
        String path = "PATH='" + Path.of(Jars.java()).getParent() + "':$PATH; ";
        String command = path + page.evaluate("navigator.clipboard.readText()");
        try (RunningProcess shell = RunningProcess.start(
                Files.createTempDirectory(directory, "shell"), List.of("/bin/sh", "-c", command))) {
            shell.awaitExit(RunningProcess.LIMIT);
            return shell.text();
        }
    }

    @Test
    @Tag("smoke")
    void each_step_of_the_tour_does_to_the_logs_what_it_says() throws Exception {
        Matcher election = step(1, "(\\w) began term (\\d+)");
        assertThat(number(election.group(1), "term")).isGreaterThanOrEqualTo(Long.parseLong(election.group(2)));

        Matcher written = step(2, "Entry (\\d+) of term (\\d+) reached the logs of A, B and C");
        for (String node : FOUNDERS) {
            assertThat(number(node, "commitIndex")).isGreaterThanOrEqualTo(Long.parseLong(written.group(1)));
            assertThat(entry(node, written.group(1))).hasText(written.group(2));
        }

        String killed = step(3, "(\\w) came back").group(1);
        assertThat(number(killed, "commitIndex")).isGreaterThan(Long.parseLong(written.group(1)));
        assertThat(page.locator("h1")).hasText(HEALTHY);
        picture(page, "demo.png");

        // The split needs luck, and the page says so if it has had none.
        step(4, "voted for themselves|One node was always faster");

        Matcher cut = step(5, "(\\w) took entry (\\d+) in term (\\d+), .* (\\w) won term");
        long stale = Long.parseLong(cut.group(2));
        assertThat(number(cut.group(1), "lastLogIndex")).isGreaterThanOrEqualTo(stale);
        assertThat(number(cut.group(1), "commitIndex")).isLessThan(stale);
        assertThat(number(cut.group(4), "commitIndex")).isGreaterThanOrEqualTo(stale);
        assertThat(entry(cut.group(1), cut.group(2))).hasText(cut.group(3) + " not committed");
        assertThat(page.locator("#log-body [data-key='" + cut.group(1) + "']")).containsText("differs");

        Matcher healed = step(
                6,
                cut.group(1) + " replaced its entry " + stale + " of term " + cut.group(3) + " by that of term (\\d+)");
        assertThat(number(cut.group(1), "commitIndex")).isGreaterThan(stale);
        assertThat(entry(cut.group(1), cut.group(2))).hasText(healed.group(1));

        String dropped = step(7, "dropped the entries up to (\\d+)").group(1);
        for (String node : FOUNDERS) {
            assertThat(number(node, "firstLogIndex"))
                    .isGreaterThan(Long.parseLong(dropped))
                    .isGreaterThan(stale);
            assertThat(entry(node, dropped)).containsText("in the snapshot");
        }

        step(8, "D got the log, and then a vote, as one of 4 members. .* the tour is over");
        assertThat(number("D", "commitIndex")).isGreaterThan(Long.parseLong(dropped));
        assertThat(submit("GET tour")).containsText("snapshot");
    }

    @Test
    void each_step_first_repairs_what_the_user_has_broken() throws Exception {
        remove("C");
        step(2, "reached the logs of A, B and C");
        act("A", "Kill");
        step(3, "came back");
        act("B", "Partition");
        act("C", "Pause");
        step(1, "won its election");
        step(6, "replaced its entry");
        remove("B");

        step(8, "D got the log, and then a vote, as one of 4 members");

        assertThat(status("D").getAsJsonArray("members")).hasSize(4);
    }

    @Test
    void a_tour_in_memory_replaces_a_killed_node_also_in_a_tab_that_knows_an_earlier_demo() throws Exception {
        step(8, "4 members");
        page.getByLabel("Node or link").selectOption("D");
        Page earlier = page;
        stop();
        start(List.of("--in-memory"));
        page.close();
        page = earlier;
        assertThat(page.getByLabel("Node or link")).hasValue("A");

        step(3, "came back, .* only paused");
        act("A", "Kill");
        step(2, "reached the logs of B, C and D");
        act("B", "Kill");
        act("C", "Kill");

        step(2, "Start the demo again");
    }

    @Test
    void a_step_repeats_a_change_of_members_that_found_no_leader() throws Exception {
        stop();
        start(List.of("--in-memory"));
        step(2, "reached the logs of A, B and C");
        act("A", "Kill");
        Route.FulfillOptions noLeader =
                new Route.FulfillOptions().setStatus(503).setBody("{\"code\":\"no-leader\"}");
        page.route("**/api/v1/members", route -> route.fulfill(noLeader), new Page.RouteOptions().setTimes(1));

        step(2, "reached the logs of B, C and D");
    }

    @Test
    void a_step_does_not_claim_that_a_node_came_back_which_was_removed_meanwhile() {
        List<Route> starts = new ArrayList<>();
        page.route("**/demo/start", starts::add);
        page.locator(".steps button").nth(2).click();
        page.locator(".tour .main").click();
        page.waitForCondition(() -> !starts.isEmpty());

        remove(page.locator("#ring .killed").getAttribute("data-key"));
        starts.getFirst().resume();

        assertThat(page.locator(".outcome.failed")).containsText("was removed meanwhile");
    }

    @Test
    void a_double_click_on_pause_does_not_kill_the_node() {
        act("A", "Pause");

        button(page, "Kill").dispatchEvent("click", Map.of("detail", 2));

        assertThat(page.locator(".hands code")).containsText("pause A");
    }

    @Test
    void a_step_ends_when_the_user_breaks_what_it_waits_for() {
        page.route("**/api/v1/transfer", route -> route.fulfill(new Route.FulfillOptions().setBody("{}")));
        page.waitForRequest(
                "**/api/v1/transfer", () -> page.locator(".tour .main").click());

        act("A", "Pause");

        assertThat(page.locator(".outcome.failed")).containsText("You have changed the cluster");
    }

    @Test
    void the_cluster_goes_on_without_its_first_node_also_in_the_next_demo() throws Exception {
        step(8, "4 members");
        remove("A");
        remove("B");
        assertThat(page.getByLabel("Node or link")).containsText("Node B, no member");
        assertThat(page.locator("h1")).hasText("Degraded, tolerates no failure");
        assertThat(submit("SET x=1")).containsText("OK");

        stop();
        start();

        assertThat(demo.text()).contains("A cluster of two nodes", "D  http").doesNotContain("A  http");
        assertThat(page.locator("h1")).hasText("Degraded, tolerates no failure");
        assertThat(submit("INCR x").locator("span")).hasText("2");
    }

    @Test
    void the_controls_stay_in_place_while_all_nodes_die_and_a_new_tab_can_start_them() {
        assertThat(page.locator("#demo")).hasCSS("display", "grid");
        assertThat(page.locator("#pages")).isVisible();
        double top = page.locator("#demo").boundingBox().y;
        for (String node : FOUNDERS) {
            act(node, "Kill");
            assertThat(page.locator(node.equals("C") ? "#gone" : "#remedy")).isVisible();
            assertThat(page.locator("#demo").boundingBox().y).isEqualTo(top);
        }

        open(desktop());

        assertThat(page.locator("#gone")).containsText("no member runs");
        act("A", "Start");
        act("B", "Start");
        assertThat(page.locator("h1")).hasText("Degraded, tolerates no failure");
        assertThat(submit("SET x=1")).containsText("OK");
        assertThat(page.locator("#pages")).isVisible();
    }

    @Test
    void the_copied_commands_work_in_any_directory() throws Exception {
        act("C", "Kill");
        assertThat(page.locator("h1")).hasText("Degraded, tolerates no failure");
        assertThat(runCopied(page.locator("#copy-remedy"))).contains("localhost:" + (port + 2));

        assertThat(runCopied(page.locator(".hands .command button"))).contains("A  running", "C  killed");
    }

    @Test
    void a_write_is_pending_and_then_unknown_if_its_response_is_lost() throws Exception {
        assertThat(page.locator("h1")).hasText(HEALTHY);
        List<Route> held = new ArrayList<>();
        page.route("**/submit", held::add);

        Locator answer = submit("INCR n");

        assertThat(answer).containsText("Pending");
        page.waitForCondition(() -> !held.isEmpty());
        assertThat(held.getFirst().fetch().status()).isEqualTo(200);
        held.getFirst().abort();
        assertThat(answer).containsText("Outcome unknown");
        assertThat(answer).not().containsText("Refused");
        page.unrouteAll();
        assertThat(submit("GET n").locator("span")).hasText("1");
        assertThat(submit("SET")).containsText("Refused");
    }

    @Test
    void the_ring_stays_beside_the_controls_and_covers_nothing() {
        for (int[] size : new int[][] {{1280, 800}, {1440, 900}}) {
            page.setViewportSize(size[0], size[1]);
            assertThat(page.locator("#demo")).hasCSS("display", "grid");
            page.evaluate("scrollTo(0, document.body.scrollHeight)");

            BoundingBox ring = page.locator("#nodes").boundingBox();

            assertThat(ring.y + ring.height)
                    .isLessThan(page.locator("#measures").boundingBox().y);
            assertThat(submit("SET x=" + size[0])).containsText("OK");
        }
    }

    @Test
    void a_chosen_node_is_killed_and_the_network_is_cut_and_healed() {
        open(laptop());
        Locator verdict = page.locator("h1");
        assertThat(verdict).hasText(HEALTHY);
        assertThat(page.locator("#demo")).hasCSS("display", "grid");
        picture(page, "demo-laptop.png");
        for (String part : List.of("#ring", "#demo")) {
            BoundingBox box = page.locator(part).boundingBox();
            assertThat(box.y + box.height)
                    .as(part)
                    .isLessThan(page.locator("#timeline").boundingBox().y);
        }
        page.setViewportSize(390, 844);
        picture(page, "demo-phone.png");
        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
        page.setViewportSize(1366, 768);
        assertThat(verdict).hasText(HEALTHY);
        String old = page.locator("#leader").textContent();
        Locator node = page.locator("#ring .node[data-key='" + old + "']");

        node.press("Enter");
        button(page, "Kill").click();
        assertThat(page.locator("#leader")).not().hasText(Pattern.compile(old + "|none"));
        assertThat(node).hasAttribute("aria-label", old + ": killed");
        page.locator("#event-rows tr")
                .filter(new Locator.FilterOptions().setHasText(Pattern.compile(old + "\\s*became leader")))
                .first()
                .getByRole(AriaRole.BUTTON)
                .click();
        assertThat(node).hasAttribute("aria-label", Pattern.compile(old + ": leader, term \\d+"));
        button(page, "Live").click();
        button(page, "Start").click();
        assertThat(verdict).hasText(HEALTHY);
        button(page, "Partition").click();
        assertThat(verdict).hasText("Degraded, tolerates no failure");
        button(page, "Heal the network").click();

        assertThat(verdict).hasText(HEALTHY);
    }
}
