package io.raftlite.endtoend;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.raftlite.endtoend.Chromium.button;
import static io.raftlite.endtoend.Chromium.laptop;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The prompt for a token, on the pages of a node with two groups. */
@Tag("ui")
@ExtendWith(SkipReason.class)
class TokenPromptBrowserTest {
    @RegisterExtension
    static final Chromium CHROMIUM = new Chromium();

    @TempDir
    Path directory;

    private final String admin = TokenLine.newToken();
    private final String ofOrders = TokenLine.newToken();
    private RealCluster cluster;
    private Page page;

    @BeforeEach
    void start() throws Exception {
        AccessRights limited = new AccessRights("shop", List.of(new AccessRights.Rule(TokenRole.READ, "orders", "")));
        Path tokens = Files.write(
                directory.resolve("tokens"),
                List.of(
                        TokenLine.of(new AccessRights("ops", TokenRole.ADMIN, ""), admin, Optional.empty())
                                .text(),
                        TokenLine.of(limited, ofOrders, Optional.empty()).text()));
        cluster = new RealCluster(directory, 1, "--groups", "--tokens", tokens.toString());
        cluster.startAll().awaitLine("its port", line -> line.contains("listening on"));
        GroupsApi api = new GroupsApi(cluster.url("A"), admin);
        api.create("orders", "A");
        api.create("salaries", "A");
        api.put("salaries", "ann", "secret");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void open(String path) {
        page = CHROMIUM.open(cluster.url("A") + path, laptop());
    }

    private void enter(String token) {
        page.locator("#token-field").fill(token);
        button(page, "Continue").click();
    }

    @Test
    void a_token_that_was_pasted_wrongly_is_explained_and_asked_again() {
        open("/groups/orders/");
        Locator reason = page.locator("#token-reason");

        enter("\u201c" + admin + "\u201d");
        assertThat(reason).containsText("cannot have the character \u201c");
        enter(admin + "\u200b");
        assertThat(reason).containsText("invisible character, here \u2039200B\u203a");
        enter("wrong");
        assertThat(reason).containsText("does not know this token");
        page.evaluate("sessionStorage.setItem('raft-token', '\u201cold\u201d')");
        page.reload();
        enter(" " + admin + " ");

        assertThat(page.locator("h1")).hasText("Healthy, tolerates no failure");
        assertThat(page.locator(".advice")).containsText("the only node is up to date");
    }

    @Test
    void every_page_can_be_left_at_the_prompt_and_leads_back_to_it() {
        for (String path : List.of("/", "/groups/orders/", "/groups/orders/ui/keys.html")) {
            open(path);

            button(page, "Cancel").click();
            button(page, "Enter a token").click();
            page.keyboard().press("Escape");

            assertThat(page.locator("main"))
                    .not()
                    .containsText("does not answer", new LocatorAssertions.ContainsTextOptions().setUseInnerText(true));
            button(page, "Enter a token").click();
            enter(admin);
            assertThat(page.locator("main")).containsText(Pattern.compile("Healthy|The store is empty"));
            assertThat(page.locator("#no-token")).isHidden();
        }
    }

    @Test
    void a_revoked_token_is_not_called_a_failed_node() throws Exception {
        page = CHROMIUM.newPage(laptop());
        page.clock().install();
        page.navigate(cluster.url("A") + "/groups/orders/");
        enter(ofOrders);
        assertThat(page.locator("h1")).containsText("Healthy");
        Path tokens = directory.resolve("tokens");

        Files.write(tokens, Files.readAllLines(tokens).subList(0, 1));

        button(page, "Cancel").click();
        // The page tolerates a lost feed for a second.
        page.clock().runFor(2_000);
        assertThat(page.locator("#gone").isHidden()).isTrue();
        assertThat(page.locator("h1")).hasText("No access to the cluster");
    }

    @Test
    void a_token_for_one_group_clears_what_the_old_one_showed_and_links_to_its_group() {
        Map<String, String> shown = Map.of(
                "/",
                "salaries",
                "/groups/salaries/",
                "became leader",
                "/groups/salaries/ui/keys.html#key=ann",
                "secret");
        LocatorAssertions.ContainsTextOptions visible =
                new LocatorAssertions.ContainsTextOptions().setUseInnerText(true);
        shown.forEach((path, text) -> {
            open(path);
            enter(admin);
            assertThat(page.locator("main")).containsText(text, visible);

            button(page, "Use another token").click();
            enter(ofOrders);

            assertThat(page.locator("#token-reason")).containsText("only in some groups");
            assertThat(page.locator("main")).not().containsText(text, visible);
            page.locator("#token-groups a").click();
            assertThat(page.locator("#group")).hasText("orders");
            assertThat(page.locator("h1")).hasText("Healthy, tolerates no failure");
        });
    }
}
