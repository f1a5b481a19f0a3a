package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.store.memory.NearBounds;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The overview of a cluster, and its use with a keyboard, a dark theme and a narrow screen. */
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
                var _ = reader.get(EntryText.key(EntryText.KeyType.STRING, "held-0"), ReadLevel.LINEARIZABLE);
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
                var _ = reader.get(key, ReadLevel.LINEARIZABLE);
                reads.increment();
                return reader.copyHits() > 0
                        && page.locator("#operations-legend").textContent().matches(".*reads [1-9].*");
            });
        }
        within(cell(row("cache-rows", "nearby"), "Hits")).hasText(String.format(Locale.ENGLISH, "%,d", reads.sum()));
        within(cell(row("cache-rows", "nearby"), "Hit ratio")).hasText("100.0 %");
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
}
