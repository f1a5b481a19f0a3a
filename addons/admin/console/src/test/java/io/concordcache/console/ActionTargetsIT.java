package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.concordcache.raft.core.value.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An action applies to the entry or cache that the page shows, and to nothing else. */
class ActionTargetsIT extends SingleNodeFixture {
    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void offersNoActionAfterAnEntryFailedToOpen(int width) {
        createCache("orders", 2);
        openConsole(width);
        browse("orders");
        openEntry("k000");
        expire("orders", "k001");
        listed("k001").click();
        within(page.locator("#message")).isVisible();
        put("orders", "k001", "stored again");

        if (page.locator("#delete-entry").isVisible()) {
            page.locator("#delete-entry").click();
            confirm();
            within(page.locator("#entry")).isHidden();
        }
        assertThat(value("orders", "k001")).isEqualTo("stored again");
        assertThat(value("orders", "k000")).isEqualTo("orders 0");
    }

    @Test
    void deletesOnlyTheVersionThatItShows() {
        createCache("orders", 1);
        openConsole(DESKTOP);
        browse("orders");
        openEntry("k000");
        page.locator("#delete-entry").click();
        put("orders", "k000", "newer");
        page.waitForResponse(response -> response.request().method().equals("DELETE"), this::confirm);

        assertThat(value("orders", "k000")).isEqualTo("newer");
        within(page.locator("#message")).containsText("has changed");
        within(page.locator("#entry-value")).hasText("newer");
    }

    @Test
    void setsTheTtlOnlyOfTheVersionThatItShows() {
        createCache("orders", 1);
        openConsole(DESKTOP);
        browse("orders");
        openEntry("k000");
        put("orders", "k000", "newer");
        Entry newer = entry("orders", "k000");
        setTtl("never");

        within(page.locator("#entry-value")).hasText("newer");
        assertThat(entry("orders", "k000")).isEqualTo(newer);
        within(page.locator("#message")).containsText("has changed");
    }

    @Test
    void aLateEntryDoesNotReplaceTheOneOpenedAfterIt() {
        createCache("orders", 2);
        openConsole(DESKTOP);
        browse("orders");
        Runnable late = delayResponse(
                request -> isAbout(request, "k000"), () -> listed("k000").click());
        openEntry("k001");
        late.run();
        awaitPoll();

        assertThat(page.locator("#entry-key").textContent()).isEqualTo("k001");
    }

    @Test
    void aLateResponseToAChangeDoesNotReopenItsEntry() {
        createCache("orders", 2);
        openConsole(DESKTOP);
        browse("orders");
        openEntry("k000");
        Runnable late = delayResponse(request -> request.method().equals("PUT"), () -> setTtl("never"));
        openEntry("k001");
        late.run();
        awaitPoll();
        awaitPoll();

        assertThat(page.locator("#entry-key").textContent()).isEqualTo("k001");
        within(page.locator("#set-ttl input")).hasValue("");
    }

    @Test
    void aLatePageDoesNotReplaceThatOfAnotherCache() {
        createCache("orders", 1);
        createCache("prices", 1);
        openConsole(DESKTOP);
        Runnable late = delayResponse(
                request -> request.url().contains("/orders/entries"),
                () -> button(page.locator("#cache-rows"), "orders").click());
        browse("prices");
        late.run();
        awaitPoll();

        assertThat(page.locator("#page-rows").textContent()).contains("prices 0");
    }

    @Test
    void aLatePollDoesNotUndoAnAction() {
        createCache("orders", 5);
        openConsole(DESKTOP);
        Runnable late = delayResponse(request -> request.url().endsWith("/v1/caches"), () -> {});
        button(row("cache-rows", "orders"), "Clear").click();
        confirm();
        Locator entries = row("cache-rows", "orders").locator("td").nth(1);
        within(entries).hasText("0");
        Runnable unused = delayResponse(request -> request.url().endsWith("/v1/caches"), late);

        assertThat(entries.textContent()).isEqualTo("0");
    }

    @Test
    void doesNotClearAnotherCacheOfTheSameName() {
        createCache("orders", 1);
        openConsole(DESKTOP);
        button(row("cache-rows", "orders"), "Clear").click();
        destroyCache("orders");
        createCache("orders", 3);
        page.waitForResponse(response -> response.request().method().equals("DELETE"), this::confirm);

        assertThat(store.size(id("orders"))).isEqualTo(3);
        within(page.locator("#message")).containsText("created again");

        within(cell(row("cache-rows", "orders"), "Entries")).hasText("3");
        button(row("cache-rows", "orders"), "Clear").click();
        confirm();
        within(cell(row("cache-rows", "orders"), "Entries")).hasText("0");
    }

    /** A dialog's close event can arrive after the dialog has been opened again. */
    @Test
    void aConfirmationAnswersOnlyTheLatestQuestion() {
        createCache("orders", 1);
        createCache("prices", 1);
        openConsole(DESKTOP);
        page.evaluate("""
                () => {
                  const [orders, prices] = document.querySelectorAll('#cache-rows .danger');
                  orders.click();
                  document.getElementById('confirm').close();
                  prices.click();
                }""");
        within(page.locator("#confirm-what")).containsText("prices");
        confirm();

        within(cell(row("cache-rows", "prices"), "Entries")).hasText("0");
        assertThat(store.size(id("orders"))).isEqualTo(1);
    }

    /** A browser shortens {@code /v1/caches/./entries} to the path that destroys the cache {@code entries}. */
    @Test
    void clearingACacheNamedWithADotDestroysNoOther() {
        createCache(".", 1);
        createCache("entries", 1);
        openConsole(DESKTOP);
        button(page.locator("#cache-rows tr").first(), "Clear").click();
        within(page.locator("#confirm-what")).containsText("the cache .?");
        confirm();
        awaitPoll();

        assertThat(store.cache("entries")).isNotNull();
        within(page.locator("#message")).containsText("concord command");
    }
}
