package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.admin.AdminServer;
import io.concordcache.admin.AdminSettings;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.ConcordRelease;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Drives the console in headless Chromium. */
class ConsoleIT extends ConsoleFixture {
    @Test
    void showsTheClusterAndItsCaches() {
        long id = cache("orders", 20);
        assertThat(id).isPositive();
        signIn("boss-token");
        within(page.locator("#health")).hasText(Pattern.compile("healthy, leader [abc] for .*"));
        within(page.locator("#state")).isHidden();
        within(page.locator("#member-rows tr")).hasCount(3);
        within(page.locator("#member-rows .role-leader")).hasCount(1);
        within(cell(row("member-rows", members.get(1).address()), "Release")).hasText(ConcordRelease.VERSION);
        within(page.locator("#feature-level")).hasText("The feature level is " + FeatureLevel.LATEST + ".");
        within(page.locator("#me")).hasText("token anna");
        within(row("cache-rows", "orders").locator("td").nth(1)).hasText("20");
        within(page.locator("#operations polyline").first()).hasAttribute("points", Pattern.compile("\\d.* \\d.*"));
        within(page.locator("#operations polyline").nth(1)).hasAttribute("points", Pattern.compile("\\d.* \\d.*"));
        within(page.locator("#lag polyline")).hasAttribute("points", Pattern.compile("\\d.* \\d.*"));
        assertThat(page.title()).isEqualTo("Concord concord");
        page.reload();
        within(page.locator("#me")).hasText("token anna"); // the token lasts as long as the tab
    }

    @Test
    void theChartsReflectLoad() {
        signIn("boss-token");
        button(row("member-rows", members.get(0).address()), "Remove").waitFor();
        makeThisMemberLeader();
        page.waitForCondition(
                () -> {
                    long id = cache("busy", 40);
                    assertThat(id).isPositive();
                    readAsClient("busy", 10, 0);
                    return Stream.of("operations", "latency")
                            .flatMap(name -> page.locator("#" + name + "-legend span").allTextContents().stream())
                            .allMatch(text -> text.matches(".* [\\d,]*\\.?\\d+") && !text.endsWith(" 0"));
                },
                new Page.WaitForConditionOptions().setTimeout(2 * PATIENCE_MILLIS));
        within(page.locator("#lag-legend")).hasText(Pattern.compile("lag [\\d.,]+"));
    }

    @Test
    void showsTheHitRatio() {
        long id = cache("ratios", 1);
        assertThat(id).isPositive();
        readAsClient("ratios", 3, 1);
        signIn("boss-token");
        within(row("cache-rows", "ratios")).containsText("75.0 %");
        within(row("cache-rows", "ratios")).containsText(Pattern.compile("\\d B"));
        within(row("cache-rows", "ratios")).containsText("100,000");
    }

