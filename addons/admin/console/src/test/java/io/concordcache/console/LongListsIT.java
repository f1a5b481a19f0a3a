package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Mouse;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sorting, filtering and paging with 60 caches of up to 200 entries. */
class LongListsIT extends SingleNodeFixture {
    @BeforeEach
    void createCaches() {
        IntStream.range(0, 60).forEach(i -> createCache("cache" + (59 - i), i == 20 ? 9 : 200));
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void sortsCaches(int width) {
        openConsole(width);
        Locator names = page.locator("#cache-rows button.link");
        within(names.nth(2)).hasText("cache2");
        button(page.locator("#caches thead"), "Entries").click();
        within(names.last()).hasText("cache39");
        button(page.locator("#caches thead"), "Entries").click();
        within(names.first()).hasText("cache39");
        awaitPoll();
        within(names.first()).hasText("cache39");
    }

    @Test
    void filtersCaches() {
        openConsole(DESKTOP);
        page.locator("#cache-filter").fill("CHE5");
        within(page.locator("#cache-rows tr")).hasCount(11);
        page.locator("#cache-filter").fill("nothing");
        within(page.locator("#no-caches")).hasText("No cache has such a name.");
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void filtersTheKeysOfAllPagesAndSortsAPage(int width) {
        openConsole(width);
        browse("cache0");
        page.locator("#key-filter input").fill("K19");
        page.keyboard().press("Enter");
        Locator keys = page.locator("#page-rows button");
        within(keys).hasCount(10);
        within(keys.first()).hasText("k190");
        button(page.locator("#page thead"), "Key").click();
        button(page.locator("#page thead"), "Key").click();
        within(keys.first()).hasText("k199");
    }

    @Test
    void returnsToThePreviousPage() {
        openConsole(DESKTOP);
        browse("cache0");
        within(page.locator("#previous")).isDisabled();
        for (String first : List.of("k050", "k100")) {
            page.locator("#next").click();
            listed(first).waitFor();
        }
        page.locator("#previous").click();
        assertInView(listed("k050"));
        within(page.locator("#page-number")).hasText("Page 2");
    }

    /** The second click of a double click follows the response to the first. */
    @Test
    void aDoubleClickTurnsOnePage() {
        openConsole(DESKTOP);
        browse("cache0");
        page.locator("#next").click();
        listed("k050").waitFor();
        page.locator("#next").hover();
        page.mouse().down(new Mouse.DownOptions().setClickCount(2));
        page.mouse().up(new Mouse.UpOptions().setClickCount(2));
        awaitPoll();
        awaitPoll();

        assertThat(page.locator("#page-rows button").first().textContent()).isEqualTo("k050");
    }

    @Test
    void aPhoneShowsEveryColumn() {
        openConsole(PHONE);
        browse("cache0");
        for (String head : List.of("Release", "Address")) {
            within(cell(page.locator("#member-rows tr"), head)).isVisible();
        }
        for (String head : List.of("TTL", "Bound")) {
            within(cell(row("cache-rows", "cache0"), head)).isVisible();
        }
        within(page.locator("main td:not(:empty):not(:visible)")).hasCount(0);
        assertNoOverflow("html, .scroll");
    }
}
