package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.StoreRole;
import jakarta.enterprise.inject.se.SeContainer;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.util.List;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;
import org.junit.jupiter.api.Test;

class ClientAnnotationsTest extends ConcordAnnotationsContract {
    @Override
    CacheManager connect(CachingProvider provider) throws IOException {
        return StoreRole.CLIENT.openInCluster("cluster.name=annotations", uri -> provider.getCacheManager(uri, null));
    }

    static final class Reflective implements Serializable {
        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            Class.forName(in.readUTF());
        }
    }

    private List<String> warningsOfResults(Object result) {
        try (LogLines log = new LogLines("io.concordcache");
                SeContainer container = container().start(Results.class, Managers.class)) {
            for (String key : List.of("a", "b")) {
                assertThat(container.select(Results.class).get().get(key, result))
                        .isSameAs(result);
            }
            return log.warnings();
        }
    }

    @Test
    void aRejectedClassIsLoggedOnce() {
        assertThat(warningsOfResults(new Reflective()))
                .singleElement()
                .asString()
                .contains("'results'", "concord.serialization.allow=" + Reflective.class.getName());
    }

    @Test
    void theWarningOfAResultThatIsNotSerializableNamesJson() {
        assertThat(warningsOfResults(new Object()))
                .singleElement()
                .asString()
                .contains("concord.caches.results.marshaller=json");
    }
}
