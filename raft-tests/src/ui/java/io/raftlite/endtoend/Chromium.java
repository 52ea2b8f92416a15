package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs the installed Chromium for the tests of a class, and skips them if there is none. A test fails if one of its pages has thrown an
 * error, opened a dialog, or violated its content security policy. A page that asks before it is left stays open.
 */
final class Chromium implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome", "chrome");

    private final List<String> errors = new ArrayList<>();
    private Playwright playwright;
    private Browser browser;

    /** Launches before the first test, not before all, because {@link SkipReason} hears only of single tests. */
    @Override
    public void beforeEach(ExtensionContext context) {
        errors.clear();
        if (playwright != null) {
            return;
        }
        Path executable = find();
        PlaywrightAssertions.setDefaultAssertionTimeout((double) RunningProcess.LIMIT.toMillis());
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        // As root, Chromium runs only without its sandbox. It opens no page but ours. It refuses one of the free ports
        // that a test may get.
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(executable)
                        .setArgs(List.of("--no-sandbox", "--explicitly-allowed-ports=10080")));
    }

    private static Path find() {
        Optional<Path> found = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .flatMap(path -> NAMES.stream().map(name -> Path.of(path, name)))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), "skipped, for there is none of " + NAMES + " on the PATH");
        return found.orElseThrow();
    }

    static Browser.NewContextOptions desktop() {
        return new Browser.NewContextOptions().setViewportSize(1280, 800);
    }

    /** What a browser's own bars leave of a screen of 1366 by 768 pixels. */
    static Browser.NewContextOptions laptop() {
        return new Browser.NewContextOptions().setViewportSize(1366, 650);
    }

    static Browser.NewContextOptions phone() {
        return new Browser.NewContextOptions().setViewportSize(390, 844);
    }

    /** Returns an empty page, which shares no storage with others. */
    Page newPage(Browser.NewContextOptions options) {
        Page page = browser.newContext(options).newPage();
        page.setDefaultTimeout((double) RunningProcess.LIMIT.toMillis());
        // Without a graphics card, sixty frames a second would take a processor from the nodes.
        page.addInitScript("requestAnimationFrame = draw => setTimeout(() => draw(performance.now()), 125)");
        page.onPageError(errors::add);
        page.onDialog(dialog -> {
            if (!dialog.type().equals("beforeunload")) {
                errors.add("a dialog: " + dialog.message());
            }
            dialog.dismiss();
        });
        page.onConsoleMessage(message -> {
            if (message.text().contains("Content Security Policy")) {
                errors.add(message.text());
            }
        });
        return page;
    }

    Page open(String url, Browser.NewContextOptions options) {
        Page page = newPage(options);
        page.navigate(url);
        return page;
    }

    static Locator button(Page page, String name) {
        return page.getByRole(
                AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    /** Leaves a screenshot in {@code raft-tests/target/ui}; the manual shows some of them. */
    static void picture(Page page, String name) {
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(Jars.root().resolve("raft-tests/target/ui").resolve(name)));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (browser != null) {
            browser.contexts().forEach(BrowserContext::close);
        }
        assertThat(errors).as("errors of the pages").isEmpty();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (playwright != null) {
            playwright.close();
        }
    }
}
