package io.concordcache.console;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.admin.AdminServer;
import io.concordcache.admin.AdminSettings;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the page says while members stop and start. */
class OutageIT extends BrowserFixture {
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

            var _ = own.startMember(all.get(1));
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

    @Test
    void noErrorOutlastsARestartOfAllServers() throws Exception {
        List<Member> all = LocalCluster.freeMembers("a", "b", "c");
        try (LocalCluster own = LocalCluster.start(all)) {
            var _ = own.store("a").execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")));
            InetSocketAddress address;
            try (AdminServer port = AdminServer.start(own.store("a"), AdminSettings.of(anyPort(), null, access))) {
                address = port.address();
                open(port.url(), ColorScheme.LIGHT, DESKTOP, 900);
                signIn("boss-token");
                row("cache-rows", "orders").waitFor();
                own.stop("c");
                own.stop("b");
                page.waitForCondition(
                        () -> own.store("a").outage() != null, new Page.WaitForConditionOptions().setTimeout(60_000));
                button(page.locator("#cache-rows"), "orders").click();
                within(page.locator("#message")).containsText("quorum");
            }
            own.stop("a");
            within(page.locator("#health")).hasText("no response");

            LocalCluster.together(all, own::startMember);
            try (AdminServer unusedPort = AdminServer.start(own.store("a"), AdminSettings.of(address, null, access))) {
                within(page.locator("#health")).hasText(Pattern.compile("^healthy, leader .*"));
                within(page.locator("#state")).isHidden();
                within(page.locator("#message")).isHidden();
                context.close();
            }
        }
    }

    /** The count is kept in the members' memory, so it falls when they restart. */
    @Test
    void theCountOfLeaderChangesSaysWhatItCovers() throws Exception {
        try (LocalCluster own = LocalCluster.start(LocalCluster.freeMembers("a"));
                AdminServer port = AdminServer.start(own.store("a"), AdminSettings.of(anyPort(), null, access))) {
            open(port.url(), ColorScheme.LIGHT, DESKTOP, 900);
            signIn("look-token");
            within(page.locator("#elections"))
                    .hasText(
                            "Leader changes in the last hour, as seen by the responding members since they started: 0.");
        }
    }
}
