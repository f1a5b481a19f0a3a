package io.concordcache.console;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.options.ColorScheme;
import io.concordcache.admin.AdminServer;
import io.concordcache.admin.AdminSettings;
import io.concordcache.admin.CacheText;
import io.concordcache.admin.EntryText;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A new single node with an admin port for each test. */
abstract class SingleNodeFixture extends BrowserFixture {
    MemberStore store;
    AdminServer server;

    @BeforeEach
    void startNode() {
        store = MemberStore.start(MemberSettings.memory());
        server = AdminServer.start(store, AdminSettings.of(anyPort(), null, access));
    }

    @AfterEach
    void stopNode() {
        server.close();
        store.close();
    }

    /** Opens the console with all access roles. */
    void openConsole(int width) {
        open(server.url(), ColorScheme.LIGHT, width, 800);
        signIn("boss-token");
        page.locator("#cache-rows tr").first().waitFor();
    }

    /** Creates a cache with a TTL of an hour, whose keys are {@code k000}, {@code k001} and so on. */
    void createCache(String name, int entries) {
        long id = store.execute(
                        new ControlCommand.CreateCache(CacheText.definition(name, 1000L, null, Duration.ofHours(1))))
                .afterVersion();
        List<Command.Write> writes = IntStream.range(0, entries)
                .mapToObj(i -> write(id, "k%03d".formatted(i), name + " " + i, Expiry.BY_RULE))
                .toList();
        if (entries > 0) {
            var _ = store.executeAll(new Command.Batch(id, writes));
        }
    }

    void destroyCache(String name) {
        var _ = store.execute(new ControlCommand.DestroyCache(id(name)));
    }

    long id(String cache) {
        return Objects.requireNonNull(store.cache(cache)).id();
    }

    private static Command.Write write(long cache, String key, Object value, Expiry expiry) {
        return new Command.Write(
                cache, EntryText.value(key), Condition.ANY, new Mutation.Put(EntryText.value(value), expiry));
    }

    /** Stores an entry for ten minutes, which is not the cache's TTL. */
    void put(String cache, String key, Object value) {
        var _ = store.execute(write(id(cache), key, value, Expiry.after(600_000)));
    }

    void expire(String cache, String key) {
        var _ = store.execute(
                new Command.Write(id(cache), EntryText.value(key), Condition.ANY, new Mutation.Touch(Expiry.after(0))));
    }

    @Nullable
    Entry entry(String cache, String key) {
        return store.get(id(cache), EntryText.value(key), ReadLevel.LINEARIZABLE);
    }

    @Nullable
    Object value(String cache, String key) {
        Entry entry = entry(cache, key);
        return entry == null ? null : EntryText.read(entry.value());
    }

    void browse(String cache) {
        button(page.locator("#cache-rows"), cache).click();
        within(page.locator("#page-rows")).containsText(cache + " ");
    }

    Locator listed(String key) {
        return button(page.locator("#page-rows"), key);
    }

    void openEntry(String key) {
        listed(key).click();
        within(page.locator("#entry-key")).hasText(key);
    }

    void lookUp(String cache, String key) {
        page.locator("#look-up [name=cache]").selectOption(cache);
        page.locator("#look-up [name=key]").fill(key);
        page.keyboard().press("Enter");
    }

    void setTtl(String ttl) {
        page.locator("#set-ttl input").fill(ttl);
        button(page.locator("#set-ttl"), "Set").click();
    }

    static boolean isAbout(Request request, String key) {
        return request.url()
                .contains(HexFormat.of().formatHex(EntryText.value(key).unwrap()));
    }
}
