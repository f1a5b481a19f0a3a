package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Takes the manual's screenshots under load, if -Dconsole.pictures names a directory. */
@EnabledIfSystemProperty(named = "console.pictures", matches = ".+")
class PicturesIT extends ConsoleFixture {
    /** Rounds of load, to fill the charts. */
    private static final int ROUNDS = 12;

    @Test
    void takesPictures() throws Exception {
        Path place = Files.createDirectories(Path.of(System.getProperty("console.pictures")));
        for (String name : List.of("orders", "prices", "sessions")) {
            long id = cache(name, 200 + name.length() * 37L);
            assertThat(id).isPositive();
            readAsClient(name, 90 - name.length(), name.length());
        }
        useRegion(
                "shop.Product",
                new RegionUse(48_210, 1_340, 412, 655, 720_000_000),
                new RoleUse(
                        "hibernate:shop.Product",
                        "shop.Product",
                        49_550,
                        Map.of("absent", 398L, "locked", 14L),
                        51,
                        0));
        useRegion(
                "shop.Stock",
                new RegionUse(310, 520, 2_870, 4_105, 4_900_000_000L),
                new RoleUse(
                        "hibernate:shop.Stock",
                        "shop.Stock",
                        830,
                        Map.of("cleared-bulk-statement", 2_640L, "absent", 230L),
                        2,
                        0));
        useRegion(
                "customers",
                new RegionUse(9_480, 620, 310, 790, 810_000_000),
                new RoleUse("hibernate:customers", "shop.Customer", 7_200, Map.of("absent", 190L), 8, 0),
                new RoleUse("hibernate:customers", "shop.Customer.addresses", 2_900, Map.of("absent", 120L), 3, 0));
        assertThat(cache("hibernate:shop.Coupon", 0)).isPositive();
        record Look(String name, ColorScheme scheme, int width, int height) {}
        for (Look look : List.of(
                new Look("console-light", ColorScheme.LIGHT, 1280, 1000),
                new Look("console-dark", ColorScheme.DARK, 1280, 1000),
                new Look("console-narrow", ColorScheme.LIGHT, 390, 1400))) {
            open(look.scheme, look.width, look.height);
            signIn("boss-token");
            makeThisMemberLeader();
            page.locator("#look-up [name=cache]").selectOption("orders");
            for (int i = 0; i < ROUNDS; i++) {
                long id = cache("orders", 60 + 20L * (i % 4));
                assertThat(id).isPositive();
                readAsClient("orders", 80 - i, 10);
                String points = page.locator("#lag polyline").getAttribute("points");
                page.waitForCondition(
                        () -> !String.valueOf(page.locator("#lag polyline").getAttribute("points"))
                                .equals(points));
            }
            page.locator("#look-up [name=key]").fill("orders-7");
            page.keyboard().press("Enter");
            within(page.locator("#entry-value")).isVisible();
            // Otherwise Chromium may capture parts that it has not painted yet.
            page.setViewportSize(look.width, (Integer) page.evaluate("document.documentElement.scrollHeight"));
            page.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(place.resolve(look.name + ".png"))
                    .setFullPage(true));
        }
    }
}
