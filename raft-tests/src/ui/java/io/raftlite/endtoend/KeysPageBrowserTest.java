package io.raftlite.endtoend;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.raftlite.endtoend.Chromium.desktop;
import static io.raftlite.endtoend.Chromium.picture;
import static io.raftlite.endtoend.DashboardBrowserTest.button;
import static io.raftlite.endtoend.DashboardBrowserTest.seriousFindings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.http.AccessRights;
import io.raftlite.node.http.TokenRole;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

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
    void an_edit_shows_a_conflict_and_overwrites_only_on_request() throws Exception {
        start();
        put("motd", "old");
        open("/ui/keys.html#key=motd");
        edit("mine");
        put("motd?ttl=1h", "theirs");

        press("Save");

        assertThat(page.locator("#editor-result")).containsText("Conflict");
        assertThat(page.locator("#theirs")).hasText("theirs");
        assertThat(item("motd").get("value").getAsString()).isEqualTo("theirs");
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
        picture(page, "keys-conflict.png");
        assertThat(seriousFindings(page)).isEmpty();
        save();
        assertThat(page.locator("#value")).hasText("mine");
        assertThat(item("motd").has("ttlMillis")).isTrue();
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
    void a_file_keeps_its_bytes_and_only_the_first_one_asks_to_raise_the_version() throws Exception {
        start();
        Path file = Files.write(directory.resolve("file"), new byte[] {0x1f, (byte) 0x8b, 0, '\r', '\n', -1});
        open("/ui/keys.html");
        press("New key");
        page.locator("#name").fill("archive");
        page.locator("#file").setInputFiles(file);
        assertThat(page.locator("#format")).hasValue("base64");

        press("Save");

        assertThat(page.locator("#rise")).isFocused();
        assertThat(send("GET", "kv?count=true", "").get("count").getAsInt()).isZero();
        page.keyboard().press("Space");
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
        page.locator("#removal-yes").click();
        assertThat(page.locator("#removal-result")).containsText("Nothing is deleted yet");
        page.locator("#removal-rise").check();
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
        await().atMost(RunningProcess.LIMIT).untilAsserted(() -> assertThat(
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
        assertThat(page.locator("main button:visible"))
                .hasText(new String[] {"Use another token", "Export", "Download", "Copy"});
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
