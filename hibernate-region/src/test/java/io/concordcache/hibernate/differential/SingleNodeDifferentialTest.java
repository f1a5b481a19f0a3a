package io.concordcache.hibernate.differential;

import io.concordcache.raft.fuzz.Rotation;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("sampled")
@Tag("each-version")
class SingleNodeDifferentialTest extends DifferentialContract {
    @Override
    List<? extends CacheStore> startStores() {
        return Collections.nCopies(2, closeLater(MemberStore.start(MemberSettings.memory())));
    }

    @Override
    Stream<Model> models() {
        return Model.plain().filter(Model::isSupported);
    }

    /** Other versions of Hibernate divide the mappings. Older ones lack those with a history, so these are in both halves. */
    @Override
    Stream<Model> selectedModels() {
        Integer half = Integer.getInteger("differential.half");
        if (half == null) {
            return models();
        }
        List<Model> share = Rotation.share(Model.plain().toList(), half, 2);
        return models().filter(model -> share.contains(model) || model.hasHistory());
    }

    @Override
    boolean probes(Model model) {
        return true;
    }
}
