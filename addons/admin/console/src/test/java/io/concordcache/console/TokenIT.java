package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.admin.AdminServer;
import io.concordcache.admin.AdminSettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import org.junit.jupiter.api.Test;

/** Asking for a token, and what the page shows without one. */
class TokenIT extends ConsoleFixture {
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
    void claimsNoHealthAfterTheDialogIsCancelled() {
        button(page.locator("#ask-token"), "Cancel").click();
        within(page.locator("#state")).containsText("requires a valid token");
        within(page.locator("#health")).hasText("not signed in");
    }

    @Test
    void showsNoOldDataAfterTheTokenIsRejected() {
        assertThat(cache("secrets", 1)).isPositive();
        signIn("boss-token");
        button(page.locator("#cache-rows"), "secrets").click();
        button(page.locator("#page-rows"), "secrets-0").click();
        within(page.locator("#entry")).isVisible();
        page.locator("#token").click();
        page.locator("#ask-token input").fill("wrong");
        page.keyboard().press("Enter");
        within(page.locator("#ask-token-why")).containsText("rejected");
        button(page.locator("#ask-token"), "Cancel").click();

        within(page.locator("#health")).hasText("not signed in");
        within(page.locator("#members")).isHidden();
        assertThat(page.content()).doesNotContain("secrets", "anna");
    }

    @Test
    void showsNoEntriesOfThePreviousToken() {
        assertThat(cache("secrets", 1)).isPositive();
        signIn("boss-token");
        button(page.locator("#cache-rows"), "secrets").click();
        button(page.locator("#page-rows"), "secrets-0").click();
        page.locator("#token").click();
        signIn("stock-token");
        within(page.locator("#me")).hasText("token sam");

        within(page.locator("#entry")).isHidden();
        assertThat(page.content()).doesNotContain("secrets");
    }

    @Test
    void explainsThatATokenHasOnlyAsciiCharacters() {
        page.locator("#ask-token input").fill("пароль");
        page.keyboard().press("Enter");
        within(page.locator("#ask-token-why")).containsText("ASCII");
        assertThat(page.content()).doesNotContain("does not respond");
        signIn("boss-token");
    }
}
