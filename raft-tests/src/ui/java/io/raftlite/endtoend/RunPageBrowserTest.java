package io.raftlite.endtoend;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.raftlite.endtoend.Chromium.desktop;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.raftlite.sim.Recording;
import io.raftlite.sim.SimServer;
import io.raftlite.sim.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Opens the HTML page of a run in a headless Chromium. */
@Tag("ui")
@ExtendWith(SkipReason.class)
class RunPageBrowserTest {
    @RegisterExtension
    static final Chromium CHROMIUM = new Chromium();

    @TempDir
    Path directory;

    private Page open(String story, int events) throws IOException {
        Recording recording = new Recording(events);
        Simulation cluster = Simulation.of(3).seed(7).recording(recording).start();
        SimServer leader = cluster.awaitLeader();
        cluster.run(Duration.ofSeconds(5));
        cluster.network().partition(List.of(leader.id()), cluster.othersThan(leader.id()));
        cluster.run(Duration.ofSeconds(5));
        leader.crash();
        Path file = Files.writeString(directory.resolve("run.html"), recording.page(story));
        return CHROMIUM.open(file.toUri().toString(), desktop());
    }

    /** Returns the displayed name, role, term and commit index of each server. */
    private static String shown(Page page) {
        return (String)
                page.locator(".server")
                        .evaluateAll(
                                "all => all.map(({dataset: one}) => [one.server, one.role, one.term, one.commit].join(' ')).join(', ')");
    }

    private static void toggle(Page page, String kind) {
        page.locator("#legend input[value=" + kind + "]").click();
    }

    @Test
    void the_slider_changes_what_the_servers_are_shown_to_be() throws Exception {
        Page page = open("", 5_000);
        assertThat(shown(page)).contains(" leader 2 ", " down 0 0");
        assertThat(page.locator("#clock").textContent()).startsWith("event ");

        page.locator("#slider").fill("0");
        assertThat(shown(page)).isEqualTo("A follower 0 0, B down 0 0, C down 0 0");
        page.locator("#slider").fill("300");

        assertThat(shown(page)).contains(" leader 1 ").doesNotContain("down");
        assertThat(page.locator("#events [aria-current] button")).hasAttribute("data-step", "300");
        assertThat(page.locator("#verdict")).hasText("✓ No promise was broken.");
    }

    @Test
    void arrows_are_drawn_and_can_be_hidden_by_their_kind() throws Exception {
        Page page = open("", 5_000);
        Locator lines = page.locator("#diagram line");
        int all = lines.count();
        assertThat(all).isGreaterThan(500);

        toggle(page, "heartbeat");
        assertThat(lines.count()).isPositive().isLessThan(all);
        toggle(page, "heartbeat");
        assertThat(lines).hasCount(all);
        page.locator("#in").click();

        assertThat(lines.count()).isPositive().isLessThan(all);
    }

    @Test
    void a_partition_is_shaded_and_can_be_hidden() throws Exception {
        Page page = open("", 5_000);
        Locator bands = page.locator("#diagram .band");
        assertThat(bands).hasCount(1);
        assertThat(page.locator("#diagram .harm").first().textContent()).startsWith("cut ");
        assertThat(bands.getAttribute("data-tip")).contains(" | ", " — from ");

        toggle(page, "faults");

        assertThat(bands).hasCount(0);
    }

    @Test
    void a_broken_promise_stands_at_the_top_and_a_short_page_says_what_it_leaves_out() throws Exception {
        Page page = open("log matching: <b>two</b> logs differ\nseed 7", 200);

        Locator verdict = page.locator("#verdict");
        assertThat(verdict.evaluate("verdict => verdict.firstChild.textContent"))
                .isEqualTo("✗ log matching: <b>two</b> logs differ");
        assertThat(verdict).hasClass("bad");
        assertThat(page.locator("#extent").textContent()).startsWith("the last 200 of ");
        assertThat(verdict.locator("b")).hasCount(0);
    }
}
