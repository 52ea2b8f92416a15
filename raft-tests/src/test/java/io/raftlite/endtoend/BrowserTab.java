package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** A tab of a headless Chromium, driven over <a href="https://www.w3.org/TR/webdriver2/">WebDriver</a>. */
final class BrowserTab implements AutoCloseable {
    static final String ENTER = "\uE007";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final RunningProcess driver;
    private String url;

    BrowserTab(Path directory) throws Exception {
        String chromium = Chromium.find();
        int port = FreePorts.next();
        driver = RunningProcess.start(directory, List.of(Chromium.findDriver(), "--port=" + port));
        url = "http://localhost:" + port + "/session";
        try {
            driver.awaitLine("its start", line -> line.contains("started successfully"));
            // As root, Chromium runs only without its sandbox. It opens no page but ours.
            List<String> flags = List.of("--headless", "--no-sandbox", "--disable-gpu", "--disable-component-update");
            var options = Map.of("goog:chromeOptions", Map.of("binary", chromium, "args", flags));
            JsonElement session = post("", Map.of("capabilities", Map.of("alwaysMatch", options)));
            url += "/" + session.getAsJsonObject().get("sessionId").getAsString();
        } catch (Exception | AssertionError failure) {
            close();
            throw failure;
        }
    }

    void open(String page) throws Exception {
        post("/url", Map.of("url", page));
    }

    /** Sets the width in pixels, and the colour scheme: {@code light} or {@code dark}. */
    void emulate(int width, String scheme) throws Exception {
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
        devTools("Emulation.setScrollbarsHidden", Map.of("hidden", true));
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** Runs a script before those of each page that is opened from now on. */
    void prepare(String script) throws Exception {
        devTools("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
    }

    String evaluate(String expression) throws Exception {
        return post("/execute/sync", Map.of("script", "return String(" + expression + ")", "args", List.of()))
                .getAsString();
    }

    /** Waits until the texts of the visible elements, joined by "|", match the pattern. */
    void awaitText(String selector, String pattern) {
        String texts = "[...document.querySelectorAll(\"" + selector + "\")]"
                + ".filter(one => one.checkVisibility()).map(one => one.textContent).join('|')";
        await(selector)
                .atMost(RunningProcess.LIMIT)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(evaluate(texts)).matches(pattern));
    }

    void type(String selector, String keys) throws Exception {
        JsonElement found = post("/element", Map.of("using", "css selector", "value", selector));
        String id = found.getAsJsonObject().asMap().values().iterator().next().getAsString();
        post("/element/" + id + "/value", Map.of("text", keys));
    }

    /** Leaves a screenshot in {@code raft-tests/target/ui}. */
    void picture(String name) throws Exception {
        String png = devTools("Page.captureScreenshot", Map.of())
                .getAsJsonObject()
                .get("data")
                .getAsString();
        Path pictures = Files.createDirectories(Jars.root().resolve("raft-tests/target/ui"));
        Files.write(pictures.resolve(name), Base64.getDecoder().decode(png));
    }

    private JsonElement devTools(String command, Map<String, ?> parameters) throws Exception {
        return post("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    private JsonElement post(String path, Map<String, ?> body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(RunningProcess.LIMIT)
                .POST(HttpRequest.BodyPublishers.ofString(new Gson().toJson(body)))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s", response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject().get("value");
    }

    @Override
    public void close() {
        ProcessHandle.of(driver.pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .forEach(ProcessHandle::destroyForcibly);
        driver.close();
    }
}
