package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The page that sends requests to the API. */
class ApiPageIT extends SingleNodeFixture {
    private Locator openOperation(int width, String call) {
        open(server.url(), ColorScheme.LIGHT, width, 800);
        page.navigate(server.url() + "api");
        page.locator("#token").fill("boss-token");
        Locator operation = page.locator(
                "details", new Page.LocatorOptions().setHasText(Pattern.compile("^" + call.replace("{", "\\{") + " ")));
        operation.locator("summary").click();
        return operation;
    }

    @Test
    void sendsARequest() {
        Locator status = openOperation(DESKTOP, "GET /v1/status");
        button(status, "Call").click();
        within(status.locator("pre")).hasText(Pattern.compile("200.*\"cluster\":\"concord\".*", Pattern.DOTALL));
    }

    @Test
    void sendsABody() {
        Locator create = openOperation(DESKTOP, "POST /v1/caches");
        create.locator("textarea").fill("{\"name\":\"tried\"}");
        button(create, "Call").click();
        within(page.locator("#confirm-what")).containsText("tried");
        confirm();
        within(create.locator("pre")).hasText(Pattern.compile("201.*\"name\":\"tried\".*", Pattern.DOTALL));
        assertThat(store.cache("tried")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void destroysACacheOnlyAfterConfirmation(int width) {
        createCache("orders", 1);
        Locator destroy = openOperation(width, "DELETE /v1/caches/{cache}");
        destroy.locator("input").fill("orders");
        button(destroy, "Call").click();
        within(page.locator("#confirm-what")).containsText("DELETE /v1/caches/orders");
        button(page.locator("#confirm"), "Cancel").click();
        within(destroy.locator("pre")).isHidden();
        assertThat(store.cache("orders")).isNotNull();

        button(destroy, "Call").click();
        confirm();
        within(destroy.locator("pre")).containsText("204");
        assertInView(destroy.locator("pre"));
        assertThat(store.cache("orders")).isNull();
    }

    @Test
    void namesTheRequiredRole() {
        within(openOperation(DESKTOP, "DELETE /v1/caches/{cache}"))
                .containsText("Requires the access role admin on the cache.");
        within(page.locator("details:not(:has(.required-role))")).hasCount(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {DESKTOP, PHONE})
    void explainsParametersAndFields(int width) {
        within(openOperation(width, "PUT /v1/caches/{cache}/entries/{key}"))
                .containsText("store only if the entry has this version");
        page.locator("details").evaluateAll("all => all.forEach(each => { each.open = true; })");
        within(page.locator("details label:has(input):not(:has(small:not(:empty)))"))
                .hasCount(0);
        within(page.locator("dt:text-is('maxEntries') + dd")).containsText("entries");
        within(page.locator("dd:empty")).hasCount(0);
        assertNoOverflow("html");
    }

    @Test
    void explainsThatATokenHasOnlyAsciiCharacters() {
        Locator status = openOperation(DESKTOP, "GET /v1/status");
        page.locator("#token").fill("пароль");
        button(status, "Call").click();
        within(status.locator("pre")).containsText("ASCII");
    }
}
