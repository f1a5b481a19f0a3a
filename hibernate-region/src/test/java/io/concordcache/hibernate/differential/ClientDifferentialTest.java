package io.concordcache.hibernate.differential;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Runs without the query cache, as Hibernate does by default. */
@Tag("slow")
@Tag("sampled")
class ClientDifferentialTest extends DifferentialContract {
    @Override
    List<? extends CacheStore> startStores() throws IOException {
        ClientSettings settings =
                ClientSettings.of("concord", closeLater(LocalCluster.start(1)).members());
        return List.of(closeLater(ClientStore.connect(settings)), closeLater(ClientStore.connect(settings)));
    }

    @Override
    Stream<Model> selectedModels() {
        return share(1, 6);
    }

    @Override
    Map<String, ?> settings(Model model) {
        return Map.of("hibernate.cache.use_query_cache", "false");
    }
}
