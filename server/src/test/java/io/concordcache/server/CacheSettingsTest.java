package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.admin.CacheText;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.jcache.ConcordConfiguration;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.store.definition.CacheProperty;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The precedence of server settings, application settings, code and commands for a cache's bounds and TTL. */
@Timeout(60)
@Tag("slow")
class CacheSettingsTest {
    private static String address;
    private static ServerSettings settings;
    private static ServerRuntime runtime;
    private static MemberStore server;

    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @BeforeAll
    static void startServer(@TempDir Path directory) throws IOException {
        address = LocalCluster.freeMembers("one").get(0).address();
        Path file = Files.writeString(directory.resolve("server.yaml"), """
                caches:
                  "tokens*":
                    time-to-live: 1h
                  "small*":
                    max-entries: 5
                """);
        settings = ServerSettings.load(
                new SettingsLoader(Map.of("CONCORD_CACHES_DEFAULT_MAX_ENTRIES", "50000"), Map.of()),
                file.toString(),
                Map.of("listen", address));
        runtime = new ServerRuntime(null);
        server = runtime.start(settings);
    }

    @AfterAll
    static void stopServer() {
        runtime.close();
    }

    @AfterEach
    void closeApplications() {
        provider.close();
    }

    /** A new instance of an application. */
    private CacheManager application(String query) {
        provider.close();
        return provider.getCacheManager(URI.create("concord://" + address + "?operation-timeout=9s" + query), null);
    }

    private static String run(String line) {
        StringWriter out = new StringWriter();
        int exit = Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .execute((line + " --servers " + address).split(" "));
        assertThat(exit).as(line).isZero();
        return out.toString().replaceAll(":? +", " ");
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private static long minutesToLive(Cache<Object, Object> cache) {
        cache.put("k", "v");
        ConcordCache<Object, Object> own = cache.unwrap(ConcordCache.class);
        return own.remainingTtl("k").orElseThrow().plusSeconds(30).toMinutes();
    }

    @Test
    void serverSettingsApplyToClientsAndCommands() {
        assertThat(minutesToLive(application("").createCache("tokens-a", new MutableConfiguration<>())))
                .isEqualTo(60);
        run("cache create tokens-b --max-bytes 100000");
        assertThat(minutesToLive(application("").getCache("tokens-b"))).isEqualTo(60);
        for (String cache : new String[] {"tokens-a", "tokens-b"}) {
            assertThat(run("cache describe " + cache))
                    .contains("max-entries 50000", "max-entries-from server (environment CONCORD_CACHES_DEFAULT_MAX")
                    .containsPattern("time-to-live-from server \\(.*server.yaml:3\\)");
        }
        assertThat(run("cache describe tokens-a")).contains("max-bytes-from default");
        assertThat(run("cache describe tokens-b")).contains("max-bytes 100000", "max-bytes-from cache create");
    }

    @Test
    void eachSourceOverridesThoseBelowIt() {
        String name = "tokens-c";
        run("cache create " + name);
        assertThat(minutesToLive(application("&caches.default.time-to-live=50m").getCache(name)))
                .isEqualTo(50);
        assertThat(minutesToLive(application("&caches.default.time-to-live=40m").getCache(name)))
                .isEqualTo(40);
        assertThat(minutesToLive(application("").getCache(name))).isEqualTo(40);
        assertThat(run("cache describe " + name)).contains("time-to-live-from application default (URI)");

        ConcordConfiguration<Object, Object> byCode = ConcordConfiguration.builder(Object.class, Object.class)
                .timeToLive(Duration.ofMinutes(30))
                .build();
        assertThat(minutesToLive(application("").createCache(name, byCode))).isEqualTo(30);
        assertThat(minutesToLive(application("&caches.default.time-to-live=45m").getCache(name)))
                .isEqualTo(30);
        assertThat(run("cache describe " + name)).contains("time-to-live-from code");

        run("cache alter " + name + " --ttl 20m");
        assertThat(minutesToLive(application("&caches.default.max-entries=7").createCache(name, byCode)))
                .isEqualTo(20);
        assertThat(run("cache describe " + name))
                .contains("time-to-live-from cache alter", "max-entries 7", "max-entries-from application");
    }

    private static void createAsPreviousRelease(String name) {
        Map<String, String> attributes =
                CacheProperty.attributesWithoutOrigins(CacheText.definition(name, null, null, null));
        server.execute(new ControlCommand.CreateCache(
                new CacheDefinition(name, ExpiryRule.ETERNAL, 10_000, 64 << 20, new TreeMap<>(attributes))));
    }

    @Test
    void anOlderCacheGetsOnlySettingsThatEvictNothing() {
        createAsPreviousRelease("tokens-old");
        assertThat(minutesToLive(application("").getCache("tokens-old"))).isEqualTo(60);
        assertThat(server.cache("tokens-old").definition().maxEntries()).isEqualTo(50_000);

        createAsPreviousRelease("small-old");
        try (LogLines log = new LogLines(DefinitionRequest.class.getName())) {
            application("").createCache("small-old", new MutableConfiguration<>());
            application("&caches.default.max-entries=6").getCache("small-old");
            assertThat(log.all())
                    .hasSize(2)
                    .allMatch(line -> line.contains("max-entries 10000 -> ") && line.contains("concord cache alter"));
        }
        assertThat(server.cache("small-old").definition().maxEntries()).isEqualTo(10_000);
    }

    @Test
    void aServersBoundNeverUndoesAnAlteredOne() {
        createAsPreviousRelease("altered-old");
        run("cache alter altered-old --max-entries 500000");
        application("").getCache("altered-old");
        application("&caches.default.max-entries=20000").getCache("altered-old");
        assertThat(server.cache("altered-old").definition().maxEntries()).isEqualTo(500_000);
    }

    @Test
    void aReadersDefaultsDoNotOverrideTheOwner() {
        application("&caches.owned.max-entries=1000").createCache("owned", new MutableConfiguration<>());
        run("cache create coded");
        application("")
                .createCache(
                        "coded",
                        ConcordConfiguration.builder(Object.class, Object.class)
                                .unbounded()
                                .build());
        CacheManager reader = application("&caches.default.max-entries=1&caches.default.max-bytes=1MB");
        reader.getCache("owned");
        reader.getCache("coded");
        assertThat(server.cache("owned").definition().maxEntries()).isEqualTo(1000);
        assertThat(server.cache("coded").definition().isBounded()).isFalse();
    }

    @Test
    void aCreatorsDefaultsDoNotOverrideAnOperator() {
        run("cache create created --max-entries 1000000");
        createAsPreviousRelease("altered");
        run("cache alter altered --max-entries 1000000");
        for (String name : new String[] {"created", "altered"}) {
            application("&caches.default.max-entries=500").createCache(name, new MutableConfiguration<>());
            assertThat(server.cache(name).definition().maxEntries()).isEqualTo(1_000_000);
        }
    }

    @Test
    void defaultsLeaveSessionsAndRegionsAlone() {
        CacheDefinition sessions = CacheDefinition.named("spring-sessions");
        server.execute(new ControlCommand.CreateCache(sessions));
        application("&caches.default.time-to-live=1s").getCache(sessions.name());
        assertThat(server.cache(sessions.name()).definition()).isEqualTo(sessions);
        run("cache create flags");
        application("&caches.default.max-entries=1").createCache("spring-sessions-shop", new MutableConfiguration<>());
        assertThat(server.cache("flags").definition().isBounded()).isFalse();
        assertThat(server.cache("spring-sessions-shop").definition().isBounded())
                .isFalse();
    }
}
