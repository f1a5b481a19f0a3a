package io.concordcache.hibernate.differential;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("sampled")
class MemberDifferentialTest extends DifferentialContract {
    @Override
    List<? extends CacheStore> startStores() throws IOException {
        LocalCluster cluster = closeLater(LocalCluster.start(3));
        return List.of(cluster.store(cluster.leader()), cluster.follower());
    }

    @Override
    Stream<Model> selectedModels() {
        return share(0, 6);
    }

    @Override
    Map<String, ?> settings(Model model) {
        // Startup warns of batch fetching for these models; see MappingLimitationsTest.
        boolean hidesTargets = model == Model.DELETED_TARGETS || model == Model.RESTRICTED_TARGETS;
        return Map.of(
                "hibernate.cache.use_structured_entries",
                "true",
                "hibernate.default_batch_fetch_size",
                hidesTargets ? "1" : "4");
    }
}
