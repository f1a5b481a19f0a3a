package io.concordcache.console;

import com.microsoft.playwright.options.AriaRole;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The list and the panel name their cache and follow changes. */
class EntryListIT extends SingleNodeFixture {
    @BeforeEach
    void openAnEntry() {
        createCache("<i>orders", 3);
        openConsole(DESKTOP);
        browse("<i>orders");
        openEntry("k001");
    }

    @Test
    void aDeletedEntryLeavesTheList() {
        page.locator("#delete-entry").click();
        confirm();
        within(page.locator("#page-rows button")).hasText(new String[] {"k000", "k002"});
        within(page.locator("#entry")).isHidden();
    }

    @Test
    void aNewTtlAppearsInTheList() {
        setTtl("never");
        within(row("page-rows", "k001")).containsText("no expiry");
    }

    @Test
    void clearingTheCacheEmptiesTheListAndClosesThePanel() {
        button(row("cache-rows", "orders"), "Clear").click();
        confirm();
        within(page.locator("#entry")).isHidden();
        within(page.locator("#page-rows button")).hasCount(0);
    }

    @Test
    void aDestroyedCacheClosesTheListAndThePanel() {
        destroyCache("<i>orders");
        within(page.locator("#entry")).isHidden();
        within(page.locator("#page")).isHidden();
    }

    @Test
    void anErrorShowsTheKeyAsText() {
        expire("<i>orders", "k002");
        listed("k002").click();
        within(page.locator("#message")).hasText("there is no entry for key 'k002' in cache '<i>orders'");
        within(listed("k002")).isHidden();
    }

    @Test
    void aHeadingNamesTheCache() {
        within(page.locator("#page").getByRole(AriaRole.HEADING)).hasText("Entries of <i>orders");
    }
}
