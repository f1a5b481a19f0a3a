package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Headless Chromium, an access file, and the steps that all browser tests share. A test fails if its page has a script error. */
@Timeout(300)
abstract class BrowserFixture {
    static final String CHROMIUM = System.getProperty("console.chromium", "/usr/bin/chromium");
    static final double PATIENCE_MILLIS = Integer.getInteger("console.patience", 60_000);
    static final int DESKTOP = 1280;
    static final int PHONE = 390;

    @TempDir
    static Path directory;

    static Path access;
    static Playwright playwright;
    static Browser browser;

    BrowserContext context;
    Page page;
    final List<String> complaints = Collections.synchronizedList(new ArrayList<>());

    @BeforeAll
    static void startBrowser() throws Exception {
        assertThat(Path.of(CHROMIUM))
                .as("Chromium, of Debian's package chromium or where -Dconsole.chromium says")
                .exists();
        access = directory.resolve("access");
        Files.writeString(
                access,
                "token anna read,write,admin *\nsha256 anna " + sha256("boss-token")
                        + "\ntoken rita read *\nsha256 rita " + sha256("look-token")
                        + "\ntoken sam read hibernate:stock\nsha256 sam " + sha256("stock-token") + "\n");
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MILLIS);
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(Path.of(CHROMIUM))
                        .setArgs(List.of("--disable-gpu"))
                        .setTimeout(60_000));
    }

    @AfterAll
    static void stopBrowser() {
        if (playwright != null) {
            playwright.close();
        }
    }

    static InetSocketAddress anyPort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    static String sha256(String text) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    void open(String url, ColorScheme scheme, int width, int height) {
        if (context != null) {
            context.close();
        }
        context = browser.newContext(new Browser.NewContextOptions()
                .setColorScheme(scheme)
                .setViewportSize(width, height)
                .setIgnoreHTTPSErrors(true));
        context.setDefaultTimeout(PATIENCE_MILLIS);
        page = context.newPage();
        page.onPageError(complaints::add);
        page.onConsoleMessage(message -> {
            // Chromium itself logs responses such as 401 and failed requests, which the page reports too.
            if (message.type().equals("error")
                    && !message.text().startsWith("Failed to load resource: the server responded")
                    && !message.text().startsWith("Failed to load resource: net::ERR_")) {
                complaints.add(message.text());
            }
        });
        page.onRequest(request -> {
            if (!request.url().startsWith(url)) {
                complaints.add("it asked for " + request.url());
            }
        });
        page.navigate(url, new Page.NavigateOptions().setTimeout(60_000));
    }

    @AfterEach
    void assertNoPageErrors() {
        context.close();
        assertThat(complaints).isEmpty();
    }

    void signIn(String token) {
        Locator dialog = page.locator("#ask-token");
        within(dialog).isVisible();
        dialog.locator("input").fill(token);
        page.keyboard().press("Enter");
        within(page.locator("#me")).hasText(Pattern.compile("token (anna|rita|sam)"));
    }

    static LocatorAssertions within(Locator locator) {
        return PlaywrightAssertions.assertThat(locator);
    }

    Locator row(String table, String text) {
        return page.locator("#" + table + " tr", new Page.LocatorOptions().setHasText(text));
    }

    static Locator button(Locator in, String name) {
        return in.getByRole(
                AriaRole.BUTTON, new Locator.GetByRoleOptions().setName(name).setExact(true));
    }

    static Locator cell(Locator row, String head) {
        return row.locator("td[data-label='" + head + "']");
    }

    void confirm() {
        button(page.locator("#confirm"), "Continue").click();
    }

    static void assertInView(Locator locator) {
        within(locator).isInViewport(new IsInViewportOptions().setRatio(0.99));
    }

    void assertNoOverflow(String selector) {
        assertThat(page.locator(selector)
                        .evaluateAll("all => all.filter(each => each.scrollWidth > each.clientWidth)"
                                + ".map(each => each.outerHTML.slice(0, 200))"))
                .as("overflow at a width of %d", page.viewportSize().width)
                .isEqualTo(List.of());
    }

    /** Returns after the console's next poll, by which time it has handled earlier responses. */
    void awaitPoll() {
        page.waitForResponse("**/v1/usage", () -> {});
    }

    /**
     * Runs the trigger, and lets the server answer the first matching request, but keeps the response from the page.
     *
     * @return delivers the response
     */
    Runnable delayResponse(Predicate<Request> matches, Runnable trigger) {
        List<Route> held = new ArrayList<>();
        page.route("**/v1/**", route -> {
            if (held.isEmpty() && matches.test(route.request())) {
                held.add(route);
            } else {
                route.fallback();
            }
        });
        trigger.run();
        page.waitForCondition(() -> !held.isEmpty());
        APIResponse response = held.get(0).fetch();
        return () -> held.get(0).fulfill(new Route.FulfillOptions().setResponse(response));
    }
}
