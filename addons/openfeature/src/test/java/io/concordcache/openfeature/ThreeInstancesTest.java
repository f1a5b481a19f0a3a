package io.concordcache.openfeature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.FlagEvaluationDetails;
import dev.openfeature.sdk.OpenFeatureAPI;
import dev.openfeature.sdk.ProviderState;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members, each with its own provider. */
@Timeout(120)
@Tag("slow")
class ThreeInstancesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final List<OpenFeatureAPI> apis = new ArrayList<>();
    private final List<URI> uris = new ArrayList<>();
    private List<CacheManager> managers = List.of();

    private void start(String operationTimeout) {
        List<Member> members = LocalCluster.freeMembers(3);
        for (Member member : members) {
            uris.add(LocalCluster.memberUri(
                    members,
                    member,
                    "operation-timeout=" + operationTimeout + "&durability=disk&directory="
                            + directory.resolve(member.id())));
        }
        managers = open(uris.stream());
    }

    private List<CacheManager> open(Stream<URI> all) {
        return LocalCluster.together(all.toList(), uri -> provider.getCacheManager(uri, null));
    }

    @AfterEach
    void stop() {
        apis.forEach(OpenFeatureAPI::shutdown);
        provider.close();
    }

    private Client client(CacheManager manager) {
        OpenFeatureAPI api = OpenFeatureAPI.createIsolated();
        apis.add(api);
        api.setProviderAndWait(new ConcordFeatureProvider(manager));
        return api.getClient();
    }

    @Test
    void theNextEvaluationOnEachInstanceSeesAChange() throws IOException {
        start("20s");
        List<Client> clients = managers.stream().map(this::client).toList();
        for (int i = 0; i < 100; i++) {
            managers.get(i % 3).getCache("flags").put("count", (long) i);
            for (Client client : clients) {
                assertThat(client.getIntegerValue("count", -1)).isEqualTo(i);
            }
        }
    }

    @Test
    void flagsKeepTheirValuesWhileTheClusterIsUnavailable() throws IOException {
        start("2s");
        Client client = client(managers.get(0));
        Cache<String, Object> flags = managers.get(0).getCache("flags");
        flags.put("dark", "true");
        flags.put("unchecked", "true");
        assertThat(client.getBooleanValue("dark", false)).isTrue();
        managers.get(1).close();
        managers.get(2).close();
        await().atMost(PATIENCE).until(() -> client.getProviderState() == ProviderState.STALE || isStale(client));
        FlagEvaluationDetails<Boolean> details = client.getBooleanDetails("dark", false);
        assertThat(details.getValue()).isTrue();
        assertThat(details.getReason()).isEqualTo("STALE");
        await().atMost(PATIENCE).until(() -> client.getProviderState() == ProviderState.STALE);
        assertThat(client.getBooleanValue("unchecked", false))
                .as("from the replica")
                .isTrue();

        List<CacheManager> back = open(uris.stream().skip(1));
        await().atMost(PATIENCE).until(() -> client.getProviderState() == ProviderState.READY);
        back.get(0).getCache("flags").put("dark", "false");
        assertThat(client.getBooleanDetails("dark", true).getValue()).isFalse();
    }

    @Test
    void aMemberServesTheNewestValuesInAnOutage() throws IOException {
        start("2s");
        Client client = client(managers.get(0));
        OutageScenario scenario = new OutageScenario(client, managers.get(1).getCache("flags"));
        scenario.switchOffWithoutChecks();
        managers.get(1).close();
        managers.get(2).close();
        await().atMost(PATIENCE).until(() -> isStale(client) || client.getProviderState() == ProviderState.STALE);
        scenario.assertStillOff();
    }

    private static boolean isStale(Client client) {
        return "STALE".equals(client.getBooleanDetails("dark", false).getReason());
    }
}
