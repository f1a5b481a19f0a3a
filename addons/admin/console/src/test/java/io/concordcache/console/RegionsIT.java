package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.admin.AdminServer;
import io.concordcache.admin.AdminSettings;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The table of Hibernate regions and roles. */
class RegionsIT extends ConsoleFixture {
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
            var _ = store.execute(new ControlCommand.CreateCache(CacheDefinition.named(role.cacheName())));
            RegionUse use = new RegionUse(role.hits(), 0, role.totalMisses(), 0, 0);
            store.countUse(role.cacheName(), () -> new CacheUse(use)).close();
            RoleUses.of(store).add(() -> List.of(role)).close();
        }
    }

    private static void assertCells(Locator row, String cells) {
        within(row.locator("td"))
                .hasText(cells.split(" \\| ", -1), new LocatorAssertions.HasTextOptions().setUseInnerText(true));
    }
}
