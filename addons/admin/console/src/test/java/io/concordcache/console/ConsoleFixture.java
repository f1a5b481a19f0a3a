package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.admin.AdminServer;
import io.concordcache.admin.AdminSettings;
import io.concordcache.admin.CacheText;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.admin.MemberUsage;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** Three members, the admin port of one, and its console in headless Chromium. */
abstract class ConsoleFixture extends BrowserFixture {
    static List<Member> members;
    static LocalCluster cluster;
    static AdminServer server;

    @BeforeAll
    static void start() throws Exception {
        members = LocalCluster.freeMembers("a", "b", "c");
        cluster = LocalCluster.start(members);
        server = AdminServer.start(cluster.store("a"), AdminSettings.of(anyPort(), null, access));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void open() {
        open(ColorScheme.LIGHT, 1280, 900);
    }

    void open(ColorScheme scheme, int width, int height) {
        open(server.url(), scheme, width, height);
    }

    static long cache(String name, long entries) {
        MemberStore store = cluster.store("a");
        long id = store.execute(new ControlCommand.CreateCache(CacheText.definition(name, 100_000L, null, null)))
                .afterVersion();
        var cleared = store.execute(new Command.Clear(id));
        assertThat(cleared.held()).isTrue();
        for (int i = 0; i < entries; i++) {
            var _ = store.execute(new Command.Write(
                    id,
                    EntryText.key(EntryText.KeyType.STRING, name + "-" + i),
                    Condition.ANY,
                    new Mutation.Put(EntryText.value("value <b>" + i + "</b>"), Expiry.after(600_000))));
        }
        return id;
    }

    static void readAsClient(String name, int hits, int misses) {
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(members.get(0))))) {
            long id = client.cache(name).id();
            for (int i = 0; i < hits + misses; i++) {
                var _ = client.get(
                        id,
                        EntryText.key(EntryText.KeyType.STRING, i < hits ? name + "-0" : "none-" + i),
                        ReadLevel.EVENTUAL);
            }
        }
    }

    /** Returns once a client has reported this use of a region to the second member. */
    void useRegion(String region, RegionUse use, RoleUse... roles) {
        String name = CacheDefinition.nameOfRegion(region);
        assertThat(cache(name, 40)).isPositive();
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", List.of(members.get(1))))) {
            RoleUses.of(client).add(() -> List.of(roles)).close();
            var _ = client.countUse(name, () -> new CacheUse(use));
            page.waitForCondition(() -> cluster.store("a").admin().status().members().stream()
                    .anyMatch(member -> use.equals(member.regions().get(name))));
            // Roles follow in a report of their own, which closing the client could cut off.
            MemberUsage.Source source = (MemberUsage.Source) cluster.store("a").admin();
            page.waitForCondition(() -> source.usage().values().stream()
                    .anyMatch(usage -> usage != null && usage.roles().containsAll(List.of(roles))));
        }
    }

    /** Only the leader measures log latency. */
    void makeThisMemberLeader() {
        within(page.locator("#member-rows .role-leader")).hasCount(1);
        Locator first = row("member-rows", members.get(0).address());
        if (!first.locator(".role-leader").isVisible()) {
            button(first, "Make leader").click();
            button(page.locator("#confirm"), "Continue").click();
        }
        within(page.locator("#health")).hasText(Pattern.compile("healthy, leader a for .*"));
    }
}
