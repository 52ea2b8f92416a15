package io.raftlite.endtoend;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.raftlite.endtoend.Chromium.button;
import static io.raftlite.endtoend.Chromium.desktop;
import static io.raftlite.endtoend.Chromium.picture;
import static io.raftlite.endtoend.DashboardBrowserTest.seriousFindings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the page of the keys in a headless Chromium, and checks through the API what it has written. */
@Tag("ui")
@ExtendWith(SkipReason.class)
class KeysPageBrowserTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @RegisterExtension
    static final Chromium CHROMIUM = new Chromium();

    private final String admin = TokenLine.newToken();

    @TempDir
    Path directory;

    private RealCluster cluster;
    private String store;
    private boolean hasTokens;
    private Page page;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void start(String... options) throws InterruptedException {
        cluster = new RealCluster(directory, 1, options);
        cluster.startAll().awaitLine("a leader", line -> line.contains("became leader"));
        cluster.process("A").awaitLine("its port", line -> line.contains("listening on"));
        store = cluster.url("A");
    }

    private void open(String path) {
        page = CHROMIUM.open(store + path, desktop());
    }

    /** Sends a request that must succeed. */
    private JsonObject send(String method, String path, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(store + "/api/v1/" + path))
                .timeout(RunningProcess.LIMIT)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (path.startsWith("locks/")) {
            request.header("Idempotency-Key", UUID.randomUUID().toString());
        }
        if (hasTokens) {
            request.header("Authorization", "Bearer " + admin);
        }
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private void put(String key, String value) throws Exception {
        send("PUT", "kv/" + key, value);
    }

    private JsonObject item(String key) throws Exception {
        return send("GET", "kv/" + key + "?binary=true", "");
    }

    private String lease() throws Exception {
        return send("POST", "leases", "{\"ttl\":\"1h\"}").get("lease").getAsString();
    }

    private Locator names() {
        return page.locator("#key-rows a");
    }

    private void follow(String name) {
        names().getByText(name, new Locator.GetByTextOptions().setExact(true))
                .locator("..")
                .press("Enter");
    }

    private void press(String name) {
        button(page, name).press("Enter");
    }

    private void edit(String text) {
        press("Edit");
        page.locator("#text").fill(text);
    }

    private void save() {
        page.locator("#save").press("Enter");
        assertThat(page.locator("#editor")).isHidden();
    }

    @Test
    void folders_keys_and_locks_are_live_and_accessible_in_every_layout() throws Exception {
        start();
        put("shop/config/db", "postgres://db:5432/shop");
        put("shop/flags/checkout", "on");
        put("shop/limits.json?ttl=2h", "{\n  \"requestsPerSecond\": 500,\n  \"burst\": 50\n}\n");
        put("shop/motd", "Welcome");
        String first = lease();
        send("POST", "locks/shop/nightly?lease=" + first, "worker-1");
        send("POST", "locks/shop/nightly?lease=" + lease(), "worker-2");
        open("/");

        page.locator("#pages").getByText("Keys").click();
        follow("shop/");
        follow("limits.json");

        assertThat(names()).hasText(new String[] {"config/", "flags/", "limits.json", "motd", "nightly/"});
        assertThat(page.locator("#value")).containsText("\"burst\": 50");
        assertThat(page.locator("#key-expiry")).hasText(Pattern.compile("in (1 h 5\\d|2 h 0) min"));
        Locator waiters = page.locator("#lock-list ol li");
        assertThat(waiters).containsText(new String[] {"holdsworker-1", "waitsworker-2"});
        picture(page, "keys.png");
        assertThat(seriousFindings(page)).isEmpty();
        send("DELETE", "leases/" + first, "");
        put("shop/limits.json", "{}");
        assertThat(waiters).containsText(new String[] {"holdsworker-2"});
        assertThat(page.locator("#value")).hasText("{}");
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
        page.setViewportSize(390, 844);
        picture(page, "keys-phone.png");
        assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
        assertThat(seriousFindings(page)).isEmpty();
        cluster.process("A").kill();
        assertThat(page.locator("#trouble")).containsText("does not answer");
    }

    @Test
    void all_holders_of_permits_hold_and_the_first_of_their_queue_waits() throws Exception {
        start();
        for (String holder : List.of("reader-1", "reader-2")) {
            send("POST", "locks/reports/held-by?lease=" + lease(), holder);
        }
        send("POST", "locks/reports?lease=" + lease(), "writer");

        open("/ui/keys.html");

        assertThat(page.locator("#lock-list a")).hasText("reports");
        assertThat(page.locator("#lock-list ol li"))
                .containsText(new String[] {"holdsreader-1", "holdsreader-2", "waitswriter"});
    }

    @Test
    void the_editor_fills_the_window_and_opens_at_the_start_of_unwrapped_lines() throws Exception {
        start();
        put("app.yml", "# " + "a long line ".repeat(30) + "\n" + "server:\n  port: 8080\n  threads: 16\n".repeat(15));
        page = CHROMIUM.open(store + "/ui/keys.html#key=app.yml", Chromium.laptop());
        Locator text = page.locator("#text");
        press("Edit");
        text.evaluate("text => text.scrollTo(500, 500)");
        text.press("Escape");

        press("Edit");

        picture(page, "keys-editor.png");
        assertThat(text.evaluate("text => [text.selectionEnd, text.scrollTop, text.scrollLeft, text.wrap]"))
                .isEqualTo(List.of(0, 0, 0, "off"));
        assertThat((int) text.evaluate(
                        "text => Math.floor(text.clientHeight / parseFloat(getComputedStyle(text).lineHeight))"))
                .isGreaterThanOrEqualTo(30);
        page.setViewportSize(390, 844);
        picture(page, "keys-editor-phone.png");
        assertThat(page.locator("#save")).isInViewport();
    }

    @Test
    void a_draft_is_discarded_only_on_request() throws Exception {
        start();
        put("motd", "old");
        Path file = Files.writeString(directory.resolve("file"), "from a file");
        open("/ui/keys.html#key=motd");
        Locator text = page.locator("#text");
        edit("mine");
        List<Runnable> ways = List.of(
                () -> text.press("Escape"),
                () -> press("Cancel"),
                () -> page.locator("#file").setInputFiles(file),
                // A browser does this after a repeated Escape.
                () -> page.locator("#editor").evaluate("editor => editor.close()"));

        for (Runnable way : ways) {
            way.run();
            button(page, "Keep editing").click();
            assertThat(text).isVisible();
            assertThat(text).hasValue("mine");
        }

        for (int i = 0; i < 5; i++) {
            page.keyboard().press("Escape");
        }
        assertThat(text).isVisible();
        assertThat(text).hasValue("mine");
        // An Escape has no effect while the editor is about to open again.
        // So the last one may have opened or closed the question.
        if (button(page, "Keep editing").isVisible()) {
            button(page, "Keep editing").click();
        }
        List<String> questions = new ArrayList<>();
        page.onDialog(dialog -> questions.add(dialog.type()));
        page.evaluate("location.reload()");
        page.waitForCondition(() -> questions.contains("beforeunload"));
        page.locator("#file").setInputFiles(file);
        button(page, "Discard").click();
        assertThat(text).hasValue("from a file");
        text.fill("old");
        page.locator("#ttl").fill("1h");
        press("Cancel");
        button(page, "Discard").click();
        assertThat(text).isHidden();
        press("New key");
        page.locator("#name").fill("other");
        press("Cancel");
        button(page, "Keep editing").click();
        page.route("**/txn*", unanswered -> {});
        press("Save");
        assertThat(text).not().isEditable();
    }

    @Test
    void different_keys_look_different() throws Exception {
        start();
        String end = "x".repeat(201);
        List<String> keys = List.of(
                "data",
                "data ",
                " data",
                "data /x",
                "data\u00a0",
                "data\ufe0f",
                "data\u3164",
                "data\udb40\udc20",
                "data\u203920\u203a",
                "d\u0430ta",
                "a b",
                "a  b",
                "Z\u00fcrich",
                "Zu\u0308rich",
                "\u0434\u0430",
                end + 1 + end,
                end + 2 + end);
        send(
                "POST",
                "txn",
                new Gson()
                        .toJson(Map.of(
                                "then",
                                keys.stream()
                                        .map(key -> Map.of("set", key, "value", "v"))
                                        .toList())));

        open("/ui/keys.html#key=data%20");

        assertThat(names()).hasCount(keys.size());
        picture(page, "keys-names.png");
        assertThat(names().allTextContents())
                .map(name -> name.replace('\u2039', '<').replace('\u203a', '>'))
                .doesNotHaveDuplicates()
                .contains(
                        "data",
                        "data<20>",
                        "<20>data",
                        "data<20>/",
                        "data<A0>",
                        "data<FE0F>",
                        "data<3164>",
                        "data<E0020>")
                .contains("d<430>ta", "a b", "a<20><20>b", "Z\u00fcrich", "Zu<308>rich", "\u0434\u0430");
        assertThat(page.locator("#key-name")).hasText("data\u203920\u203a");
        press("Delete");
        assertThat(page.locator("#removal-title")).hasText("Delete data\u203920\u203a?");
        press("Cancel");
        press("New key");
        page.locator("#name").fill("new ");
        assertThat(page.locator("#name-note")).containsText("new\u203920\u203a");
    }

    @Test
    void deleting_a_folder_names_its_locks_also_behind_many_leased_keys() throws Exception {
        start();
        String lease = lease();
        List<Map<String, String>> steps = IntStream.range(0, 1_000)
                .mapToObj(i -> Map.of("set", "shop/carts/" + i, "value", "v", "lease", lease))
                .toList();
        send("POST", "txn", new Gson().toJson(Map.of("then", steps)));
        send("POST", "locks/shop/nightly?lease=" + lease(), "worker-1");
        send("POST", "locks/shop/nightly?lease=" + lease(), "worker-2");
        send("POST", "locks/shop/reports/held-by?lease=" + lease(), "reader");
        send("POST", "locks/shopping?lease=" + lease(), "other");
        open("/ui/keys.html#folder=shop/");

        press("Delete folder");

        assertThat(page.locator("#removal-locks li"))
                .hasText(new String[] {"shop/nightly held by worker-1", "shop/reports held by reader"});
        picture(page, "keys-delete.png");
        assertThat(seriousFindings(page)).isEmpty();
    }

    @Test
    @Tag("smoke")
    void a_double_click_overwrites_nothing_and_the_other_value_is_shown_whole() throws Exception {
        start();
        put("motd?ttl=1h", "old");
        page = CHROMIUM.open(store + "/ui/keys.html#key=motd", Chromium.laptop());
        edit("mine");
        page.locator("#forever").click();
        String theirs = "theirs ".repeat(2_000) + "end";
        put("motd?ttl=1h", theirs);
        Locator result = page.locator("#editor-result");

        page.locator("#save").click();
        assertThat(result).containsText("Conflict");
        page.locator("#save").dblclick();

        assertThat(result).containsText("Tick the box");
        assertThat(page.locator("#theirs")).hasText(theirs);
        assertThat(item("motd").get("value").getAsString()).isEqualTo(theirs);
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
        picture(page, "keys-conflict.png");
        assertThat(seriousFindings(page)).isEmpty();
        page.locator("#overwrite").click();
        page.locator("#save").click();
        assertThat(page.locator("#value")).hasText("mine");
        assertThat(item("motd").has("ttlMillis")).isFalse();
    }

    @Test
    void the_agreement_to_overwrite_holds_for_one_version_and_keeps_its_ttl() throws Exception {
        start();
        put("motd", "old");
        open("/ui/keys.html#key=motd");
        edit("mine");
        put("motd", "first");
        button(page, "Save").click();
        page.locator("#overwrite").click();
        put("motd?ttl=1h", "second");

        button(page, "Save").click();

        assertThat(page.locator("#theirs")).hasText("second");
        assertThat(page.locator("#overwrite")).not().isChecked();
        page.locator("#overwrite").click();
        save();
        assertThat(item("motd").has("ttlMillis")).isTrue();
    }

    @Test
    void a_key_of_a_group_that_was_created_again_is_another_key_whatever_its_version() throws Exception {
        start("--groups");
        GroupsApi api = new GroupsApi(store, admin);
        api.create("orders", "A");
        long version = api.put("orders", "motd", "old");
        open("/groups/orders/ui/keys.html#key=motd");
        edit("mine");
        // A tab in the background does not poll.
        page.evaluate("Object.defineProperty(document, 'hidden', {value: true, configurable: true})");
        api.delete("orders");
        api.create("orders", "A");
        assertThat(api.put("orders", "motd", "new")).isEqualTo(version);

        page.evaluate("delete document.hidden; document.dispatchEvent(new Event('visibilitychange'))");
        button(page, "Save").click();

        assertThat(page.locator("#editor-result")).containsText("The group was replaced");
        assertThat(page.locator("#theirs")).hasText("new");
        assertThat(page.locator("#value")).hasText("new");
    }

    @Test
    void a_folder_that_has_grown_is_deleted_only_after_another_question() throws Exception {
        start();
        put("shop/a", "1");
        open("/ui/keys.html#folder=shop/");
        askToDeleteOneKey();
        put("shop/b", "2");

        page.locator("#removal-yes").click();

        assertThat(page.locator("#removal-result")).containsText("Nothing was deleted");
        assertThat(page.locator("#removal-effect")).containsText("now 2 keys");
        // The second click of a double click, after the first has had its answer.
        page.locator("#removal-yes").dispatchEvent("click", Map.of("detail", 2));
        assertThat(page.locator("#removal-result")).containsText("Nothing was deleted");
        assertThat(item("shop/b").get("value").getAsString()).isEqualTo("2");
        page.locator("#removal-yes").click();
        assertThat(page.locator("#done")).hasText("Deleted 2 keys in shop/.");
    }

    @Test
    void a_folder_in_which_one_key_has_replaced_another_is_asked_about_again() throws Exception {
        start();
        put("shop/a", "1");
        open("/ui/keys.html#folder=shop/");
        askToDeleteOneKey();
        send("DELETE", "kv/shop/a", "");
        put("shop/b", "2");

        page.locator("#removal-yes").click();

        assertThat(page.locator("#removal-result")).containsText("Nothing was deleted");
    }

    private void askToDeleteOneKey() {
        button(page, "Delete folder").click();
        assertThat(page.locator("#removal-effect")).containsText("now 1 key,");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_folder_of_a_group_that_was_created_again_is_not_deleted(boolean isAskedAgain) throws Exception {
        start("--groups");
        GroupsApi api = new GroupsApi(store, admin);
        api.create("orders", "A");
        api.put("orders", "shop/a", "old");
        open("/groups/orders/ui/keys.html#folder=shop/");
        askToDeleteOneKey();
        if (isAskedAgain) {
            api.put("orders", "shop/a", "changed");
            page.locator("#removal-yes").click();
            assertThat(page.locator("#removal-result")).containsText("Nothing was deleted");
        }
        api.delete("orders");
        api.create("orders", "A");
        api.put("orders", "shop/b", "new");

        page.locator("#removal-yes").click();

        assertThat(page.locator("#removal-result")).containsText("The store was replaced");
        assertThat(names()).hasText("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancel_keeps_a_folder_while_its_keys_are_counted_again(boolean hasGrown) throws Exception {
        start();
        put("shop/a", "1");
        open("/ui/keys.html#folder=shop/");
        askToDeleteOneKey();
        put(hasGrown ? "shop/b" : "other", "2");
        page.route(Pattern.compile("count=true"), held -> {});
        page.locator("#removal-yes").click();
        assertThat(page.locator("#removal-result")).containsText("Deleting");

        page.locator("#removal-no").click();
        page.unrouteAll();

        assertThat(page.locator("#removal-yes")).not().hasAttribute("aria-disabled", "true");
        assertThat(page.locator("#removal")).isHidden();
        assertThat(item("shop/a").get("value").getAsString()).isEqualTo("1");
    }

    @Test
    void a_save_whose_response_a_proxy_has_lost_is_called_unknown() throws Exception {
        start();
        put("motd", "old");
        open("/ui/keys.html#key=motd");
        edit("mine");
        List<Route> held = new ArrayList<>();
        page.route("**/txn*", held::add);

        button(page, "Save").click();

        assertThat(page.locator("#editor-result")).containsText("Saving");
        page.waitForCondition(() -> !held.isEmpty());
        held.getFirst().fulfill(new Route.FulfillOptions().setStatus(504).setBody("<h1>Gateway Timeout</h1>"));
        assertThat(page.locator("#editor-result")).containsText("The outcome is unknown");
    }

    @Test
    void an_edit_keeps_line_ends_and_the_ttl_and_asks_before_it_leaves_a_lease() throws Exception {
        start();
        put("dos?ttl=300d", "a\r\nb\r\n");
        put("mixed", "\ufeffa\r\nb\nc\r");
        put("leased?lease=" + lease(), "x");
        open("/ui/keys.html#key=dos");

        edit("a\nb\nc\n");
        save();
        follow("mixed");
        assertThat(page.locator("#value")).containsText("FEFF");
        press("Edit");
        assertThat(page.locator("#text")).hasValue("\"\\ufeffa\\r\\nb\\nc\\r\"");
        save();
        follow("leased");
        assertThat(page.locator("#key-expiry")).hasText("with its lease");
        edit("y");
        press("Save");

        assertThat(page.locator("#editor-result")).containsText("Nothing is saved yet");
        assertThat(item("leased").has("leased")).isTrue();
        assertThat(item("dos").get("value").getAsString()).isEqualTo("a\r\nb\r\nc\r\n");
        assertThat(item("dos").get("ttlMillis").getAsLong()).isGreaterThan(299 * 86_400_000L);
        assertThat(item("mixed").get("value").getAsString()).isEqualTo("\ufeffa\r\nb\nc\r");
        page.keyboard().press("Space");
        save();
        assertThat(page.locator("#key-expiry")).hasText("never");
    }

    @Test
    void a_document_that_was_typed_as_escaped_text_is_kept_when_text_is_chosen() throws Exception {
        start();
        open("/ui/keys.html");
        press("New key");
        page.locator("#name").fill("settings");
        page.locator("#format").selectOption("json");
        page.locator("#text").fill("{\"limit\": 7}");
        press("Save");
        assertThat(page.locator("#editor-result")).containsText("choose Text");

        page.locator("#format").selectOption("text");
        save();

        assertThat(item("settings").get("value").getAsString()).isEqualTo("{\"limit\": 7}");
    }

    @Test
    void a_file_keeps_its_bytes_and_only_the_first_one_asks_to_raise_the_version() throws Exception {
        start();
        Path file = Files.write(directory.resolve("file"), new byte[] {0x1f, (byte) 0x8b, 0, '\r', '\n', -1});
        open("/ui/keys.html");
        press("New key");
        page.locator("#name").fill("archive");
        page.locator("#file").setInputFiles(file);
        assertThat(page.locator("#format")).hasValue("base64");

        save();
        assertThat(page.locator("#value")).containsText("1f 8b 00 0d 0a ff");
        assertThat(page.waitForDownload(() -> press("Download")).path()).hasSameBinaryContentAs(file);
        press("New key");
        page.locator("#name").fill("a b=+%#&/..");
        save();
        assertThat(page.locator("#key-name")).hasText("a b=+%#&/..");
        assertThat(names()).hasText(new String[] {".."});
    }

    @Test
    void a_key_with_a_line_break_is_deleted_only_in_the_version_that_was_shown() throws Exception {
        start();
        String set = "{\"then\":[{\"set\":\"<b>\\n\",\"value\":\"<i>\"}]}";
        send("POST", "txn", set);
        open("/ui/keys.html");
        follow("<b>\u21b5");
        press("Delete");
        String version = send("POST", "txn", set).get("index").getAsString();

        page.locator("#removal-yes").click();

        assertThat(page.locator("#removal-result")).containsText("Conflict");
        page.keyboard().press("Escape");
        assertThat(page.locator("#key-version")).hasText(version);
        press("Delete");
        page.locator("#removal-yes").click();
        assertThat(page.locator("#keys-note")).hasText("The store is empty.");
    }

    @Test
    void a_large_folder_is_paged_without_values_and_can_be_exported_and_deleted() throws Exception {
        start();
        for (int from = 0; from < 21_000; from += 1_000) {
            String steps = IntStream.range(from, from + 1_000)
                    .mapToObj(i -> "{\"set\":\"big/" + (100_000 + i) + "\",\"value\":\"v\"}")
                    .collect(Collectors.joining(","));
            send("POST", "txn", "{\"then\":[" + steps + "]}");
        }
        send("POST", "locks/job?lease=" + lease(), "worker");
        open("/ui/keys.html");
        List<String> listings = new ArrayList<>();
        press("Search for locks");
        assertThat(page.locator("#lock-list")).containsText("holdsworker");
        follow("big/");
        assertThat(names()).hasCount(50);
        page.onRequest(request -> listings.add(request.url()));

        press("Next");

        assertThat(names().first()).hasText("100050");
        assertThat(page.locator("#count")).hasText("21,000 keys.");
        assertThat(listings)
                .filteredOn(url -> url.contains("/kv"))
                .isNotEmpty()
                .allMatch(url -> url.matches(".*(keys|count)=true.*") && !url.contains("leased"));
        page.locator("#filter").fill("12099");
        assertThat(names()).hasCount(10);
        page.locator("#filter").fill("");
        assertThat(Files.readString(page.waitForDownload(() -> press("Export")).path()))
                .contains("big/100000", "big/120999");
        press("Delete folder");
        assertThat(page.locator("#removal-effect")).containsText("21,000 keys");
        assertThat(page.locator("#removal-locks")).isHidden();
        page.locator("#removal-yes").click();
        assertThat(page.locator("#done")).hasText("Deleted 21,000 keys in big/.");
        assertThat(names()).hasText(new String[] {"job/"});
    }

    @Test
    void the_page_of_a_group_offers_only_what_the_token_allows() throws Exception {
        String reader = TokenLine.newToken();
        String writer = TokenLine.newToken();
        Path tokens = Files.write(
                directory.resolve("tokens"),
                List.of(
                        line("admin", TokenRole.ADMIN, "", admin),
                        line("reader", TokenRole.READ, "", reader),
                        line("writer", TokenRole.WRITE, "app/", writer)));
        hasTokens = true;
        start("--groups", "--tokens", tokens.toString());
        await().atMost(RunningProcess.LIMIT)
                .untilAsserted(() -> assertThat(
                                send("PUT", "groups/orders", "{\"on\":[\"A\"]}").toString())
                        .contains("\"done\":true"));
        store += "/groups/orders";
        await().atMost(RunningProcess.LIMIT).untilAsserted(() -> put("app/x", "1"));
        put("other", "2");
        open("/");

        signIn(reader);
        page.locator("#pages").getByText("Keys").click();
        follow("other");

        assertThat(page.locator("#value")).hasText("2");
        assertThat(page.locator("#group")).hasText("orders");
        assertThat(page.locator("main button:visible")).hasText(new String[] {"Export", "Download", "Copy"});
        press("Use another token");
        signIn(writer);
        assertThat(names()).hasText(new String[] {"app/"});
        assertThat(page.locator("#key-note")).containsText("cannot read this key");
        follow("app/");
        follow("x");
        edit("3");
        save();
        assertThat(item("app/x").get("value").getAsString()).isEqualTo("3");
    }

    private static String line(String name, TokenRole role, String prefix, String token) {
        return TokenLine.of(new AccessRights(name, role, prefix), token, Optional.empty())
                .text();
    }

    private void signIn(String token) {
        page.locator("#token-field").fill(token);
        page.keyboard().press("Enter");
    }
}