    @Test
    void showsClientNearCaches() {
        long id = cache("held", 1);
        signIn("boss-token");
        Locator served = page.locator("#client-rows tr").nth(1);
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(members.get(1))));
                EntryReader reader = client.reader(id, new NearBounds(10, Duration.ofSeconds(1)))) {
            page.waitForCondition(() -> {
                var unused = reader.get(EntryText.key(EntryText.KeyType.STRING, "held-0"), ReadLevel.LINEARIZABLE);
                return Stream.of("Connected clients", "Active leases", "Cached keys", "Unacknowledged invalidations")
                        .map(head ->
                                served.locator("td[data-label='" + head + "']").textContent())
                        .toList()
                        .equals(List.of("1", "1", "1", "0"));
            });
            within(page.locator("#each-client-rows"))
                    .containsText(Pattern.compile("127\\.0\\.0\\.1:\\d+" + ConcordRelease.VERSION + ".*no"));
            within(cell(row("cache-rows", "held"), "TTL")).hasText("none");
            within(page.locator("#elections")).containsText("Leader changes in the last hour");
        }
    }

    @Test
    void showsNearCacheHitsOfAnotherMembersClient() {
        long id = cache("nearby", 1);
        signIn("look-token");
        Bytes key = EntryText.key(EntryText.KeyType.STRING, "nearby-0");
        LongAdder reads = new LongAdder();
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(members.get(1))));
                EntryReader reader = client.reader(id, new NearBounds(10, Duration.ofSeconds(1)))) {
            page.waitForCondition(() -> {
                var unused = reader.get(key, ReadLevel.LINEARIZABLE);
                reads.increment();
                return reader.copyHits() > 0
                        && page.locator("#operations-legend").textContent().matches(".*reads [1-9].*");
            });
        }
        within(cell(row("cache-rows", "nearby"), "Hits")).hasText(String.format(Locale.ENGLISH, "%,d", reads.sum()));
        within(cell(row("cache-rows", "nearby"), "Hit ratio")).hasText("100.0 %");
    }

    /** Release 0.4.0 reports regions, but no roles. */
    @Test
    void showsWhetherARegionPaysWithoutItsRoles() {
        useRegion("shop.Product", new RegionUse(1400, 100, 500, 120, 150_000_000));
        signIn("look-token");
        within(page.locator("#regions")).isVisible();
        assertCells(
                row("region-rows", "shop.Product"),
                "shop.Product | 75.0 % | 1,500 1,400 local 100 remote | 500 | 0.100 ms 120 waits 150 ms in total | – | –");
    }

    @Test
    void keepsTheTotalsOfARegionIfOnlySomeNodesReportItsRole() {
        useRegion("mixed", new RegionUse(90, 0, 10, 0, 0), role("mixed", "mixed", 4, "absent", 4));
        signIn("look-token");
        assertCells(
                row("region-rows", "mixed"),
                "mixed | 90.0 % | 90 90 local 0 remote | 10 4 absent | 0.000 ms 0 waits 0.000 ms in total | 0 | –");
    }

    @Test
    void showsARegionWithOneRoleAsOneRowOfText() {
        RoleUse role = new RoleUse("hibernate:<i>stock", "<b>Stock</b>", 30, Map.of("absent", 3L, "locked", 7L), 5, 2);
        useRegion("<i>stock", new RegionUse(29, 1, 10, 1, 3_000_000), role);
        signIn("look-token");
        assertCells(
                row("region-rows", "<b>Stock"),
                "<i>stock <b>Stock</b> " + role.remedy().orElseThrow()
                        + " | 75.0 % | 30 29 local 1 remote | 10 7 locked 3 absent | 0.100 ms 1 wait 3.000 ms in total | 5 | 2");
        within(row("region-rows", "<i>stock")).hasCount(1);
    }

    @Test
    void ordersRegionsAndRolesByLoss() throws Exception {
        RoleUse evicted = role("shared", "Evicted", 100, "evicted", 300);
        RoleUse wrong = new RoleUse("hibernate:Good", "Good", 0, Map.of(), 1, 1);
        onSingleNode(store -> {
            useRoles(store, role("Good", "Good", 99_500, "evicted", 500));
            useRoles(store, role("New", "New", 0, "absent", 9000));
            useRoles(
                    store,
                    role("shared", "Cold", 200, "absent", 400),
                    evicted,
                    role("shared", "<b>Idle", 0, "absent", 0));
            useRoles(store, role("Archive", "Archive", 0, "absent", 0));
            useRoles(store, role("Written", "Written", 0, "absent", 0));
            store.countUse("hibernate:Written", () -> new CacheUse(new RegionUse(0, 0, 0, 5, 5000)))
                    .close();
            signIn("look-token");

            Locator names = page.locator("#region-rows .name span");
            within(names).hasText(new String[] {"shared", "Evicted", "Cold", "New", "Good", "Written"});
            assertCells(
                    page.locator("#region-rows tr").first(),
                    "shared | 30.0 % | 300 300 local 0 remote | 700 | 0.000 ms 0 waits 0.000 ms in total | 0 | –");
            assertCells(page.locator("#region-rows tr").nth(2), "Cold | 33.3 % | 200 | 400 400 absent |  | 0 | –");
            within(page.locator(".remedy"))
                    .hasText(new String[] {evicted.remedy().orElseThrow()});
            within(page.locator("#unused-count")).hasText("2 unused");
            page.locator("#unused-count").press("Enter");
            within(page.locator("#unused-names")).hasText("<b>Idle in shared, Archive");

            RoleUses.of(store).add(() -> List.of(wrong)).close();
            within(names).hasText(new String[] {"Good", "shared", "Evicted", "Cold", "New", "Written"});
            within(page.locator("#region-rows .role span")).hasText(new String[] {"Evicted", "Cold"});
            within(page.locator("#unused-names")).isVisible();
        });
    }

    @Test
    void showsOnlyTheCallersRegions() throws Exception {
        onSingleNode(store -> {
            useRoles(store, role("stock", "Stock", 1, "absent", 1));
            useRoles(store, role("payroll", "Salary", 1, "absent", 1), role("payroll", "Bonus", 0, "absent", 0));
            signIn("stock-token");
            within(page.locator("#region-rows .name span")).hasText(new String[] {"stock"});
            within(page.locator("#cache-rows tr")).hasCount(1);
            within(page.locator("#unused")).isHidden();
            assertThat(page.content()).doesNotContain("payroll", "Salary", "Bonus");
        });
    }

    @Test
    void fitsAHundredRolesWithLongNames() throws Exception {
        String prefix = "com.example.warehouse.inventory.domain.model.InternationalStockReservationAdjustmentHistory";
        onSingleNode(store -> {
            for (int i = 0; i < 100; i++) {
                String name = prefix + i + ".attachments";
                long lookups = i < 60 ? 1_000_000L * (60 - i) : 0;
                useRoles(store, role(i < 3 ? "shared" : name, name, 3 * lookups, "cleared-bulk-statement", lookups));
            }
            signIn("boss-token");
            within(page.locator("#region-rows tr")).hasCount(61);
            within(page.locator(".remedy")).hasCount(60);
            within(page.locator("#cache-rows tr")).hasCount(98);
            within(page.locator("#unused-count")).hasText("40 unused");
            page.locator("#unused-count").click();
            for (int width : new int[] {1280, 800, 360}) {
                page.setViewportSize(width, 900);
                assertNoOverflow("html, #regions, #regions .scroll, #regions td");
            }
        });
    }

    private static RoleUse role(String region, String name, long hits, String reason, long misses) {
        return new RoleUse(CacheDefinition.nameOfRegion(region), name, hits, Map.of(reason, misses), 0, 0);
    }

    /** Opens the console of a new store, which has no regions of other tests. */
    private void onSingleNode(Consumer<MemberStore> test) throws Exception {
        try (MemberStore store = MemberStore.start(MemberSettings.memory());
                AdminServer port = AdminServer.start(store, AdminSettings.of(anyPort(), null, access))) {
            open(port.url(), ColorScheme.LIGHT, 1280, 900);
            test.accept(store);
            context.close();
        }
    }

    private static void useRoles(MemberStore store, RoleUse... roles) {
        for (RoleUse role : roles) {
            var unused = store.execute(new Command.CreateCache(CacheDefinition.named(role.cacheName())));
            RegionUse use = new RegionUse(role.hits(), 0, role.totalMisses(), 0, 0);
            store.countUse(role.cacheName(), () -> new CacheUse(use)).close();
            RoleUses.of(store).add(() -> List.of(role)).close();
        }
    }

    private static void assertCells(Locator row, String cells) {
        within(row.locator("td"))
                .hasText(cells.split(" \\| ", -1), new LocatorAssertions.HasTextOptions().setUseInnerText(true));
    }

    private void assertNoOverflow(String selector) {
        assertThat(page.locator(selector)
                        .evaluateAll("all => all.filter(each => each.scrollWidth > each.clientWidth)"
                                + ".map(each => each.outerHTML.slice(0, 200))"))
                .as("overflow at a width of %d", page.viewportSize().width)
                .isEqualTo(List.of());
    }

    @Test
    void aMemberThatReturnsOrRestartsCausesNoSpike() {
        String counted = "[{\"cache\":\"orders\",\"hits\":%d,\"misses\":0}]";
        List<String> polls = List.of(counted.formatted(9000), "null", counted.formatted(9900), counted.formatted(5));
        AtomicInteger next = new AtomicInteger();
        page.route(
                "**/v1/usage",
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody("{\"caches\":[],\"roles\":[],\"members\":[{\"id\":\"b\",\"caches\":"
                                + polls.get(Math.min(next.getAndIncrement(), polls.size() - 1)) + "}]}")));
        signIn("look-token");
        within(page.locator("#operations polyline").nth(1))
                .hasAttribute("points", Pattern.compile("^[\\d.]+,([\\d.]+)( [\\d.]+,\\1){2,}$"));
        within(page.locator("#operations-legend .two")).hasText("reads 0");
    }

    @Test
    void theCachesDoNotWaitForTheStatus() {
        assertThat(cache("prompt", 1)).isPositive();
        page.route("**/v1/status", unanswered -> {});
        signIn("look-token");
        within(row("cache-rows", "prompt")).isVisible();
        within(page.locator("#member-rows tr")).hasCount(0);
    }

    private static Locator cell(Locator row, String head) {
        return row.locator("td[data-label='" + head + "']");
    }

    @Test
    void promptsAgainAfterAnInvalidToken() {
        Locator why = page.locator("#ask-token-why");
        within(why).hasText("This server requires a token.");
        page.locator("#ask-token input").fill("wrong");
        page.keyboard().press("Enter");
        within(why).hasText("This server rejected the token. Try another.");
        page.keyboard().press("Escape");
        within(page.locator("#state")).containsText("requires a valid token");
        page.locator("#token").click();
        signIn("boss-token");
        within(page.locator("#me")).hasText("token anna");
        within(page.locator("#member-rows tr")).hasCount(3);
        within(page.locator("#state")).isHidden();
    }

    @Test
    void asksForATokenOverTls() throws Exception {
        TestCa authority = new TestCa("console");
        TlsSettings files = authority.write(directory.resolve("tls"), authority.issue("a", "localhost", "127.0.0.1"));
        TlsSettings tls = new TlsSettings(files.certificate(), files.key(), null, null, null, files.trust(), false);
        try (AdminServer secured = AdminServer.start(cluster.store("a"), AdminSettings.of(anyPort(), tls, access))) {
            assertThat(secured.url()).startsWith("https://");
            open(secured.url(), ColorScheme.LIGHT, 1280, 900);
            within(page.locator("#ask-token")).isVisible();
            within(page.locator("#member-rows tr")).hasCount(0);
            signIn("look-token");
            within(page.locator("#member-rows tr")).hasCount(3);
            context.close();
        }
    }

    @Test
    void aReadOnlyUserSeesNoButtons() {
        long id = cache("orders", 1);
        assertThat(id).isPositive();
        signIn("look-token");
        within(page.locator("#me")).hasText("token rita");
        within(page.locator("#cache-rows tr").first()).isVisible();
        within(page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Clear")))
                .hasCount(0);
        within(page.locator("#add-member")).isHidden();
    }

    @Test
    void looksEntriesUpAndChangesThem() {
        long id = cache("sessions", 60);
        assertThat(id).isPositive();
        signIn("boss-token");
        page.locator("#look-up [name=cache]").selectOption("sessions");
        page.locator("#look-up [name=key]").fill("sessions-7");
        page.keyboard().press("Enter");
        within(page.locator("#entry-value")).hasText("value <b>7</b>"); // as text, not as HTML
        within(page.locator("#entry-facts")).containsText("min");
        page.locator("#set-ttl input").fill("never");
        button(page.locator("#set-ttl"), "Set").click();
        within(page.locator("#entry-facts")).containsText("no expiry");

        page.locator("#browse").click();
        within(page.locator("#page-rows tr")).hasCount(50);
        page.locator("#next").click();
        within(page.locator("#page-rows tr")).hasCount(10);
        within(page.locator("#next")).isDisabled();
        page.locator("#page-rows button").first().click();
        within(page.locator("#entry-key")).containsText("sessions-");

        page.locator("#delete-entry").click();
        button(page.locator("#confirm"), "Continue").click();
        within(page.locator("#entry")).isHidden();
        within(row("cache-rows", "sessions").locator("td").nth(1)).hasText("59");
        page.locator("#look-up [name=key]").fill("no such key");
        page.keyboard().press("Enter");
        within(page.locator("#message")).hasText("there is no entry for key 'no such key' in cache 'sessions'");
    }

    @Test
    void clearsACacheOnlyAfterConfirmation() {
        long id = cache("prices", 5);
        assertThat(id).isPositive();
        signIn("boss-token");
        Locator clear = button(row("cache-rows", "prices"), "Clear");
        clear.focus();
        page.keyboard().press("Enter");
        within(page.locator("#confirm-what")).containsText("all 5 entries of the cache prices");
        page.keyboard().press("Escape");
        within(page.locator("#confirm")).isHidden();
        within(row("cache-rows", "prices").locator("td").nth(1)).hasText("5");
        clear.click();
        button(page.locator("#confirm"), "Continue").click();
        within(row("cache-rows", "prices").locator("td").nth(1)).hasText("0");
    }

    @Test
    void transfersLeadership() {
        signIn("boss-token");
        within(page.locator("#member-rows .role-leader")).hasCount(1);
        Locator heir = page.locator("#member-rows tr:has(.role-follower)").first();
        String id = heir.locator("td").first().textContent();
        button(heir, "Make leader").click();
        within(page.locator("#confirm-what")).hasText("Transfer leadership to " + id + "?");
        button(page.locator("#confirm"), "Continue").click();
        within(page.locator("#health")).hasText(Pattern.compile("healthy, leader " + id + " .*"));
        within(page.locator("#member-rows tr:has(.role-leader) td").first()).hasText(id);
    }

    @Test
    void addsAndRemovesMembers() throws Exception {
        Member newcomer = LocalCluster.freeMembers("d").get(0);
        signIn("boss-token");
        within(page.locator("#member-rows tr")).hasCount(3);
        try (MemberStore joining = MemberStore.start(cluster.settings(newcomer, true))) {
            assertThat(joining.metrics().member()).isNotNull();
            page.locator("#add-member input").fill(newcomer.toString());
            page.keyboard().press("Enter");
            within(row("member-rows", newcomer.address())).isVisible();
            within(page.locator("#add-member input")).hasValue("");
            button(row("member-rows", newcomer.address()), "Remove").click();
            within(page.locator("#confirm-what")).containsText("Remove the member d?");
            button(page.locator("#confirm"), "Continue").click();
            within(page.locator("#member-rows tr")).hasCount(3);
        }
        page.locator("#add-member input").fill("nonsense");
        page.keyboard().press("Enter");
        within(page.locator("#message")).containsText("nonsense");
    }

    @Test
    void reportsOutagesAndRecovery() throws Exception {
        List<Member> all = LocalCluster.freeMembers("a", "b", "c");
        LocalCluster own = LocalCluster.start(all);
        AdminServer port = AdminServer.start(own.store("a"), AdminSettings.of(anyPort(), null, access));
        try {
            open(port.url(), ColorScheme.LIGHT, 1280, 900);
            Locator state = page.locator("#state");
            signIn("boss-token");
            within(page.locator("#health")).hasText(Pattern.compile("healthy, leader .*"));

            within(page.locator("#member-rows tr")).hasCount(3);
            within(page.locator("#regions")).isHidden();

            own.stop("c");
            within(state).hasText("Member c does not respond; the others still serve reads and writes.");
            within(row("member-rows", all.get(2).address())).containsText("unreachable");
            within(cell(row("member-rows", all.get(2).address()), "Entries")).hasText("–");
            within(cell(row("member-rows", all.get(2).address()), "Term")).hasText("–");
            within(page.locator("#partial")).containsText("Reads and hits at c are unknown");
            within(page.locator("#client-rows td[data-label='Cached keys']").nth(2))
                    .hasText("–");
            within(page.locator("#health")).hasText(Pattern.compile("healthy, leader [ab].*"));

            own.stop("b");
            within(state)
                    .hasText(
                            "Members b, c do not respond: without a quorum, reads and writes fail until more members are back.");
            within(page.locator("#health")).hasText(Pattern.compile("not healthy, .*"));
            within(page.locator("#member-rows tr")).hasCount(3);

            var unused = own.startMember(all.get(1));
            within(state).hasText("Member c does not respond; the others still serve reads and writes.");

            port.close();
            within(state).hasText(Pattern.compile("This member does not respond\\. The data shown is from .*"));
            within(page.locator("#health")).hasText("no response");
            within(page.locator("#member-rows tr")).hasCount(3);
        } finally {
            context.close();
            port.close();
            own.close();
        }
    }

    private void tabTo(Locator goal) {
        for (int i = 0; i < 80; i++) {
            page.keyboard().press("Tab");
            if (goal.evaluate("each => each === document.activeElement").equals(true)) {
                assertThat(goal.evaluate("each => getComputedStyle(each).outlineStyle"))
                        .as("the focus shows")
                        .isEqualTo("solid");
                return;
            }
        }
        throw new AssertionError("80 times Tab do not lead to " + goal);
    }

    @Test
    void isKeyboardAccessible() {
        long id = cache("keys", 5);
        assertThat(id).isPositive();
        within(page.locator("#ask-token")).isVisible();
        page.keyboard().type("boss-token");
        page.keyboard().press("Enter");
        Locator clear = button(row("cache-rows", "keys"), "Clear");
        clear.waitFor();
        tabTo(page.locator("#look-up [name=cache]"));
        page.keyboard().type("keys");
        tabTo(page.locator("#look-up [name=key]"));
        page.keyboard().type("keys-3");
        page.keyboard().press("Enter");
        within(page.locator("#entry-value")).hasText("value <b>3</b>");
        tabTo(page.locator("#set-ttl input"));
        page.keyboard().type("never");
        page.keyboard().press("Enter");
        within(page.locator("#entry-facts")).containsText("no expiry");

        tabTo(clear);
        page.keyboard().press("Enter");
        within(page.locator("#confirm button").first()).isFocused(); // the harmless choice
        page.keyboard().press("Escape");
        within(clear).isFocused();
        page.keyboard().press("Enter");
        tabTo(page.locator("#confirm-ok"));
        page.keyboard().press("Enter");
        within(row("cache-rows", "keys").locator("td").nth(1)).hasText("0");
        within(clear).isFocused();
    }

    @Test
    void followsTheColorSchemeAndItsToggle() {
        open(ColorScheme.DARK, 1280, 900);
        signIn("boss-token");
        within(page.locator("html")).hasAttribute("data-theme", "dark");
        within(page.locator("body")).hasCSS("background-color", "rgb(18, 22, 28)");
        page.locator("#theme").click();
        within(page.locator("html")).hasAttribute("data-theme", "light");
        within(page.locator("body")).hasCSS("background-color", "rgb(245, 246, 248)");
    }

    @Test
    void fitsNarrowScreens() {
        long id = cache("orders", 3);
        assertThat(id).isPositive();
        useRegion("com.example.warehouse.inventory.model.StockItem.reservations", new RegionUse(1L << 40, 1, 1, 1, 1));
        open(ColorScheme.LIGHT, 360, 740);
        signIn("boss-token");
        within(row("cache-rows", "orders").first()).isVisible();
        page.locator("#look-up [name=cache]").selectOption("orders");
        page.locator("#browse").click();
        within(page.locator("#page-rows tr")).hasCount(3);
        assertNoOverflow("html, .scroll");
    }

    @Test
    void sendsRequestsFromTheApiExplorer() {
        page.navigate(server.url() + "api");
        page.locator("#token").fill("boss-token");
        Locator status = page.locator("details:has(summary:text-matches('^GET /v1/status '))");
        status.locator("summary").click();
        button(status, "Call").click();
        within(status.locator("pre")).hasText(Pattern.compile("200.*\"cluster\":\"concord\".*", Pattern.DOTALL));

        Locator put = page.locator("details:has(summary:text-matches('^POST /v1/caches '))");
        put.locator("summary").click();
        put.locator("textarea").fill("{\"name\":\"tried\"}");
        button(put, "Call").click();
        within(put.locator("pre")).hasText(Pattern.compile("201.*\"name\":\"tried\".*", Pattern.DOTALL));
        assertThat(cluster.store("a").cache("tried")).isNotNull();
    }
}
