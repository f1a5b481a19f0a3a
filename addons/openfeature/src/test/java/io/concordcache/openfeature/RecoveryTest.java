package io.concordcache.openfeature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.FlagEvaluationDetails;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.ProviderState;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Flags and their events after the loss of the cache or the server. */
@Tag("slow")
@Timeout(120)
class RecoveryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final OpenFeatureAPI api = OpenFeatureAPI.createIsolated();
    private final Client client = api.getClient();
    private final List<String> changed = new CopyOnWriteArrayList<>();
    private final String address;

    RecoveryTest() throws IOException {
        address = FreePorts.address();
        client.onProviderConfigurationChanged(event -> changed.addAll(event.getFlagsChanged()));
    }

    @AfterEach
    void stop() {
        api.shutdown();
        provider.close();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(30));
    }

    private ConcordCacheManager manager(String uri) {
        return provider.getCacheManager(URI.create(uri), null).unwrap(ConcordCacheManager.class);
    }

    /** The server keeps no data across a restart. */
    private ConcordCacheManager startServer() {
        return manager("concord:local?members=" + address);
    }

    private ConcordCacheManager startServer(Path directory) {
        return manager("concord:local?members=" + address + "&durability=disk&directory=" + directory);
    }

    private ConcordCacheManager connect(String more) {
        return manager("concord://" + address + "?operation-timeout=" + TIMEOUT.toSeconds() + "s" + more);
    }

    /** Waits until the provider has created the cache. */
    private static Cache<String, Object> flags(ConcordCacheManager manager) {
        return eventually().until(() -> manager.getCache("flags"), cache -> cache != null);
    }

    private void assertChangeIsReportedAndSeen(ConcordCacheManager writer, String flag) {
        flags(writer).put(flag, "true");
        eventually().until(() -> changed.contains(flag));
        assertThat(client.getBooleanValue(flag, false)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "client"})
    void flagsAndEventsSurviveDestroyAndRestore(String role, @TempDir Path directory) {
        ConcordCacheManager server = startServer();
        api.setProviderAndWait(new ConcordFeatureProvider(role.equals("member") ? server : connect("")));
        assertChangeIsReportedAndSeen(server, "dark");
        Path backup = directory.resolve("backup");
        Backup.take(server.store(), backup, bytes -> {});

        server.destroyCache("flags");
        assertThat(client.getBooleanDetails("dark", false).getErrorCode()).isEqualTo(ErrorCode.FLAG_NOT_FOUND);
        assertChangeIsReportedAndSeen(server, "after a check");

        server.destroyCache("flags");
        assertChangeIsReportedAndSeen(server, "without a check");

        Backup.replace(server.store(), backup, entries -> {});
        assertThat(client.getBooleanValue("dark", false)).isTrue();
        assertThat(client.getBooleanValue("without a check", false)).isFalse();
        assertChangeIsReportedAndSeen(server, "after the restore");
    }

    @Test
    void anExistingCacheDoesNotGetTheDefaultsOfTheProvidersNode() {
        ConcordCacheManager server = startServer();
        server.createCache("flags", new MutableConfiguration<String, Object>().setTypes(String.class, Object.class));
        api.setProviderAndWait(new ConcordFeatureProvider(connect("&caches.default.time-to-live=1m")));
        assertThat(server.store().cache("flags").definition().expiry()).isEqualTo(ExpiryRule.ETERNAL);
    }

    @Test
    void aClientServesTheNewestValuesInAnOutage() {
        ConcordCacheManager server = startServer();
        api.setProviderAndWait(new ConcordFeatureProvider(connect("")));
        OutageScenario scenario = new OutageScenario(client, flags(server));
        scenario.switchOffWithoutChecks();
        server.close();
        eventually().until(() -> client.getProviderState() == ProviderState.STALE);
        scenario.assertStillOff();
    }

    @Test
    void aClientStartsWithoutServersAndSurvivesAnEmptyRestart() {
        api.setProviderAndWait(new ConcordFeatureProvider(connect("&start-without-servers=true")));
        assertThat(client.getBooleanDetails("dark", false).getErrorCode()).isEqualTo(ErrorCode.PROVIDER_NOT_READY);
        eventually().until(() -> client.getProviderState() == ProviderState.STALE);

        ConcordCacheManager server = startServer();
        eventually().until(() -> client.getProviderState() == ProviderState.READY);
        assertChangeIsReportedAndSeen(server, "dark");

        server.close();
        eventually().until(() -> client.getProviderState() == ProviderState.STALE); // without an evaluation
        long began = System.nanoTime();
        for (int i = 0; i < 20; i++) {
            FlagEvaluationDetails<Boolean> seen = client.getBooleanDetails("dark", false);
            assertThat(seen.getValue()).isTrue();
            assertThat(seen.getReason()).isEqualTo("STALE");
            assertThat(client.getBooleanDetails("unseen " + i, false).getErrorCode())
                    .isEqualTo(ErrorCode.GENERAL);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(TIMEOUT);

        changed.clear();
        ConcordCacheManager empty = startServer();
        eventually().until(() -> client.getProviderState() == ProviderState.READY && changed.contains("dark"));
        assertThat(client.getBooleanDetails("dark", false).getErrorCode()).isEqualTo(ErrorCode.FLAG_NOT_FOUND);
        assertChangeIsReportedAndSeen(empty, "after the restart");
    }

    @Test
    void aClientFollowsAServerOnAnOlderDirectory(@TempDir Path root) throws IOException {
        try (ConcordCacheManager first = startServer(root.resolve("data"))) {
            first.createCache("flags", new MutableConfiguration<String, Object>().setTypes(String.class, Object.class))
                    .put("dark", "false");
        }
        Disks.copy(root.resolve("data"), root.resolve("older"));
        ConcordCacheManager server = startServer(root.resolve("data"));
        api.setProviderAndWait(new ConcordFeatureProvider(connect("")));
        assertChangeIsReportedAndSeen(server, "dark");
        assertChangeIsReportedAndSeen(server, "lost");
        server.close();
        changed.clear();

        ConcordCacheManager older = startServer(root.resolve("older"));
        eventually().until(() -> changed.containsAll(List.of("dark", "lost"))); // without an evaluation
        assertThat(client.getBooleanValue("dark", true)).isFalse();
        assertThat(client.getBooleanDetails("lost", false).getErrorCode()).isEqualTo(ErrorCode.FLAG_NOT_FOUND);
        assertChangeIsReportedAndSeen(older, "after the restart");

        older.close();
        eventually().until(() -> client.getProviderState() == ProviderState.STALE);
        assertThat(client.getBooleanValue("dark", true)).isFalse();
        assertThat(client.getBooleanValue("lost", false)).isFalse();
    }
}
