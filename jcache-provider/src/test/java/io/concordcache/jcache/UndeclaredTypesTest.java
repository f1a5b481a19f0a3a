package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.util.Iterator;
import java.util.List;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Test;

/** An instance iterates over a JSON cache that another has filled. */
class UndeclaredTypesTest {
    private static final String JSON = "caches.default.marshaller=json";

    public record Price(int cents) {}

    public record Offer(int cents) {}

    interface Names extends List<String> {}

    @Test
    void onASingleNode() {
        iterate(URI.create("concord:local?" + JSON));
    }

    @Test
    void onAClient() throws IOException {
        try (LocalCluster server = LocalCluster.start(1)) {
            iterate(URI.create("concord://" + server.members().get(0).address() + "?" + JSON));
        }
    }

    private static void iterate(URI uri) {
        try (ConcordCachingProvider provider = new ConcordCachingProvider();
                LogLines log = new LogLines("io.concordcache.jcache")) {
            ConcordCacheManager writer = instance(provider, uri, "none");
            writer.declareValueType("prices", Price.class);
            Cache<Object, Object> filled = writer.createCache("prices", new MutableConfiguration<>());
            filled.put("eu:tea", new Price(1));
            filled.put("us:tea", new Price(2));
            ConcordCacheManager reader = instance(provider, uri, "none");
            reader.declareValueType("prices", Offer.class);
            Cache<Object, Object> cache = reader.getCache("prices");

            for (Iterator<Cache.Entry<Object, Object>> entries = cache.iterator(); entries.hasNext(); ) {
                if (entries.next().getKey().toString().startsWith("eu:")) {
                    entries.remove();
                }
            }

            assertThat(filled.containsKey("eu:tea")).isFalse();
            assertThat(log.all())
                    .anyMatch(line -> line.contains("declareValueType"))
                    .noneMatch(line -> line.contains("serialVersionUID"));
            Cache.Entry<Object, Object> left = cache.iterator().next();
            assertThatThrownBy(left::getValue)
                    .isInstanceOf(CacheRejectedException.class)
                    .hasMessageContainingAll("prices", "$Price", "declareValueType");
            reader.declareValueType("prices", Price.class);
            assertThat(left.getValue()).isEqualTo(new Price(2));

            ConcordCacheManager withoutTheClass = instance(provider, uri, "$Price");
            assertThat(withoutTheClass.getCache("prices").iterator()).hasNext();
            withoutTheClass.declareValueType("prices", Names.class.getGenericInterfaces()[0]);
            assertThat(withoutTheClass.getCache("prices").iterator())
                    .as("a later version skips it")
                    .isExhausted();
        }
    }

    private static ConcordCacheManager instance(ConcordCachingProvider provider, URI uri, String hiddenClass) {
        ClassLoader loader = new ClassLoader(UndeclaredTypesTest.class.getClassLoader()) {
            @Override
            public URL getResource(String name) {
                return name.endsWith(hiddenClass + ".class") ? null : super.getResource(name);
            }
        };
        return provider.getCacheManager(uri, loader).unwrap(ConcordCacheManager.class);
    }
}
