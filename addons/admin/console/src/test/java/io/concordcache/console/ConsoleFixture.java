package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.admin.AdminServer;
import io.concordcache.admin.AdminSettings;
import io.concordcache.admin.CacheText;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemberUsage;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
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
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members, the admin port of one, and its console in headless Chromium. */
@Timeout(300)
abstract class ConsoleFixture {
    static final String CHROMIUM = System.getProperty("console.chromium", "/usr/bin/chromium");

    static final double PATIENCE_MILLIS = 60_000;

    @TempDir
    static Path directory;

    static List<Member> members;
    static LocalCluster cluster;
    static Path access;
    static AdminServer server;
    static Playwright playwright;
    static Browser browser;

    BrowserContext context;
    Page page;
    final List<String> complaints = Collections.synchronizedList(new ArrayList<>());

    @BeforeAll
    static void start() throws Exception {
        assertThat(Path.of(CHROMIUM))
                .as("Chromium, of Debian's package chromium or where -Dconsole.chromium says")
                .exists();
        members = LocalCluster.freeMembers("a", "b", "c");
        cluster = LocalCluster.start(members);
        access = directory.resolve("access");
        Files.writeString(
                access,
                "token anna read,write,admin *\nsha256 anna " + sha256("boss-token")
                        + "\ntoken rita read *\nsha256 rita " + sha256("look-token")
                        + "\ntoken sam read hibernate:stock\nsha256 sam " + sha256("stock-token") + "\n");
        server = AdminServer.start(cluster.store("a"), AdminSettings.of(anyPort(), null, access));
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MILLIS);
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(Path.of(CHROMIUM))
                        .setArgs(List.of("--no-sandbox", "--disable-gpu"))
                        .setTimeout(PATIENCE_MILLIS));
    }

    static InetSocketAddress anyPort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    static String sha256(String text) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    @AfterAll
    static void stop() {
        if (playwright != null) {
            playwright.close();
        }
        if (server != null) {
            server.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void open() {
        open(ColorScheme.LIGHT, 1280, 900);
    }

    void open(ColorScheme scheme, int width, int height) {
        open(server.url(), scheme, width, height);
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
        page.navigate(url);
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

    static long cache(String name, long entries) {
        MemberStore store = cluster.store("a");
        long id = store.execute(new Command.CreateCache(CacheText.definition(name, 100_000L, null, null)))
                .afterVersion();
        var cleared = store.execute(new Command.Clear(id));
        assertThat(cleared.held()).isTrue();
        for (int i = 0; i < entries; i++) {
            var unused = store.execute(new Command.Write(
                    id,
                    EntryText.key(EntryText.KeyType.STRING, name + "-" + i),
                    Condition.ANY,
                    new Mutation.Put(EntryText.value("value <b>" + i + "</b>"), Expiry.after(600_000))));
        }
        return id;
    }

    static void readAsClient(String name, int hits, int misses) {
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(members.get(0))))) {
            long id = client.cache(name).id();
            for (int i = 0; i < hits + misses; i++) {
                var unused = client.get(
                        id,
                        EntryText.key(EntryText.KeyType.STRING, i < hits ? name + "-0" : "none-" + i),
                        ReadLevel.EVENTUAL);
            }
        }
    }

    /** Returns once a client has reported this use of a region to the second member. */
    void useRegion(String region, RegionUse use, RoleUse... roles) {
        String name = CacheDefinition.nameOfRegion(region);
        assertThat(cache(name, 40)).isPositive();
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(members.get(1))))) {
            RoleUses.of(client).add(() -> List.of(roles)).close();
            var unused = client.countUse(name, () -> new CacheUse(use));
            page.waitForCondition(() -> cluster.store("a").admin().status().members().stream()
                    .anyMatch(member -> use.equals(member.regions().get(name))));
            // Roles follow in a report of their own, which closing the client could cut off.
            MemberUsage.Source source = (MemberUsage.Source) cluster.store("a").admin();
            page.waitForCondition(() -> source.usage().values().stream()
                    .anyMatch(usage -> usage != null && usage.roles().containsAll(List.of(roles))));
        }
    }

    Locator row(String table, String text) {
        return page.locator("#" + table + " tr", new Page.LocatorOptions().setHasText(text));
    }

    static Locator button(Locator in, String name) {
        return in.getByRole(
                AriaRole.BUTTON, new Locator.GetByRoleOptions().setName(name).setExact(true));
    }

    /** Only the leader measures log latency. */
    void makeThisMemberLeader() {
        within(page.locator("#member-rows .role-leader")).hasCount(1);
        Locator first = row("member-rows", members.get(0).address());
        if (!first.locator(".role-leader").isVisible()) {
            button(first, "Make leader").click();
            button(page.locator("#confirm"), "Continue").click();
        }
        within(page.locator("#health")).hasText(Pattern.compile("healthy, leader a for .*"));
    }
}
