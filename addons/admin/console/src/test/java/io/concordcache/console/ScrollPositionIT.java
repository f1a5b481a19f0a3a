package io.concordcache.console;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The result of an action appears in the visible part of a long page. */
class ScrollPositionIT extends SingleNodeFixture {
    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void anErrorIsInView(int width) {
        createCache("orders", 50);
        openConsole(width);
        browse("orders");
        openEntry("k000");
        setTtl("soon");
        within(page.locator("#message")).containsText("soon");
        assertInView(page.locator("#message"));

        page.locator("#add-member input").fill("nonsense");
        page.keyboard().press("Enter");
        within(page.locator("#message")).containsText("nonsense");
        assertInView(page.locator("#message"));

        page.locator("#dismiss").click();
        within(page.locator("#message")).isHidden();
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void anEntryOfALongListOpensInView(int width) {
        createCache("orders", 50);
        openConsole(width);
        browse("orders");
        openEntry("k049");
        assertInView(page.locator("#entry"));

        button(page.locator("#entry"), "Close").click();
        within(listed("k049")).isFocused();
        assertInView(listed("k049"));
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void aListOpensInView(int width) {
        IntStream.range(0, 30).forEach(i -> createCache("cache" + i, 50));
        openConsole(width);
        browse("cache0");
        assertInView(listed("k000"));
    }
}
