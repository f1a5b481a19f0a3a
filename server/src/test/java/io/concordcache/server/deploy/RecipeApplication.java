package io.concordcache.server.deploy;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;

/** Opens a URI, writes its host's name, and reports when it has read those of all hosts. Runs until its input ends. */
final class RecipeApplication {
    static final Set<String> HOSTS = Set.of("a", "b", "c");
    static final String READY = "read all hosts";

    private RecipeApplication() {}

    /** @param args the URI, then the keys to write */
    public static void main(String[] args) throws IOException {
        try (CacheManager manager = Caching.getCachingProvider().getCacheManager(URI.create(args[0]), null)) {
            Cache<String, String> hosts = manager.createCache(
                    "hosts", new MutableConfiguration<String, String>().setTypes(String.class, String.class));
            for (int i = 1; i < args.length; i++) {
                hosts.put(args[i], "up");
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> hosts.getAll(HOSTS).size() == HOSTS.size());
            System.out.println(READY);
            var _ = System.in.readAllBytes();
        }
    }
}
